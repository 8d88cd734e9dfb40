from whence.v1 import common_pb2 as _common_pb2
from whence.v1 import log_service_pb2 as _log_service_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class ExportRecordsRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "ranges", "from_ms", "to_ms", "key", "contains", "limit", "decode", "keep_raw_keys", "headers", "event_time")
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
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., ranges: _Optional[_Iterable[_Union[ExportRange, _Mapping]]] = ..., from_ms: _Optional[int] = ..., to_ms: _Optional[int] = ..., key: _Optional[bytes] = ..., contains: _Optional[bytes] = ..., limit: _Optional[int] = ..., decode: bool = ..., keep_raw_keys: bool = ..., headers: _Optional[_Iterable[_Union[_log_service_pb2.RecordHeader, _Mapping]]] = ..., event_time: _Optional[str] = ...) -> None: ...

class ExportRange(_message.Message):
    __slots__ = ("topic", "topic_id", "partition", "start_offset", "end_offset")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    topic: str
    topic_id: str
    partition: int
    start_offset: int
    end_offset: int
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[str] = ..., partition: _Optional[int] = ..., start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ...) -> None: ...

class ExportRecordsResponse(_message.Message):
    __slots__ = ("chunks", "decoded", "headers_filtered", "undecodable_omitted_count", "event_time_applied", "without_event_time_count", "without_event_time_example")
    CHUNKS_FIELD_NUMBER: _ClassVar[int]
    DECODED_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FILTERED_FIELD_NUMBER: _ClassVar[int]
    UNDECODABLE_OMITTED_COUNT_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_APPLIED_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_EVENT_TIME_COUNT_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_EVENT_TIME_EXAMPLE_FIELD_NUMBER: _ClassVar[int]
    chunks: _containers.RepeatedCompositeFieldContainer[ExportChunk]
    decoded: bool
    headers_filtered: bool
    undecodable_omitted_count: int
    event_time_applied: bool
    without_event_time_count: int
    without_event_time_example: str
    def __init__(self, chunks: _Optional[_Iterable[_Union[ExportChunk, _Mapping]]] = ..., decoded: bool = ..., headers_filtered: bool = ..., undecodable_omitted_count: _Optional[int] = ..., event_time_applied: bool = ..., without_event_time_count: _Optional[int] = ..., without_event_time_example: _Optional[str] = ...) -> None: ...

class ExportChunk(_message.Message):
    __slots__ = ("range_index", "records", "next_offset")
    RANGE_INDEX_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    range_index: int
    records: _containers.RepeatedCompositeFieldContainer[_log_service_pb2.ReadRecord]
    next_offset: int
    def __init__(self, range_index: _Optional[int] = ..., records: _Optional[_Iterable[_Union[_log_service_pb2.ReadRecord, _Mapping]]] = ..., next_offset: _Optional[int] = ...) -> None: ...
