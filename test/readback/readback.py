"""Reads directories of the Parquet sink with other readers, as a user would, and
compares every row with what was sent.

Usage: readback.py expected.json reader,reader=directory...

The reader "typed" stands for all those of typed.py.
"""

import functools
import glob
import json
import os
import sys
import time
import uuid

import duckdb
import fastparquet
import polars
import pyarrow as pa
import pyarrow.dataset
import pyarrow.parquet

import typed

ID = "_twg_record_id"
COLUMNS = [ID, "cluster", "topic", "incarnation", "partition", "position",
           "timestamp_ms", "key", "value", "headers"]

# Statistics and indexes must not hide rows from a filter.
FILTERS = [("key", b"k3"), ("value", b'{"n":77}'), ("topic", "orders"), ("incarnation", ""),
           ("position", 4000), ("timestamp_ms", -1)]


# A reader returns all rows, and a function that counts those that a filter finds.

def by_pyarrow(directory):
    data = pa.dataset.dataset(directory, format="parquet")
    return data.to_table().to_pylist(), lambda c, v: data.count_rows(filter=pa.dataset.field(c) == v)


def by_file(directory):
    rows = []
    for path in sorted(glob.glob(os.path.join(directory, "*.parquet"))):
        table = pa.parquet.read_table(path, page_checksum_verification=True, partitioning=None)
        assert table.schema.field("timestamp_ms").type == pa.int64(), table.schema
        assert table.schema.field("value").type == pa.binary(), table.schema
        assert table.schema.field("topic").type in (pa.string(), pa.dictionary(pa.int32(), pa.string())), table.schema
        assert table.schema.field("headers").nullable is False, table.schema
        rows += table.to_pylist()
    return rows, None


def by_duckdb(directory):
    files = f"read_parquet('{directory}/*.parquet')"
    rel = duckdb.sql(f"select * replace ({ID}::uuid as {ID}) from {files}")
    types = dict(zip(rel.columns, map(str, rel.types)))
    assert types["timestamp_ms"] == "BIGINT", types
    assert types["headers"] == 'STRUCT("name" BLOB, "value" BLOB)[]', types
    return ([dict(zip(rel.columns, r)) for r in rel.fetchall()],
            lambda c, v: duckdb.execute(f'select count(*) from {files} where "{c}" = ?', [v]).fetchall()[0][0])


def by_polars(directory):
    scan = polars.scan_parquet(directory)
    return scan.collect().to_dicts(), lambda c, v: scan.filter(polars.col(c) == v).collect().height


def by_polars_glob(directory):
    return by_polars(directory + "/*.parquet")


def by_fastparquet(directory):
    rows = fastparquet.ParquetFile(directory).to_pandas().to_dict("records")
    for row in rows:
        row[ID] = row[ID].ljust(16, b"\0")  # NumPy drops trailing zeros
    return rows, None


@functools.cache
def spark():
    """But for nanosAsLong, these settings only make the start quick and keep it on this machine."""
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    from pyspark.sql import SparkSession
    return SparkSession.builder.master("local[1]").config(map={
        "spark.sql.legacy.parquet.nanosAsLong": "true",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    }).getOrCreate()


def by_spark(directory):
    frame = spark().read.parquet(directory)
    return ([r.asDict(recursive=True) for r in frame.collect()],
            lambda c, v: len(frame.where(frame[c] == v).select("position").collect()))


def plain(value):
    """A value of any reader in the form of the expected file."""
    if isinstance(value, uuid.UUID):
        return value.hex
    if isinstance(value, (bytes, bytearray)):
        return value.hex()
    if isinstance(value, dict):
        return {k: plain(v) for k, v in value.items()}
    if isinstance(value, list):
        return [plain(v) for v in value]
    return value


def order(row):
    return (row["topic"], row["partition"], row["position"])


def compare(reader, directory, expected):
    if reader == "typed":
        return typed.compare(directory, spark())
    rows, count = globals()["by_" + reader](directory)
    assert len(rows) == len(expected), f"{len(rows)} rows, not {len(expected)}"
    assert list(rows[0]) == COLUMNS, list(rows[0])
    for got, want in zip(sorted(map(plain, rows), key=order), expected):
        if reader == "fastparquet":  # it reads no list of structs, whoever wrote it
            want = want | {"headers": None}
        assert got == want, f"got\n{str(got):.500}, not\n{str(want):.500}"
    for column, value in FILTERS if count else []:
        got, want = count(column, value), sum(row[column] == plain(value) for row in expected)
        assert got == want > 0, f"{column} = {value!r} finds {got} rows, not {want}"


def main():
    os.environ["TZ"] = "UTC"  # Spark hands out instants in local time
    time.tzset()
    with open(sys.argv[1]) as f:
        expected = sorted(json.load(f), key=order)
    failed = False
    for arg in sys.argv[2:]:
        readers, directory = arg.split("=", 1)
        for reader in readers.split(","):
            try:
                compare(reader, directory, expected)
                result = "equal"
            except Exception as e:
                failed, result = True, f"FAILED: {type(e).__name__}: {str(e):.1200}"
            print(f"{os.path.basename(directory)}, {reader}: {result}")
    sys.exit(failed)


if __name__ == "__main__":
    main()
