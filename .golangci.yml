version: "2"

run:
  build-tags: [services, soak, power]
  timeout: 20m

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable: [bodyclose, nolintlint, rowserrcheck, sqlclosecheck, unconvert, wastedassign]
  settings:
    errcheck:
      exclude-functions:
        # Text for a person: nobody is left to tell.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - io.WriteString
        - (*text/tabwriter.Writer).Flush
        # The end of a process, or of what is temporary: it may be gone.
        - (*os.Process).Kill
        - os.Remove
        - os.RemoveAll
        # A session that cannot send fails where it receives.
        - (*github.com/twg-io/twg/internal/wire.sender).send
        - (*github.com/twg-io/twg/internal/wire.session).send
        - (github.com/twg-io/twg/internal/wire.sourceEvents).send
    staticcheck:
      checks:
        - all
        - -QF* # another way to write the same
        - -ST1000
        - -ST1003
        - -ST1005 # an error that a user reads may be a sentence
        - -ST1016
        - -ST1020
        - -ST1021
        - -ST1022
        - -ST1023
  exclusions:
    rules:
      # What has to be durable is synced before, and that error is checked; what
      # is given up or was only read loses nothing.
      - linters: [errcheck]
        text: (Close|Discard|Dir.Remove)` is not checked
      # In a test these make something happen, and what comes of it is asserted.
      - linters: [errcheck]
        path: _test\.go$
        text: (Kill|Wait|Signal|Serve|Write|Send|Recv|Assigned|Revoking|Batch|Acquire)` is not checked
      # Waiting for an end, whatever it is.
      - linters: [errcheck]
        path: _test\.go$
        source: <-(h\.)?done
      - linters: [staticcheck]
        text: "SA1019: github.com/parquet-go/parquet-go.Writer" # its successor wants a Go type for the rows

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
