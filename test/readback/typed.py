"""Reads a typed table with four readers, and compares it with the rows in DIRECTORY.json."""

import base64
import datetime
import decimal
import json
import operator

import duckdb
import polars
import pyarrow as pa
import pyarrow.dataset

D = decimal.Decimal
OPERATORS = {">": operator.gt, "<": operator.lt, "=": operator.eq}
FILTERS = [("wide", "<", D(0)), ("wide", ">", D(1)), ("money", "<", D(0)), ("f64", ">", 1e6),
           ("f32", "<", 0.0), ("text", "=", ""), ("text", ">", "zz"), ("day", "<", datetime.date(1970, 1, 1)),
           ("added", "=", 7)]


def instant(text):
    return datetime.datetime.fromisoformat(text).replace(tzinfo=None)


PARSERS = {"f32": float, "f64": float, "small": D, "money": D, "wide": D, "blob": base64.b64decode,
           "day": datetime.date.fromisoformat, "at_s": instant, "at_us": instant, "wall": instant}


# A reader returns all rows, and a function that returns the positions that a filter finds.

def by_pyarrow(directory, _):
    data = pa.dataset.dataset(directory)
    assert (data.schema.field("at_us").type.tz, data.schema.field("wall").type.tz) == ("UTC", None), data.schema
    return (data.to_table().to_pylist(),
            lambda c, op, v: data.to_table(filter=OPERATORS[op](pa.dataset.field(c), pa.scalar(v, data.schema.field(c).type)))["_twg_position"].to_pylist())


def by_duckdb(directory, _):
    files = f"read_parquet('{directory}/**/*.parquet', union_by_name = true)"
    return (pa.table(duckdb.sql(f"from {files}")).to_pylist(),
            lambda c, op, v: [r[0] for r in duckdb.execute(f'select _twg_position from {files} where "{c}" {op} ?', [v]).fetchall()])


def by_polars(directory, _):
    scan = polars.scan_parquet(directory + "/*.parquet", missing_columns="insert")
    return (scan.collect().to_arrow().to_pylist(),
            lambda c, op, v: scan.filter(OPERATORS[op](polars.col(c), v)).collect()["_twg_position"])


def by_spark(directory, spark):
    frame = spark.read.parquet(directory)
    return ([r.asDict(recursive=True) for r in frame.collect()],
            lambda c, op, v: [r[0] for r in frame.where(OPERATORS[op](frame[c], v)).select("_twg_position").collect()])


def plain(column, value):
    """Spelled out, so that types count and NaN equals itself."""
    if column == "at_ns":
        value = getattr(value, "value", value)
    elif isinstance(value, datetime.datetime):
        value = value.replace(tzinfo=None)
    return repr(bytes(value) if isinstance(value, bytearray) else value)


def finds(reader, have, op, value):
    if have != have:  # NaN is the largest number to all but pyarrow
        return op == ">" and reader is not by_pyarrow
    return have is not None and OPERATORS[op](have, value)


def differences(reader, directory, spark, expected):
    rows, find = reader(directory, spark)
    for got, want in zip(sorted(rows, key=lambda r: r["_twg_position"]), expected, strict=True):
        yield from (f"{c} is {got[c]!r}, not {v!r}" for c, v in want.items() if plain(c, got[c]) != plain(c, v))
    for c, op, v in FILTERS:
        got, want = sorted(find(c, op, v)), [r["_twg_position"] for r in expected if finds(reader, r[c], op, v)]
        if got != want or not want:
            yield f"{c} {op} {v!r} finds {got}, not {want}"


def compare(directory, spark):
    with open(directory + ".json") as f:
        expected = [{c: PARSERS[c](v) if c in PARSERS and v is not None else v for c, v in r.items()} for r in json.load(f)]
    wrong = {f"{reader.__name__}: {d}" for reader in (by_pyarrow, by_duckdb, by_polars, by_spark)
             for d in differences(reader, directory, spark, expected)}
    assert not wrong, "\n".join(sorted(wrong))
