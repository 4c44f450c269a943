"""Encodes records with other people's libraries.

Each line of input names a function of this file and a registry's URL. The answer
is a line of JSON: what the function yields, as topic, key, value and perhaps headers.
"""

import base64
import json
import os
import sys
import tempfile
from datetime import date, datetime, time, timezone
from decimal import Decimal
from uuid import UUID

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from grpc_tools import protoc

with tempfile.TemporaryDirectory() as out:
    tools = os.path.dirname(protoc.__file__)
    roots = ["testdata", "../../examples/schemas", tools + "/_proto", os.path.dirname(tools)]
    assert protoc.main(["protoc", *["-I" + r for r in roots], "--python_out=" + out, "every.proto", "place.proto", "reading.proto"]) == 0
    sys.path.append(out)
    from every_pb2 import Every
    from reading_pb2 import Reading

LANDING = datetime(1969, 7, 20, 20, 17, 40, 123000, timezone.utc)
BEYOND_FLOAT = 2**53 + 1
IN_HEADERS = {"schema.id.serializer": header_schema_id_serializer}


def record(name, /, *more, **fields):
    return {"type": "record", "name": name, "fields": [{"name": n, "type": t} for n, t in fields.items()] + list(more)}


def logical(on, name, **more):
    return {"type": on, "logicalType": name, **more}


def connect(on, name):
    return {"type": on, "connect.version": 1, "connect.name": "io.debezium." + name}


def avro(registry, topic, schema, datum, part="value", references=(), headers=None):
    serializer = AvroSerializer(registry, Schema(json.dumps(schema), "AVRO", list(references)), conf={} if headers is None else IN_HEADERS)
    return serializer(datum, SerializationContext(topic, part, headers))


MONEY = logical("bytes", "decimal", precision=38, scale=2)


def order(registry, id, quantity, *more, **values):
    schema = record("shop.Order", *more, id="long", quantity="int")
    return "orders", None, avro(registry, "orders", schema, dict(id=id, quantity=quantity, **values))


def first_orders(registry):
    yield order(registry, 1, 5)
    yield order(registry, 2, -1)


def orders_with_channel(registry):
    yield order(registry, 3, 1, {"name": "channel", "type": "string", "default": "store"}, channel="web")
    yield order(registry, 4, 2)


def payment(registry):
    yield "payments", None, avro(registry, "payments", record("shop.Payment", amount=MONEY), {"amount": Decimal("0.10")})


def readings(_):
    for r in [
        Reading(sensor="attic", celsius=30),
        Reading(sensor="cellar"),
        Reading(sensor="shed"),
        Reading(sensor="attic", measured_at=LANDING, celsius=-1.5, humidity=0, power="BATTERY", labels={"floor": "2"}),
    ]:
        yield "readings", r.sensor.encode(), r.SerializeToString()
    yield "readings", b"shed", None
    yield "readings", b"cellar", b"\x0a\x7fcut short"


def changes(registry, in_headers=False):
    """Has the shape that Debezium documents for PostgreSQL."""
    topic = "shop.public.customers"
    row = record("Value", id="int", notes="string", balance=MONEY, born=["null", connect("int", "time.Date")],
                 seen=connect("long", "time.MicroTimestamp"), joined=connect("string", "time.ZonedTimestamp"),
                 settings=connect("string", "data.Json"))
    envelope = record(topic + ".Envelope", before=["null", row], after=["null", "Value"], source=record("Source", lsn="long"), op="string")

    def customer(id, notes, balance):
        return dict(id=id, notes=notes, balance=Decimal(balance), born=-1, seen=1, joined="2020-01-01T02:00:00+02:00", settings='{"a":1}')

    for id, op, before, after in [
        (1, "r", None, customer(1, "a long text", "1.00")),
        (2, "c", None, customer(2, "leaves", "2.00")),
        (3, "c", None, customer(3, "only a tombstone follows", "3.00")),
        (1, "u", None, customer(1, "__debezium_unavailable_value", "-7.25")),
        (2, "d", customer(2, "", "0.00"), None),
        (3, None, None, None),
    ]:
        headers = [] if in_headers else None
        key = avro(registry, topic, record(topic + ".Key", id="int"), {"id": id}, "key", headers=headers)
        yield topic, key, op and avro(registry, topic, envelope, dict(before=before, after=after, source={"lsn": 1}, op=op), headers=headers), headers


