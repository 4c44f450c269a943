package sink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
)

func (s Settings) typed() bool { return s.Mode != "" }

func (s Settings) naming() tablelog.Naming { return tablelog.Naming(s.Table) }

func (s Settings) checkTyped() (diags sdk.Diagnostics) {
	problem := func(severity sdk.Severity, setting, summary, detail string) {
		diags = append(diags, sdk.Diagnostic{Severity: severity, Path: []string{setting}, Summary: summary, Detail: detail})
	}
	switch err := s.naming().Check(s.contracts); {
	case s.typed() && s.Mode != "append":
		problem(sdk.SeverityError, "mode", "Unsupported mode", `Parquet files can only be added to. Set mode = "append", or use the postgres sink to upsert.`)
	case !s.typed() && s.Table != "":
		problem(sdk.SeverityError, "table", "Table without mode", `Raw records have no tables. Set mode = "append", or leave table out.`)
	case err != nil:
		problem(sdk.SeverityError, "table", "Invalid table name", err.Error())
	}
	for _, c := range s.contracts {
		if a, b := twins(c.Columns); a != "" {
			problem(sdk.SeverityError, "mode", "Names differ only in case", fmt.Sprintf(
				"DuckDB and Spark cannot tell %q from %q in contract %q. Give one of them another name, and take its value with from; or make its struct json.", a, b, c.Name))
		}
		if i := slices.IndexFunc(c.Columns, hasNanoseconds); i >= 0 {
			problem(sdk.SeverityWarning, "mode", "Not every reader has nanoseconds", fmt.Sprintf(
				`Column %q of contract %q is stored exactly, but Spark may need spark.sql.legacy.parquet.nanosAsLong to open the table. Use "timestamp" if microseconds will do.`, c.Columns[i].Name, c.Name))
		}
	}
	return diags
}

// twins are two columns, or fields of one struct, whose names differ only in case.
func twins(columns []sdk.Column) (a, b string) {
	seen := map[string]string{}
	for _, c := range columns {
		if earlier, ok := seen[strings.ToLower(c.Name)]; ok {
			return earlier, c.Name
		}
		if a, b = twins(innermost(c.Type).Fields); a != "" {
			return c.Name + "." + a, c.Name + "." + b
		}
		seen[strings.ToLower(c.Name)] = c.Name
	}
	return "", ""
}

func innermost(t sdk.Type) sdk.Type {
	for t.Elem != nil {
		t = *t.Elem
	}
	return t
}

func hasNanoseconds(c sdk.Column) bool {
	t := innermost(c.Type)
	return t.Unit == sdk.Nanoseconds || slices.ContainsFunc(t.Fields, hasNanoseconds)
}
