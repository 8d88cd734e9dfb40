"""Reads a topic with Confluent's deserializers, and prints each value as JSON.

Usage: deserialize.py BOOTSTRAP REGISTRY_URL TOPIC COUNT

The topic has one partition. The header "format" of each record is avro, json, or
protobuf:SCHEMA_ID:MESSAGE_TYPE.
"""

import base64
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Message, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pool, json_format, message_factory

LIMIT_S = 60


def deserialize(registry: SchemaRegistryClient, record: Message) -> object:
    context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
    kind, *details = dict(record.headers())["format"].decode().split(":")
    # The stand-in registry has no subjects to look up.
    settings = {"subject.name.strategy": lambda _context, _name: None}
    if kind == "avro":
        return AvroDeserializer(registry, conf=settings)(record.value(), context)
    if kind == "json":
        return JSONDeserializer(None, schema_registry_client=registry, conf=settings)(record.value(), context)
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(base64.b64decode(registry.get_schema(int(details[0]), fmt="serialized").schema_str))
    message_type = message_factory.GetMessageClass(pool.FindMessageTypeByName(details[1]))
    return json_format.MessageToDict(ProtobufDeserializer(message_type, settings, registry)(record.value(), context))


def main(bootstrap: str, url: str, topic: str, count: str) -> None:
    registry = SchemaRegistryClient({"url": url})
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    for record in consumer.consume(int(count), LIMIT_S):
        print(json.dumps(deserialize(registry, record), default=str, separators=(",", ":")))
    consumer.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
