// Package readback has DuckDB, pyarrow, Polars, fastparquet and Spark read what
// the Parquet sink of today and of a release wrote. It is a test only.
package readback
