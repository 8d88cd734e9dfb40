from whence.v1 import common_pb2 as _common_pb2
from whence.v1 import log_service_pb2 as _log_service_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class ExportRecordsRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "ranges", "from_ms", "to_ms", "key", "contains", "limit", "decode", "keep_raw_keys", "headers", "event_time", "where", "decode_settings")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    RANGES_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    TO_MS_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    CONTAINS_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    DECODE_FIELD_NUMBER: _ClassVar[int]
    KEEP_RAW_KEYS_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    WHERE_FIELD_NUMBER: _ClassVar[int]
    DECODE_SETTINGS_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    ranges: _containers.RepeatedCompositeFieldContainer[ExportRange]
    from_ms: int
    to_ms: int
    key: bytes
    contains: bytes
    limit: int
    decode: bool
    keep_raw_keys: bool
    headers: _containers.RepeatedCompositeFieldContainer[_log_service_pb2.RecordHeader]
    event_time: str
    where: _containers.RepeatedCompositeFieldContainer[FieldFilter]
    decode_settings: _log_service_pb2.DecodeSettings
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., ranges: _Optional[_Iterable[_Union[ExportRange, _Mapping]]] = ..., from_ms: _Optional[int] = ..., to_ms: _Optional[int] = ..., key: _Optional[bytes] = ..., contains: _Optional[bytes] = ..., limit: _Optional[int] = ..., decode: bool = ..., keep_raw_keys: bool = ..., headers: _Optional[_Iterable[_Union[_log_service_pb2.RecordHeader, _Mapping]]] = ..., event_time: _Optional[str] = ..., where: _Optional[_Iterable[_Union[FieldFilter, _Mapping]]] = ..., decode_settings: _Optional[_Union[_log_service_pb2.DecodeSettings, _Mapping]] = ...) -> None: ...

class FieldFilter(_message.Message):
    __slots__ = ("pointer", "value")
    POINTER_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    pointer: str
    value: str
    def __init__(self, pointer: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...

class ExportRange(_message.Message):
    __slots__ = ("topic", "topic_id", "partition", "start_offset", "end_offset", "last_leader_epoch")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    topic: str
    topic_id: str
    partition: int
    start_offset: int
    end_offset: int
    last_leader_epoch: int
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[str] = ..., partition: _Optional[int] = ..., start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ..., last_leader_epoch: _Optional[int] = ...) -> None: ...

class ExportRecordsResponse(_message.Message):
    __slots__ = ("chunks", "decoded", "headers_filtered", "undecodable_omitted_count", "event_time_applied", "without_event_time_count", "without_event_time_example", "counts", "throttled_ms", "decode_settings_applied")
    CHUNKS_FIELD_NUMBER: _ClassVar[int]
    DECODED_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FILTERED_FIELD_NUMBER: _ClassVar[int]
    UNDECODABLE_OMITTED_COUNT_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_APPLIED_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_EVENT_TIME_COUNT_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_EVENT_TIME_EXAMPLE_FIELD_NUMBER: _ClassVar[int]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    THROTTLED_MS_FIELD_NUMBER: _ClassVar[int]
    DECODE_SETTINGS_APPLIED_FIELD_NUMBER: _ClassVar[int]
    chunks: _containers.RepeatedCompositeFieldContainer[ExportChunk]
    decoded: bool
    headers_filtered: bool
    undecodable_omitted_count: int
    event_time_applied: bool
    without_event_time_count: int
    without_event_time_example: str
    counts: ExportCounts
    throttled_ms: int
    decode_settings_applied: bool
    def __init__(self, chunks: _Optional[_Iterable[_Union[ExportChunk, _Mapping]]] = ..., decoded: bool = ..., headers_filtered: bool = ..., undecodable_omitted_count: _Optional[int] = ..., event_time_applied: bool = ..., without_event_time_count: _Optional[int] = ..., without_event_time_example: _Optional[str] = ..., counts: _Optional[_Union[ExportCounts, _Mapping]] = ..., throttled_ms: _Optional[int] = ..., decode_settings_applied: bool = ...) -> None: ...

