"""Ingests rows with the vendor's SDK: ENDPOINT WORKSPACE CLIENT_ID SECRET TABLE."""

import sys
from urllib.parse import urlparse

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from zerobus import TableProperties, ZerobusSdk

endpoint, workspace, client_id, secret, table = sys.argv[1:]
assert urlparse(endpoint).hostname == urlparse(workspace).hostname == "127.0.0.1"
sdk = ZerobusSdk(endpoint, workspace)


def order_class():
    field = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name="order.proto")
    message = file.message_type.add(name="Order")
    message.field.add(name="id", number=1, type=field.TYPE_INT64, label=field.LABEL_REQUIRED)
    message.field.add(name="name", number=2, type=field.TYPE_STRING, label=field.LABEL_OPTIONAL)
    pool = descriptor_pool.Default()
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Order"))


def ingest(properties, records):
    stream = sdk.create_stream(client_id, secret, properties)
    stream.wait_for_offset(stream.ingest_record_offset(records[0]))
    stream.wait_for_offset(stream.ingest_records_offset(records[1:]))
    stream.close()


ingest(TableProperties(table), ['{"id": %d, "name": "json"}' % i for i in range(3)])
Order = order_class()
ingest(TableProperties(table, Order.DESCRIPTOR), [Order(id=i, name="proto") for i in range(3, 6)])
