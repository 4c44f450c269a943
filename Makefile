# The two commands to begin with: make run, make test. All of it works in the
# tree and needs no server.

GO       ?= go

# make faults (empty: the harness's own default) and make bench
KILLS  ?=
SEED   ?= 7
MUTANT ?=
BROKER ?=
SINK   ?=
HOSTS  ?=
SLEEPERS ?=
POSITIONS ?=
TOPOLOGY ?=
MODE   ?=
WHAT   ?= fast
export ROWS RUNS ONLY PROFILE BASE PEERS

.PHONY: build dist run test soak power faults bench model generate fmt clean

build:
	$(GO) build -ldflags "$$(packaging/version.sh ldflags)" -o bin/ ./cmd/twg
	$(GO) build -o bin/ ./cmd/twg-plugin-...

# Release archives, Debian packages and their checksums, in dist/. VERSION=1.2.0 names
# the release; TARGETS=linux/arm64 builds only that.
dist:
	@rm -rf dist
	@GO=$(GO) packaging/dist.sh dist $(TARGETS)

# Real earthquakes from a broker of our own into a typed table, and the five strongest.
run: build
	@GO=$(GO) examples/quickstart.sh

# Everything that shows that twg works; does its own set-up.
test:
	@test/all.sh

# What takes longer: a million steps of the simulated world, hundreds of kills, and
# every build with a known flaw.
soak:
	@test/soak.sh

# Power cuts under the Parquet sink, on loop devices; needs root.
power:
	$(GO) test -tags power -count 1 -timeout 30m -run PowerCuts ./test/sources

# Kill -9 at seeded moments on real processes; the last line is the verdict.
# MUTANT=commit-on-send, no-fsync or skip-coverage must be caught. BROKER=kafka:
# over a real one, which is restarted too. SINK=postgres: into a real database,
# likewise; MUTANT= commit-on-send, commit-on-write or no-epoch. HOSTS=2: two side by side.
# SINK=zerobus: into a fake server, which is killed too.
# POSITIONS=store: named partitions, whose position the sink keeps; HOSTS=2: with rivals.
# TOPOLOGY=raw-first: a host that ingests, two that recover, two secondaries; MUTANT=
# no-fence, cover-before-receipt or no-live-floor.
# TOPOLOGY=typed MODE=append or upsert: a typed table gates; MODE= with raw-first makes
# the secondaries typed.
# SLEEPERS=: after how many kills a host sleeps and wakes when another has taken over.
faults:
	@$(GO) run ./test/faults -seed $(SEED) $(if $(KILLS),-kills $(KILLS)) $(if $(MUTANT),-mutant $(MUTANT)) \
	  $(if $(BROKER),-broker $(BROKER)) $(if $(SINK),-sink $(SINK)) $(if $(HOSTS),-hosts $(HOSTS)) \
	  $(if $(POSITIONS),-positions $(POSITIONS)) $(if $(SLEEPERS),-sleepers $(SLEEPERS)) \
	  $(if $(TOPOLOGY),-topology $(TOPOLOGY)) $(if $(MODE),-mode $(MODE))

# Speed against a one-process yardstick; ROWS=, RUNS= and ONLY= shorten it.
# BASE=COMMIT: this tree against that commit instead, side by side.
# PEERS=1: against Telegraf, Bento and Kafka Connect (docs/compared.md).
bench:
	@$(GO) run ./bench

# Every order of events that two hosts and a few faults allow: docs/internals/model. WHAT=
# names other lines: all, recovery/fast, core/pq-2full.
model:
	@command -v spin >/dev/null && command -v gcc >/dev/null || { \
	  root() { if [ "$$(id -u)" = 0 ]; then "$$@"; else sudo "$$@"; fi; }; \
	  root apt-get update -qq && root apt-get install -y -qq --no-install-recommends spin gcc libc6-dev; }
	@docs/internals/model/run.sh $(WHAT)

generate:
	$(GO) generate ./internal/twgpb ./plugins/zerobus/zerobuspb

fmt:
	gofmt -l -w cmd host internal plugins sdk test bench
	@for f in examples/hcl/*.hcl; do $(GO) run ./cmd/twg fmt $$f || exit 1; done

clean:
	rm -rf bin dist out bench/out test/.cache docs/internals/model/build