class ExportCounts(_message.Message):
    __slots__ = ("examined", "not_json", "json", "with_field", "outside_window", "searched_as_bytes")
    EXAMINED_FIELD_NUMBER: _ClassVar[int]
    NOT_JSON_FIELD_NUMBER: _ClassVar[int]
    JSON_FIELD_NUMBER: _ClassVar[int]
    WITH_FIELD_FIELD_NUMBER: _ClassVar[int]
    OUTSIDE_WINDOW_FIELD_NUMBER: _ClassVar[int]
    SEARCHED_AS_BYTES_FIELD_NUMBER: _ClassVar[int]
    examined: int
    not_json: int
    json: int
    with_field: _containers.RepeatedScalarFieldContainer[int]
    outside_window: int
    searched_as_bytes: int
    def __init__(self, examined: _Optional[int] = ..., not_json: _Optional[int] = ..., json: _Optional[int] = ..., with_field: _Optional[_Iterable[int]] = ..., outside_window: _Optional[int] = ..., searched_as_bytes: _Optional[int] = ...) -> None: ...

class ExportChunk(_message.Message):
    __slots__ = ("range_index", "records", "next_offset", "last_leader_epoch")
    RANGE_INDEX_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    range_index: int
    records: _containers.RepeatedCompositeFieldContainer[_log_service_pb2.ReadRecord]
    next_offset: int
    last_leader_epoch: int
    def __init__(self, range_index: _Optional[int] = ..., records: _Optional[_Iterable[_Union[_log_service_pb2.ReadRecord, _Mapping]]] = ..., next_offset: _Optional[int] = ..., last_leader_epoch: _Optional[int] = ...) -> None: ...

class GetSchemaRequest(_message.Message):
    __slots__ = ("source", "topic", "origin_topic", "is_key", "prefix", "headers")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_TOPIC_FIELD_NUMBER: _ClassVar[int]
    IS_KEY_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    origin_topic: str
    is_key: bool
    prefix: bytes
    headers: _containers.RepeatedCompositeFieldContainer[_log_service_pb2.RecordHeader]
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., origin_topic: _Optional[str] = ..., is_key: bool = ..., prefix: _Optional[bytes] = ..., headers: _Optional[_Iterable[_Union[_log_service_pb2.RecordHeader, _Mapping]]] = ...) -> None: ...

class GetSchemaResponse(_message.Message):
    __slots__ = ("type", "text", "references", "schema_id", "schema_guid", "apicurio_id")
    TYPE_FIELD_NUMBER: _ClassVar[int]
    TEXT_FIELD_NUMBER: _ClassVar[int]
    REFERENCES_FIELD_NUMBER: _ClassVar[int]
    SCHEMA_ID_FIELD_NUMBER: _ClassVar[int]
    SCHEMA_GUID_FIELD_NUMBER: _ClassVar[int]
    APICURIO_ID_FIELD_NUMBER: _ClassVar[int]
    type: str
    text: str
    references: _containers.RepeatedCompositeFieldContainer[SchemaReference]
    schema_id: int
    schema_guid: str
    apicurio_id: bool
    def __init__(self, type: _Optional[str] = ..., text: _Optional[str] = ..., references: _Optional[_Iterable[_Union[SchemaReference, _Mapping]]] = ..., schema_id: _Optional[int] = ..., schema_guid: _Optional[str] = ..., apicurio_id: bool = ...) -> None: ...

class SchemaReference(_message.Message):
    __slots__ = ("name", "text")
    NAME_FIELD_NUMBER: _ClassVar[int]
    TEXT_FIELD_NUMBER: _ClassVar[int]
    name: str
    text: str
    def __init__(self, name: _Optional[str] = ..., text: _Optional[str] = ...) -> None: ...