def changes_with_headers(registry):
    return changes(registry, in_headers=True)


def every_avro(registry):
    registry.register_schema("place", Schema(json.dumps(record("every.Place", city="string")), "AVRO"))
    fields = dict(
        id=("long", -BEYOND_FLOAT),
        nan=("float", float("nan")),
        raw=("bytes", b"\0\xff"),
        amount=(MONEY, Decimal("-" + "9" * 36 + ".99")),
        rate=(logical("fixed", "decimal", size=9, precision=20, scale=3) | {"name": "Rate"}, Decimal("-0.001")),
        day=(logical("int", "date"), date(1, 1, 1)),
        clock=(logical("long", "time-micros"), time(23, 59, 59, 999999)),
        at=(logical("long", "timestamp-millis"), LANDING),
        wall=(logical("long", "local-timestamp-micros"), LANDING.replace(tzinfo=None)),
        uuid=(logical("string", "uuid"), UUID(int=1)),
        suit=({"type": "enum", "name": "Suit", "symbols": ["CLUBS", "HEARTS"]}, "HEARTS"),
        either=(["null", "long", "string"], "😀"),
        counts=({"type": "map", "values": "long"}, {"k": BEYOND_FLOAT}),
        places=({"type": "array", "items": "every.Place"}, [{"city": "Köln"}]),
        chain=(record("Link", next=["null", "Link"]), {"next": {"next": None}}),
    )
    schema = record("every.Every", **{name: f[0] for name, f in fields.items()})
    datum = {name: f[1] for name, f in fields.items()}
    yield "every_avro", None, avro(registry, "every_avro", schema, datum, references=[SchemaReference("every.Place", "place", 1)])


def every_protobuf(registry):
    message = Every(id=-BEYOND_FLOAT, big=2**64 - 1, nan=float("nan"), raw=b"\0\xff", list=[-1, 300], names={-2: "b"},
                    at={"seconds": -1, "nanos": 1001}, took={"seconds": -1, "nanos": -5}, zero={},
                    day={"year": 1, "month": 1, "day": 1}, place={"city": "Köln"}, flag=False)
    value = ProtobufSerializer(Every, registry)(message, SerializationContext("every_protobuf", "value"))
    yield "every_protobuf", None, value
    assert value[5:7] == b"\2\2"
    yield "every_protobuf", None, value[:5] + b"\1\1" + value[7:]  # as this client wrote it up to version 1.7


def every_protobuf_with_headers(registry):
    for message in Every(id=7, place={"city": "Köln"}), Every():
        context = SerializationContext("every_protobuf", "value", [])
        yield "every_protobuf", None, ProtobufSerializer(Every, registry, IN_HEADERS)(message, context), context.headers


def every_json(registry):
    properties = {"id": {"type": "integer"}, "at": {"type": "string", "format": "date-time"}}
    serializer = JSONSerializer(json.dumps({"title": "Every", "type": "object", "properties": properties}), registry)
    yield "every_json", None, serializer({"id": BEYOND_FLOAT, "at": LANDING.isoformat()}, SerializationContext("every_json", "value"))


def for_go(topic, key, value, headers=None):
    return dict(Topic=topic, Key=key, Value=value, Headers=[dict(Key=k, Value=v) for k, v in headers or ()])


for line in sys.stdin:
    function, url = line.split()
    records = [for_go(*r) for r in globals()[function](SchemaRegistryClient({"url": url}))]
    print(json.dumps(records, default=lambda b: base64.b64encode(b).decode()), flush=True)
