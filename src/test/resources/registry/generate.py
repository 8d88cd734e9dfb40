#!/usr/bin/env python3
"""Writes fixtures.json with Confluent's serializers.

    pip install 'confluent-kafka[avro,protobuf,json]==2.16.2' grpcio-tools
    python3 src/test/resources/registry/generate.py

The file has each record's bytes, its input as JSON, and the registered schemas by REST path.
The registry is the library's in-memory one, which picks new GUIDs on every run.
"""

import base64
import datetime
import decimal
import importlib
import json
import subprocess
import sys
import tempfile
import urllib.parse
import uuid
from pathlib import Path
from typing import Any

import confluent_kafka
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format

HERE = Path(__file__).parent
REGISTRY = SchemaRegistryClient.new_client({"url": "mock://fixtures"})
IN_HEADER = {"schema.id.serializer": header_schema_id_serializer}
RECORDS: list[dict[str, Any]] = []


def b64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def as_json(value: object) -> str:
    """Converts the inputs that JSON has no type for."""
    if isinstance(value, bytes):
        return b64(value)
    if isinstance(value, datetime.date | datetime.time):
        text = value.isoformat().replace("+00:00", "Z")
        return text.replace("000Z", "Z")
    return str(value)


def add(name: str, serializer: Any, value: object, expected: object, *, key: bool = False) -> None:
    headers: list[tuple[str, bytes]] = []
    field = MessageField.KEY if key else MessageField.VALUE
    data = serializer(value, SerializationContext(name, field, headers))
    RECORDS.append(
        {
            "name": name,
            "key": key,
            "data": b64(data),
            "headers": {header: b64(content) for header, content in headers},
            "expected": json.dumps(expected, default=as_json, ensure_ascii=False),
        }
    )


def avro_record(name: str, **fields: object) -> dict[str, object]:
    return {
        "type": "record",
        "name": name,
        "namespace": "shop",
        "fields": [{"name": field, "type": kind} for field, kind in fields.items()],
    }


def avro(
    name: str,
    schema: object,
    value: object,
    *,
    references: list[SchemaReference] | None = None,
    header: bool = False,
    key: bool = False,
) -> None:
    parsed = Schema(json.dumps(schema), "AVRO", references or [])
    add(name, AvroSerializer(REGISTRY, parsed, conf=dict(IN_HEADER) if header else None), value, value, key=key)


def register(subject: str, schema: object, kind: str, name: str, *references: SchemaReference) -> SchemaReference:
    REGISTRY.register_schema(subject, Schema(json.dumps(schema), kind, list(references)))
    return SchemaReference(name, subject, 1)


def avro_records() -> None:
    first = avro_record("Order", id="long", note="string")
    avro("avro", first, {"id": 2**53 + 1, "note": 'grün <"=😀">\n'})
    avro("avro-header", first, {"id": -1, "note": ""}, header=True)
    evolved = avro_record("Order", id="long", note=["null", "string"], paid="boolean")
    avro("avro-evolved", evolved, {"id": 7, "note": None, "paid": True})
    avro("avro-key", avro_record("Key", region="string", id="long"), {"region": "eu", "id": 42}, key=True)
    avro("avro-string-key", {"type": "string"}, "order-42", key=True, header=True)
    avro("avro-bytes", {"type": "bytes"}, b"\x00\xff\x10")
    containers = avro_record(
        "Node",
        ratio="float",
        tags={"type": "map", "values": {"type": "array", "items": "double"}},
        status={"type": "enum", "name": "Status", "symbols": ["NEW", "PAID"]},
        digest={"type": "fixed", "name": "Digest", "size": 2},
        next=["null", "Node"],
    )
    leaf = {"ratio": 0.5, "tags": {}, "status": "NEW", "digest": b"\x00\x01", "next": None}
    avro("avro-containers", containers, leaf | {"tags": {"a": [1.25, -2.5], "ü": []}, "status": "PAID", "next": leaf})
    money = register("money", avro_record("Money", cents="int"), "AVRO", "shop.Money")
    line = register("shop/line", avro_record("Line", price="shop.Money"), "AVRO", "shop.Line", money)
    invoice = avro_record("Invoice", line="shop.Line", total="shop.Money")
    avro("avro-references", invoice, {"line": {"price": {"cents": 5}}, "total": {"cents": 9}}, references=[line, money])


