from google.protobuf import duration_pb2 as _duration_pb2
from whence.v1 import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class TieredBoundary(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TIERED_BOUNDARY_UNSPECIFIED: _ClassVar[TieredBoundary]
    TIERED_BOUNDARY_EARLIEST_LOCAL: _ClassVar[TieredBoundary]
    TIERED_BOUNDARY_LATEST_TIERED: _ClassVar[TieredBoundary]
    TIERED_BOUNDARY_EARLIEST_PENDING_UPLOAD: _ClassVar[TieredBoundary]

class PositionKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    POSITION_KIND_UNSPECIFIED: _ClassVar[PositionKind]
    POSITION_KIND_AT_OR_AFTER: _ClassVar[PositionKind]
    POSITION_KIND_AT_OR_BEFORE: _ClassVar[PositionKind]
    POSITION_KIND_ALL_AFTER: _ClassVar[PositionKind]
    POSITION_KIND_EARLIEST: _ClassVar[PositionKind]
    POSITION_KIND_LATEST: _ClassVar[PositionKind]
    POSITION_KIND_MAX_TIMESTAMP: _ClassVar[PositionKind]
    POSITION_KIND_TIERED_BOUNDARY: _ClassVar[PositionKind]
TIERED_BOUNDARY_UNSPECIFIED: TieredBoundary
TIERED_BOUNDARY_EARLIEST_LOCAL: TieredBoundary
TIERED_BOUNDARY_LATEST_TIERED: TieredBoundary
TIERED_BOUNDARY_EARLIEST_PENDING_UPLOAD: TieredBoundary
POSITION_KIND_UNSPECIFIED: PositionKind
POSITION_KIND_AT_OR_AFTER: PositionKind
POSITION_KIND_AT_OR_BEFORE: PositionKind
POSITION_KIND_ALL_AFTER: PositionKind
POSITION_KIND_EARLIEST: PositionKind
POSITION_KIND_LATEST: PositionKind
POSITION_KIND_MAX_TIMESTAMP: PositionKind
POSITION_KIND_TIERED_BOUNDARY: PositionKind

class Position(_message.Message):
    __slots__ = ("at_or_after", "at_or_before", "all_after", "earliest", "latest", "max_timestamp", "tiered_boundary")
    AT_OR_AFTER_FIELD_NUMBER: _ClassVar[int]
    AT_OR_BEFORE_FIELD_NUMBER: _ClassVar[int]
    ALL_AFTER_FIELD_NUMBER: _ClassVar[int]
    EARLIEST_FIELD_NUMBER: _ClassVar[int]
    LATEST_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    TIERED_BOUNDARY_FIELD_NUMBER: _ClassVar[int]
    at_or_after: _common_pb2.TimePoint
    at_or_before: _common_pb2.TimePoint
    all_after: _common_pb2.TimePoint
    earliest: EarliestPosition
    latest: LatestPosition
    max_timestamp: MaxTimestampPosition
    tiered_boundary: TieredBoundary
    def __init__(self, at_or_after: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., at_or_before: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., all_after: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., earliest: _Optional[_Union[EarliestPosition, _Mapping]] = ..., latest: _Optional[_Union[LatestPosition, _Mapping]] = ..., max_timestamp: _Optional[_Union[MaxTimestampPosition, _Mapping]] = ..., tiered_boundary: _Optional[_Union[TieredBoundary, str]] = ...) -> None: ...

class EarliestPosition(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class LatestPosition(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class MaxTimestampPosition(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResolveTimestampRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "allow_unusual_time", "queries", "local_only", "max_staleness_ms", "scan", "columnar", "accept_staleness_ms", "no_index")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    ALLOW_UNUSUAL_TIME_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    LOCAL_ONLY_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    SCAN_FIELD_NUMBER: _ClassVar[int]
    COLUMNAR_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    NO_INDEX_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    allow_unusual_time: bool
    queries: _containers.RepeatedCompositeFieldContainer[TimestampQuery]
    local_only: bool
    max_staleness_ms: int
    scan: _common_pb2.ScanOptions
    columnar: bool
    accept_staleness_ms: int
    no_index: bool
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., allow_unusual_time: bool = ..., queries: _Optional[_Iterable[_Union[TimestampQuery, _Mapping]]] = ..., local_only: bool = ..., max_staleness_ms: _Optional[int] = ..., scan: _Optional[_Union[_common_pb2.ScanOptions, _Mapping]] = ..., columnar: bool = ..., accept_staleness_ms: _Optional[int] = ..., no_index: bool = ...) -> None: ...

class TimestampQuery(_message.Message):
    __slots__ = ("topic", "partitions", "position", "expect_partition_count")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    EXPECT_PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    position: Position
    expect_partition_count: int
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., position: _Optional[_Union[Position, _Mapping]] = ..., expect_partition_count: _Optional[int] = ...) -> None: ...

class ResolveTimestampResponse(_message.Message):
    __slots__ = ("source", "server_time_ms", "results", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    server_time_ms: int
    results: _containers.RepeatedCompositeFieldContainer[TimestampQueryResult]
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., server_time_ms: _Optional[int] = ..., results: _Optional[_Iterable[_Union[TimestampQueryResult, _Mapping]]] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class TimestampQueryResult(_message.Message):
    __slots__ = ("query_index", "topic", "position_kind", "target_timestamp_ms", "partition_count", "answers", "error", "columns", "partition_list_age_ms")
    QUERY_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    POSITION_KIND_FIELD_NUMBER: _ClassVar[int]
    TARGET_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    COLUMNS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_LIST_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    query_index: int
    topic: str
    position_kind: PositionKind
    target_timestamp_ms: int
    partition_count: int
    answers: _containers.RepeatedCompositeFieldContainer[TimestampAnswer]
    error: _common_pb2.PartitionError
    columns: TimestampColumns
    partition_list_age_ms: int
    def __init__(self, query_index: _Optional[int] = ..., topic: _Optional[str] = ..., position_kind: _Optional[_Union[PositionKind, str]] = ..., target_timestamp_ms: _Optional[int] = ..., partition_count: _Optional[int] = ..., answers: _Optional[_Iterable[_Union[TimestampAnswer, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., columns: _Optional[_Union[TimestampColumns, _Mapping]] = ..., partition_list_age_ms: _Optional[int] = ...) -> None: ...

class TimestampColumns(_message.Message):
    __slots__ = ("partition", "outcome", "offset", "record_offset", "timestamp_ms", "timestamp_type", "leader_epoch", "log_start_offset", "end_offset", "start_cut", "boundary_offset", "origin", "staleness_ms", "errors", "bounded", "compaction_check_age_ms", "untimed_count")
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    RECORD_OFFSET_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_TYPE_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    BOUNDARY_OFFSET_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ERRORS_FIELD_NUMBER: _ClassVar[int]
    BOUNDED_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    UNTIMED_COUNT_FIELD_NUMBER: _ClassVar[int]
    partition: _containers.RepeatedScalarFieldContainer[int]
    outcome: _containers.RepeatedScalarFieldContainer[_common_pb2.Outcome]
    offset: _containers.RepeatedScalarFieldContainer[int]
    record_offset: _containers.RepeatedScalarFieldContainer[int]
    timestamp_ms: _containers.RepeatedScalarFieldContainer[int]
    timestamp_type: _containers.RepeatedScalarFieldContainer[_common_pb2.TimestampType]
    leader_epoch: _containers.RepeatedScalarFieldContainer[int]
    log_start_offset: _containers.RepeatedScalarFieldContainer[int]
    end_offset: _containers.RepeatedScalarFieldContainer[int]
    start_cut: _containers.RepeatedScalarFieldContainer[bool]
    boundary_offset: _containers.RepeatedScalarFieldContainer[int]
    origin: _containers.RepeatedScalarFieldContainer[_common_pb2.Origin]
    staleness_ms: _containers.RepeatedScalarFieldContainer[int]
    errors: _containers.RepeatedCompositeFieldContainer[IndexedError]
    bounded: _containers.RepeatedCompositeFieldContainer[IndexedBound]
    compaction_check_age_ms: _containers.RepeatedScalarFieldContainer[int]
    untimed_count: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, partition: _Optional[_Iterable[int]] = ..., outcome: _Optional[_Iterable[_Union[_common_pb2.Outcome, str]]] = ..., offset: _Optional[_Iterable[int]] = ..., record_offset: _Optional[_Iterable[int]] = ..., timestamp_ms: _Optional[_Iterable[int]] = ..., timestamp_type: _Optional[_Iterable[_Union[_common_pb2.TimestampType, str]]] = ..., leader_epoch: _Optional[_Iterable[int]] = ..., log_start_offset: _Optional[_Iterable[int]] = ..., end_offset: _Optional[_Iterable[int]] = ..., start_cut: _Optional[_Iterable[bool]] = ..., boundary_offset: _Optional[_Iterable[int]] = ..., origin: _Optional[_Iterable[_Union[_common_pb2.Origin, str]]] = ..., staleness_ms: _Optional[_Iterable[int]] = ..., errors: _Optional[_Iterable[_Union[IndexedError, _Mapping]]] = ..., bounded: _Optional[_Iterable[_Union[IndexedBound, _Mapping]]] = ..., compaction_check_age_ms: _Optional[_Iterable[int]] = ..., untimed_count: _Optional[_Iterable[int]] = ...) -> None: ...

class IndexedError(_message.Message):
    __slots__ = ("index", "error")
    INDEX_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    index: int
    error: _common_pb2.PartitionError
    def __init__(self, index: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class IndexedBound(_message.Message):
    __slots__ = ("index", "bounded")
    INDEX_FIELD_NUMBER: _ClassVar[int]
    BOUNDED_FIELD_NUMBER: _ClassVar[int]
    index: int
    bounded: _common_pb2.BoundedResult
    def __init__(self, index: _Optional[int] = ..., bounded: _Optional[_Union[_common_pb2.BoundedResult, _Mapping]] = ...) -> None: ...

class TimestampAnswer(_message.Message):
    __slots__ = ("partition", "outcome", "offset", "record", "bounds", "distance_ms", "start_cut", "future_timestamp", "boundary_offset", "origin", "staleness_ms", "error", "bounded", "compaction_check_age_ms", "untimed_count")
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    RECORD_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    DISTANCE_MS_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    FUTURE_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    BOUNDARY_OFFSET_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    BOUNDED_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    UNTIMED_COUNT_FIELD_NUMBER: _ClassVar[int]
    partition: int
    outcome: _common_pb2.Outcome
    offset: int
    record: _common_pb2.RecordInfo
    bounds: _common_pb2.LogBounds
    distance_ms: int
    start_cut: bool
    future_timestamp: bool
    boundary_offset: int
    origin: _common_pb2.Origin
    staleness_ms: int
    error: _common_pb2.PartitionError
    bounded: _common_pb2.BoundedResult
    compaction_check_age_ms: int
    untimed_count: int
    def __init__(self, partition: _Optional[int] = ..., outcome: _Optional[_Union[_common_pb2.Outcome, str]] = ..., offset: _Optional[int] = ..., record: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., distance_ms: _Optional[int] = ..., start_cut: bool = ..., future_timestamp: bool = ..., boundary_offset: _Optional[int] = ..., origin: _Optional[_Union[_common_pb2.Origin, str]] = ..., staleness_ms: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., bounded: _Optional[_Union[_common_pb2.BoundedResult, _Mapping]] = ..., compaction_check_age_ms: _Optional[int] = ..., untimed_count: _Optional[int] = ...) -> None: ...

class StreamResolveTimestampRequest(_message.Message):
    __slots__ = ("tag", "request")
    TAG_FIELD_NUMBER: _ClassVar[int]
    REQUEST_FIELD_NUMBER: _ClassVar[int]
    tag: int
    request: ResolveTimestampRequest
    def __init__(self, tag: _Optional[int] = ..., request: _Optional[_Union[ResolveTimestampRequest, _Mapping]] = ...) -> None: ...

class StreamResolveTimestampResponse(_message.Message):
    __slots__ = ("tag", "response", "error")
    TAG_FIELD_NUMBER: _ClassVar[int]
    RESPONSE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    tag: int
    response: ResolveTimestampResponse
    error: _common_pb2.PartitionError
    def __init__(self, tag: _Optional[int] = ..., response: _Optional[_Union[ResolveTimestampResponse, _Mapping]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class WatchTimestampRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "allow_unusual_time", "queries", "progress_interval")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    ALLOW_UNUSUAL_TIME_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_INTERVAL_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    allow_unusual_time: bool
    queries: _containers.RepeatedCompositeFieldContainer[WatchQuery]
    progress_interval: _duration_pb2.Duration
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., allow_unusual_time: bool = ..., queries: _Optional[_Iterable[_Union[WatchQuery, _Mapping]]] = ..., progress_interval: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class WatchQuery(_message.Message):
    __slots__ = ("topic", "partitions", "time", "expect_partition_count")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    EXPECT_PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    time: _common_pb2.TimePoint
    expect_partition_count: int
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., time: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., expect_partition_count: _Optional[int] = ...) -> None: ...

class WatchTimestampResponse(_message.Message):
    __slots__ = ("server_time_ms", "started", "partition", "progress", "done")
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    STARTED_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    server_time_ms: int
    started: WatchStarted
    partition: WatchedPartition
    progress: WatchProgress
    done: WatchDone
    def __init__(self, server_time_ms: _Optional[int] = ..., started: _Optional[_Union[WatchStarted, _Mapping]] = ..., partition: _Optional[_Union[WatchedPartition, _Mapping]] = ..., progress: _Optional[_Union[WatchProgress, _Mapping]] = ..., done: _Optional[_Union[WatchDone, _Mapping]] = ...) -> None: ...

class WatchStarted(_message.Message):
    __slots__ = ("source", "target_timestamp_ms", "partition_count", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TARGET_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    target_timestamp_ms: _containers.RepeatedScalarFieldContainer[int]
    partition_count: int
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., target_timestamp_ms: _Optional[_Iterable[int]] = ..., partition_count: _Optional[int] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class WatchedPartition(_message.Message):
    __slots__ = ("query_index", "topic", "answer")
    QUERY_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    ANSWER_FIELD_NUMBER: _ClassVar[int]
    query_index: int
    topic: str
    answer: TimestampAnswer
    def __init__(self, query_index: _Optional[int] = ..., topic: _Optional[str] = ..., answer: _Optional[_Union[TimestampAnswer, _Mapping]] = ...) -> None: ...

class WatchProgress(_message.Message):
    __slots__ = ("reached_count", "failed_count", "waiting_count")
    REACHED_COUNT_FIELD_NUMBER: _ClassVar[int]
    FAILED_COUNT_FIELD_NUMBER: _ClassVar[int]
    WAITING_COUNT_FIELD_NUMBER: _ClassVar[int]
    reached_count: int
    failed_count: int
    waiting_count: int
    def __init__(self, reached_count: _Optional[int] = ..., failed_count: _Optional[int] = ..., waiting_count: _Optional[int] = ...) -> None: ...

class WatchDone(_message.Message):
    __slots__ = ("reached_count", "failed_count", "unwatched_count")
    REACHED_COUNT_FIELD_NUMBER: _ClassVar[int]
    FAILED_COUNT_FIELD_NUMBER: _ClassVar[int]
    UNWATCHED_COUNT_FIELD_NUMBER: _ClassVar[int]
    reached_count: int
    failed_count: int
    unwatched_count: int
    def __init__(self, reached_count: _Optional[int] = ..., failed_count: _Optional[int] = ..., unwatched_count: _Optional[int] = ...) -> None: ...

class ResolveWindowRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "allow_unusual_time", "queries", "local_only", "scan", "max_staleness_ms", "max_lateness_ms", "accept_staleness_ms", "no_index")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    ALLOW_UNUSUAL_TIME_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    LOCAL_ONLY_FIELD_NUMBER: _ClassVar[int]
    SCAN_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_LATENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    NO_INDEX_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    allow_unusual_time: bool
    queries: _containers.RepeatedCompositeFieldContainer[WindowQuery]
    local_only: bool
    scan: _common_pb2.ScanOptions
    max_staleness_ms: int
    max_lateness_ms: int
    accept_staleness_ms: int
    no_index: bool
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., allow_unusual_time: bool = ..., queries: _Optional[_Iterable[_Union[WindowQuery, _Mapping]]] = ..., local_only: bool = ..., scan: _Optional[_Union[_common_pb2.ScanOptions, _Mapping]] = ..., max_staleness_ms: _Optional[int] = ..., max_lateness_ms: _Optional[int] = ..., accept_staleness_ms: _Optional[int] = ..., no_index: bool = ...) -> None: ...

class WindowQuery(_message.Message):
    __slots__ = ("topic", "partitions", "to", "expect_partition_count")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    FROM_FIELD_NUMBER: _ClassVar[int]
    TO_FIELD_NUMBER: _ClassVar[int]
    EXPECT_PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    to: _common_pb2.TimePoint
    expect_partition_count: int
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., to: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., expect_partition_count: _Optional[int] = ..., **kwargs) -> None: ...

class ResolveWindowResponse(_message.Message):
    __slots__ = ("source", "server_time_ms", "results", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    server_time_ms: int
    results: _containers.RepeatedCompositeFieldContainer[WindowQueryResult]
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., server_time_ms: _Optional[int] = ..., results: _Optional[_Iterable[_Union[WindowQueryResult, _Mapping]]] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class WindowQueryResult(_message.Message):
    __slots__ = ("query_index", "topic", "from_ms", "to_ms", "partition_count", "answers", "error", "partition_list_age_ms")
    QUERY_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    TO_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    PARTITION_LIST_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    query_index: int
    topic: str
    from_ms: int
    to_ms: int
    partition_count: int
    answers: _containers.RepeatedCompositeFieldContainer[WindowAnswer]
    error: _common_pb2.PartitionError
    partition_list_age_ms: int
    def __init__(self, query_index: _Optional[int] = ..., topic: _Optional[str] = ..., from_ms: _Optional[int] = ..., to_ms: _Optional[int] = ..., partition_count: _Optional[int] = ..., answers: _Optional[_Iterable[_Union[WindowAnswer, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., partition_list_age_ms: _Optional[int] = ...) -> None: ...

class WindowAnswer(_message.Message):
    __slots__ = ("partition", "outcome", "range", "record_count", "outside_count", "first_record", "last_record", "bounds", "start_cut", "origin", "staleness_ms", "error", "bounded", "compaction_check_age_ms", "untimed_count", "open_transaction")
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    RANGE_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    OUTSIDE_COUNT_FIELD_NUMBER: _ClassVar[int]
    FIRST_RECORD_FIELD_NUMBER: _ClassVar[int]
    LAST_RECORD_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    BOUNDED_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    UNTIMED_COUNT_FIELD_NUMBER: _ClassVar[int]
    OPEN_TRANSACTION_FIELD_NUMBER: _ClassVar[int]
    partition: int
    outcome: _common_pb2.Outcome
    range: _common_pb2.OffsetRange
    record_count: int
    outside_count: int
    first_record: _common_pb2.RecordInfo
    last_record: _common_pb2.RecordInfo
    bounds: _common_pb2.LogBounds
    start_cut: bool
    origin: _common_pb2.Origin
    staleness_ms: int
    error: _common_pb2.PartitionError
    bounded: _common_pb2.BoundedResult
    compaction_check_age_ms: int
    untimed_count: int
    open_transaction: bool
    def __init__(self, partition: _Optional[int] = ..., outcome: _Optional[_Union[_common_pb2.Outcome, str]] = ..., range: _Optional[_Union[_common_pb2.OffsetRange, _Mapping]] = ..., record_count: _Optional[int] = ..., outside_count: _Optional[int] = ..., first_record: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., last_record: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., start_cut: bool = ..., origin: _Optional[_Union[_common_pb2.Origin, str]] = ..., staleness_ms: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., bounded: _Optional[_Union[_common_pb2.BoundedResult, _Mapping]] = ..., compaction_check_age_ms: _Optional[int] = ..., untimed_count: _Optional[int] = ..., open_transaction: bool = ...) -> None: ...

class ResolveOffsetRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "queries", "local_only", "scan", "accept_staleness_ms")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    LOCAL_ONLY_FIELD_NUMBER: _ClassVar[int]
    SCAN_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    queries: _containers.RepeatedCompositeFieldContainer[OffsetQuery]
    local_only: bool
    scan: _common_pb2.ScanOptions
    accept_staleness_ms: int
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., queries: _Optional[_Iterable[_Union[OffsetQuery, _Mapping]]] = ..., local_only: bool = ..., scan: _Optional[_Union[_common_pb2.ScanOptions, _Mapping]] = ..., accept_staleness_ms: _Optional[int] = ...) -> None: ...

class OffsetQuery(_message.Message):
    __slots__ = ("topic", "partition", "offsets")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    offsets: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offsets: _Optional[_Iterable[int]] = ...) -> None: ...

class ResolveOffsetResponse(_message.Message):
    __slots__ = ("source", "server_time_ms", "results", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    server_time_ms: int
    results: _containers.RepeatedCompositeFieldContainer[OffsetQueryResult]
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., server_time_ms: _Optional[int] = ..., results: _Optional[_Iterable[_Union[OffsetQueryResult, _Mapping]]] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class OffsetQueryResult(_message.Message):
    __slots__ = ("query_index", "topic", "partition", "bounds", "answers", "error")
    QUERY_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    query_index: int
    topic: str
    partition: int
    bounds: _common_pb2.LogBounds
    answers: _containers.RepeatedCompositeFieldContainer[OffsetAnswer]
    error: _common_pb2.PartitionError
    def __init__(self, query_index: _Optional[int] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., answers: _Optional[_Iterable[_Union[OffsetAnswer, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class OffsetAnswer(_message.Message):
    __slots__ = ("offset", "outcome", "exact", "record", "start_cut", "future_timestamp", "origin", "staleness_ms", "error", "compaction_check_age_ms")
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    EXACT_FIELD_NUMBER: _ClassVar[int]
    RECORD_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    FUTURE_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    offset: int
    outcome: _common_pb2.Outcome
    exact: bool
    record: _common_pb2.RecordInfo
    start_cut: bool
    future_timestamp: bool
    origin: _common_pb2.Origin
    staleness_ms: int
    error: _common_pb2.PartitionError
    compaction_check_age_ms: int
    def __init__(self, offset: _Optional[int] = ..., outcome: _Optional[_Union[_common_pb2.Outcome, str]] = ..., exact: bool = ..., record: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., start_cut: bool = ..., future_timestamp: bool = ..., origin: _Optional[_Union[_common_pb2.Origin, str]] = ..., staleness_ms: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., compaction_check_age_ms: _Optional[int] = ...) -> None: ...
