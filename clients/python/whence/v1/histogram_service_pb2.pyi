from whence.v1 import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class EstimateWarning(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ESTIMATE_WARNING_UNSPECIFIED: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_COMPACTED: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_TRANSACTIONS: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_FUTURE_TIMESTAMPS: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_TIERED_STORAGE: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_EVENT_TIME: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_UNCHECKED: _ClassVar[EstimateWarning]
    ESTIMATE_WARNING_LOOKUP_FAILED: _ClassVar[EstimateWarning]
ESTIMATE_WARNING_UNSPECIFIED: EstimateWarning
ESTIMATE_WARNING_COMPACTED: EstimateWarning
ESTIMATE_WARNING_TRANSACTIONS: EstimateWarning
ESTIMATE_WARNING_FUTURE_TIMESTAMPS: EstimateWarning
ESTIMATE_WARNING_TIERED_STORAGE: EstimateWarning
ESTIMATE_WARNING_EVENT_TIME: EstimateWarning
ESTIMATE_WARNING_UNCHECKED: EstimateWarning
ESTIMATE_WARNING_LOOKUP_FAILED: EstimateWarning

class GetHistogramRequest(_message.Message):
    __slots__ = ("source", "isolation_level", "allow_unusual_time", "topic", "partitions", "to", "bucket_ms", "max_buckets", "local_only", "allow_stale", "estimate", "estimate_tiered")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    ALLOW_UNUSUAL_TIME_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    FROM_FIELD_NUMBER: _ClassVar[int]
    TO_FIELD_NUMBER: _ClassVar[int]
    BUCKET_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_BUCKETS_FIELD_NUMBER: _ClassVar[int]
    LOCAL_ONLY_FIELD_NUMBER: _ClassVar[int]
    ALLOW_STALE_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_TIERED_FIELD_NUMBER: _ClassVar[int]
    source: str
    isolation_level: _common_pb2.IsolationLevel
    allow_unusual_time: bool
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    to: _common_pb2.TimePoint
    bucket_ms: int
    max_buckets: int
    local_only: bool
    allow_stale: bool
    estimate: bool
    estimate_tiered: bool
    def __init__(self, source: _Optional[str] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., allow_unusual_time: bool = ..., topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., to: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., bucket_ms: _Optional[int] = ..., max_buckets: _Optional[int] = ..., local_only: bool = ..., allow_stale: bool = ..., estimate: bool = ..., estimate_tiered: bool = ..., **kwargs) -> None: ...

class GetHistogramResponse(_message.Message):
    __slots__ = ("source", "server_time_ms", "topic", "partition_count", "from_ms", "to_ms", "bucket_ms", "totals", "incomplete_buckets", "partitions", "partition_list_age_ms", "estimate", "event_time")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    TO_MS_FIELD_NUMBER: _ClassVar[int]
    BUCKET_MS_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    INCOMPLETE_BUCKETS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_LIST_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    source: str
    server_time_ms: int
    topic: str
    partition_count: int
    from_ms: int
    to_ms: int
    bucket_ms: int
    totals: _containers.RepeatedScalarFieldContainer[int]
    incomplete_buckets: int
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionHistogram]
    partition_list_age_ms: int
    estimate: HistogramEstimate
    event_time: str
    def __init__(self, source: _Optional[str] = ..., server_time_ms: _Optional[int] = ..., topic: _Optional[str] = ..., partition_count: _Optional[int] = ..., from_ms: _Optional[int] = ..., to_ms: _Optional[int] = ..., bucket_ms: _Optional[int] = ..., totals: _Optional[_Iterable[int]] = ..., incomplete_buckets: _Optional[int] = ..., partitions: _Optional[_Iterable[_Union[PartitionHistogram, _Mapping]]] = ..., partition_list_age_ms: _Optional[int] = ..., estimate: _Optional[_Union[HistogramEstimate, _Mapping]] = ..., event_time: _Optional[str] = ...) -> None: ...

class HistogramEstimate(_message.Message):
    __slots__ = ("partial_buckets", "warnings", "widened", "lookup_count")
    PARTIAL_BUCKETS_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    WIDENED_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_COUNT_FIELD_NUMBER: _ClassVar[int]
    partial_buckets: int
    warnings: _containers.RepeatedScalarFieldContainer[EstimateWarning]
    widened: bool
    lookup_count: int
    def __init__(self, partial_buckets: _Optional[int] = ..., warnings: _Optional[_Iterable[_Union[EstimateWarning, str]]] = ..., widened: bool = ..., lookup_count: _Optional[int] = ...) -> None: ...

class PartitionHistogram(_message.Message):
    __slots__ = ("partition", "counts", "unindexed_buckets", "unindexed", "bounds", "origin", "staleness_ms", "error", "compaction_check_age_ms", "start_cut", "untimed_count", "estimate")
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    UNINDEXED_BUCKETS_FIELD_NUMBER: _ClassVar[int]
    UNINDEXED_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    UNTIMED_COUNT_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    partition: int
    counts: _containers.RepeatedScalarFieldContainer[int]
    unindexed_buckets: int
    unindexed: _common_pb2.OffsetRange
    bounds: _common_pb2.LogBounds
    origin: _common_pb2.Origin
    staleness_ms: int
    error: _common_pb2.PartitionError
    compaction_check_age_ms: int
    start_cut: bool
    untimed_count: int
    estimate: PartitionEstimate
    def __init__(self, partition: _Optional[int] = ..., counts: _Optional[_Iterable[int]] = ..., unindexed_buckets: _Optional[int] = ..., unindexed: _Optional[_Union[_common_pb2.OffsetRange, _Mapping]] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., origin: _Optional[_Union[_common_pb2.Origin, str]] = ..., staleness_ms: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., compaction_check_age_ms: _Optional[int] = ..., start_cut: bool = ..., untimed_count: _Optional[int] = ..., estimate: _Optional[_Union[PartitionEstimate, _Mapping]] = ...) -> None: ...

class PartitionEstimate(_message.Message):
    __slots__ = ("offsets", "partial_buckets", "first_timestamp_ms", "start_cut")
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_BUCKETS_FIELD_NUMBER: _ClassVar[int]
    FIRST_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    START_CUT_FIELD_NUMBER: _ClassVar[int]
    offsets: _common_pb2.OffsetRange
    partial_buckets: int
    first_timestamp_ms: int
    start_cut: bool
    def __init__(self, offsets: _Optional[_Union[_common_pb2.OffsetRange, _Mapping]] = ..., partial_buckets: _Optional[int] = ..., first_timestamp_ms: _Optional[int] = ..., start_cut: bool = ...) -> None: ...