def avro_logical_types() -> None:
    def logical(kind: str, name: str, /, **more: object) -> dict[str, object]:
        return {"type": kind, "logicalType": name, **more}

    schema = avro_record(
        "Logical",
        price=logical("bytes", "decimal", precision=30, scale=2),
        rate=logical("fixed", "decimal", name="Rate", size=4, precision=6, scale=4),
        id=logical("string", "uuid"),
        day=logical("int", "date"),
        clock=logical("long", "time-micros"),
        at=["null", logical("long", "timestamp-millis")],
        before_1970=logical("long", "timestamp-micros"),
        local=logical("long", "local-timestamp-micros"),
    )
    value = {
        "price": decimal.Decimal("-12345678901234567890.10"),
        "rate": decimal.Decimal("0.0125"),
        "id": uuid.UUID("123e4567-e89b-12d3-a456-426614174000"),
        "day": datetime.date(2024, 2, 29),
        "clock": datetime.time(23, 59, 58, 123456),
        "at": datetime.datetime.fromisoformat("2024-03-09T02:00:00.123+00:00"),
        "before_1970": datetime.datetime.fromisoformat("1969-12-31T23:59:59.999999+00:00"),
        "local": datetime.datetime.fromisoformat("2024-03-09T02:00:01.000001"),
    }
    avro("avro-logical-types", schema, value)


def compile_protos(directory: Path) -> Any:
    (directory / "confluent/type").mkdir(parents=True)
    (directory / "confluent/type/decimal.proto").write_text(
        'syntax = "proto3"; package confluent.type;'
        " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"
    )
    packages = Path(confluent_kafka.__file__).parent.parent
    includes = [f"-I{path}" for path in (HERE, directory, packages)]
    command = [sys.executable, "-m", "grpc_tools.protoc", *includes, f"--python_out={directory}"]
    subprocess.run([*command, "shop.proto", "customer.proto"], check=True)
    # The generated code imports the library's own Decimal under this name.
    library = importlib.import_module("confluent_kafka.schema_registry.common.protobuf")
    sys.modules["confluent.type.decimal_pb2"] = library.decimal_pb2
    sys.path.insert(0, str(directory))
    return importlib.import_module("shop_pb2")


def protobuf(name: str, message: Any, *, header: bool = False, expected: object = None) -> None:
    mapped = json_format.MessageToDict(
        message, always_print_fields_with_no_presence=True, preserving_proto_field_name=True
    )
    serializer = ProtobufSerializer(type(message), REGISTRY, dict(IN_HEADER) if header else None)
    add(name, serializer, message, expected or mapped)


def protobuf_records(shop: Any) -> None:
    order = {
        "order_id": str(2**64 - 1),
        "customer": {"name": "Zoë <a=b>", "referrer": {"name": "Ann"}},
        "lines": [{"sku": "A-1", "count": 2**32 - 1}, {}],
        "notes": {"-1": "gift", "2": ""},
        "status": "PAID",
        "placed_at": "2024-03-09T02:00:00.123Z",
        "lead_time": "-1.125s",
        "extra": {"list": [1.5, None, "x", {"deep": True}]},
        "detail": {"@type": "type.googleapis.com/shop.Refund.Reason", "text": "late"},
        "coupon": "",
        "due": {"year": 2024, "month": 3, "day": 9},
        "discount": 0,
        "token": "AP8=",
    }
    protobuf("protobuf", json_format.ParseDict(order, shop.Order()))
    protobuf("protobuf-empty", shop.Order())
    protobuf("protobuf-unnamed-enum", shop.Order(status=7))
    protobuf("protobuf-second-message", shop.Refund(approved=True))
    protobuf("protobuf-nested-in-header", shop.Refund.Reason(text="damaged"), header=True)
    amount = shop.Refund.Amount(total={"value": (-1999).to_bytes(2, "big", signed=True), "scale": 2})
    protobuf("protobuf-decimal", amount, expected={"total": "-19.99"})


def json_records() -> None:
    address = register("address", {"type": "object", "title": "Address"}, "JSON", "address.json")
    schema = {"type": "object", "title": "User", "properties": {"home": {"$ref": "address.json"}}}
    user = {"id": 10**30 + 1, "score": 0.1, "home": {"city": "Köln"}, "roles": [None, True]}
    for name, conf in (("json", None), ("json-header", dict(IN_HEADER))):
        add(name, JSONSerializer(Schema(json.dumps(schema), "JSON", [address]), REGISTRY, conf=conf), user, user)


def schemas() -> dict[str, object]:
    paths: dict[str, object] = {}
    for subject in sorted(REGISTRY.get_subjects()):
        for version in REGISTRY.get_versions(subject):
            registered = REGISTRY.get_version(subject, version)
            body = registered.schema.to_dict()
            if body["schemaType"] == "AVRO":
                del body["schemaType"]  # The REST API omits the default.
            paths[f"/schemas/ids/{registered.schema_id}"] = body
            paths[f"/schemas/guids/{registered.guid}"] = body
            paths[f"/subjects/{urllib.parse.quote(subject, safe='')}/versions/{version}"] = body
    return paths


def main() -> None:
    avro_records()
    avro_logical_types()
    with tempfile.TemporaryDirectory() as directory:
        protobuf_records(compile_protos(Path(directory)))
    json_records()
    fixtures = {"library": confluent_kafka.__version__, "records": RECORDS, "schemas": schemas()}
    (HERE / "fixtures.json").write_text(json.dumps(fixtures, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
