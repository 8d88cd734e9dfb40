from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from whence.v1 import errors_pb2 as _errors_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class IsolationLevel(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ISOLATION_LEVEL_UNSPECIFIED: _ClassVar[IsolationLevel]
    ISOLATION_LEVEL_READ_UNCOMMITTED: _ClassVar[IsolationLevel]
    ISOLATION_LEVEL_READ_COMMITTED: _ClassVar[IsolationLevel]

class TimestampType(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TIMESTAMP_TYPE_UNSPECIFIED: _ClassVar[TimestampType]
    TIMESTAMP_TYPE_CREATE_TIME: _ClassVar[TimestampType]
    TIMESTAMP_TYPE_LOG_APPEND_TIME: _ClassVar[TimestampType]

class Outcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    OUTCOME_UNSPECIFIED: _ClassVar[Outcome]
    OUTCOME_FOUND: _ClassVar[Outcome]
    OUTCOME_AFTER_END: _ClassVar[Outcome]
    OUTCOME_BEFORE_START: _ClassVar[Outcome]
    OUTCOME_EMPTY: _ClassVar[Outcome]
    OUTCOME_NO_TIMESTAMP: _ClassVar[Outcome]
    OUTCOME_NONE_IN_WINDOW: _ClassVar[Outcome]
    OUTCOME_FAILED: _ClassVar[Outcome]

class Origin(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ORIGIN_UNSPECIFIED: _ClassVar[Origin]
    ORIGIN_MEMORY: _ClassVar[Origin]
    ORIGIN_LOG_SCAN: _ClassVar[Origin]
    ORIGIN_BROKER: _ClassVar[Origin]
    ORIGIN_PEER: _ClassVar[Origin]

class LocalTimeChoice(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LOCAL_TIME_CHOICE_UNSPECIFIED: _ClassVar[LocalTimeChoice]
    LOCAL_TIME_CHOICE_EARLIER: _ClassVar[LocalTimeChoice]
    LOCAL_TIME_CHOICE_LATER: _ClassVar[LocalTimeChoice]
ISOLATION_LEVEL_UNSPECIFIED: IsolationLevel
ISOLATION_LEVEL_READ_UNCOMMITTED: IsolationLevel
ISOLATION_LEVEL_READ_COMMITTED: IsolationLevel
TIMESTAMP_TYPE_UNSPECIFIED: TimestampType
TIMESTAMP_TYPE_CREATE_TIME: TimestampType
TIMESTAMP_TYPE_LOG_APPEND_TIME: TimestampType
OUTCOME_UNSPECIFIED: Outcome
OUTCOME_FOUND: Outcome
OUTCOME_AFTER_END: Outcome
OUTCOME_BEFORE_START: Outcome
OUTCOME_EMPTY: Outcome
OUTCOME_NO_TIMESTAMP: Outcome
OUTCOME_NONE_IN_WINDOW: Outcome
OUTCOME_FAILED: Outcome
ORIGIN_UNSPECIFIED: Origin
ORIGIN_MEMORY: Origin
ORIGIN_LOG_SCAN: Origin
ORIGIN_BROKER: Origin
ORIGIN_PEER: Origin
LOCAL_TIME_CHOICE_UNSPECIFIED: LocalTimeChoice
LOCAL_TIME_CHOICE_EARLIER: LocalTimeChoice
LOCAL_TIME_CHOICE_LATER: LocalTimeChoice

class TimePoint(_message.Message):
    __slots__ = ("epoch_ms", "timestamp", "rfc3339", "local_time", "ago")
    EPOCH_MS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    RFC3339_FIELD_NUMBER: _ClassVar[int]
    LOCAL_TIME_FIELD_NUMBER: _ClassVar[int]
    AGO_FIELD_NUMBER: _ClassVar[int]
    epoch_ms: int
    timestamp: _timestamp_pb2.Timestamp
    rfc3339: str
    local_time: LocalTime
    ago: _duration_pb2.Duration
    def __init__(self, epoch_ms: _Optional[int] = ..., timestamp: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., rfc3339: _Optional[str] = ..., local_time: _Optional[_Union[LocalTime, _Mapping]] = ..., ago: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class LocalTime(_message.Message):
    __slots__ = ("date_time", "zone", "choice")
    DATE_TIME_FIELD_NUMBER: _ClassVar[int]
    ZONE_FIELD_NUMBER: _ClassVar[int]
    CHOICE_FIELD_NUMBER: _ClassVar[int]
    date_time: str
    zone: str
    choice: LocalTimeChoice
    def __init__(self, date_time: _Optional[str] = ..., zone: _Optional[str] = ..., choice: _Optional[_Union[LocalTimeChoice, str]] = ...) -> None: ...

class RecordInfo(_message.Message):
    __slots__ = ("offset", "timestamp_ms", "timestamp_type", "leader_epoch")
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_TYPE_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    offset: int
    timestamp_ms: int
    timestamp_type: TimestampType
    leader_epoch: int
    def __init__(self, offset: _Optional[int] = ..., timestamp_ms: _Optional[int] = ..., timestamp_type: _Optional[_Union[TimestampType, str]] = ..., leader_epoch: _Optional[int] = ...) -> None: ...

class OffsetRange(_message.Message):
    __slots__ = ("start_offset", "end_offset")
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    start_offset: int
    end_offset: int
    def __init__(self, start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ...) -> None: ...

class LogBounds(_message.Message):
    __slots__ = ("log_start_offset", "end_offset")
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    log_start_offset: int
    end_offset: int
    def __init__(self, log_start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ...) -> None: ...

class PartitionError(_message.Message):
    __slots__ = ("reason", "message", "retriable", "metadata")
    class MetadataEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    REASON_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    RETRIABLE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    reason: _errors_pb2.ErrorReason
    message: str
    retriable: bool
    metadata: _containers.ScalarMap[str, str]
    def __init__(self, reason: _Optional[_Union[_errors_pb2.ErrorReason, str]] = ..., message: _Optional[str] = ..., retriable: bool = ..., metadata: _Optional[_Mapping[str, str]] = ...) -> None: ...

class ScanOptions(_message.Message):
    __slots__ = ("max_bytes", "allow_bounded", "resume_tokens")
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    ALLOW_BOUNDED_FIELD_NUMBER: _ClassVar[int]
    RESUME_TOKENS_FIELD_NUMBER: _ClassVar[int]
    max_bytes: int
    allow_bounded: bool
    resume_tokens: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, max_bytes: _Optional[int] = ..., allow_bounded: bool = ..., resume_tokens: _Optional[_Iterable[bytes]] = ...) -> None: ...

class BoundedResult(_message.Message):
    __slots__ = ("unsearched", "counts_unknown", "remaining_offsets", "resume_token", "remaining_bytes", "max_lateness_reached")
    UNSEARCHED_FIELD_NUMBER: _ClassVar[int]
    COUNTS_UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    REMAINING_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    RESUME_TOKEN_FIELD_NUMBER: _ClassVar[int]
    REMAINING_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_LATENESS_REACHED_FIELD_NUMBER: _ClassVar[int]
    unsearched: OffsetRange
    counts_unknown: bool
    remaining_offsets: int
    resume_token: bytes
    remaining_bytes: int
    max_lateness_reached: bool
    def __init__(self, unsearched: _Optional[_Union[OffsetRange, _Mapping]] = ..., counts_unknown: bool = ..., remaining_offsets: _Optional[int] = ..., resume_token: _Optional[bytes] = ..., remaining_bytes: _Optional[int] = ..., max_lateness_reached: bool = ...) -> None: ...
