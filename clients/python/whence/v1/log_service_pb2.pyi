from whence.v1 import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Compression(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    COMPRESSION_UNSPECIFIED: _ClassVar[Compression]
    COMPRESSION_NONE: _ClassVar[Compression]
    COMPRESSION_GZIP: _ClassVar[Compression]
    COMPRESSION_SNAPPY: _ClassVar[Compression]
    COMPRESSION_LZ4: _ClassVar[Compression]
    COMPRESSION_ZSTD: _ClassVar[Compression]

class SourceKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    SOURCE_KIND_UNSPECIFIED: _ClassVar[SourceKind]
    SOURCE_KIND_EMBEDDED: _ClassVar[SourceKind]
    SOURCE_KIND_ARCHIVE: _ClassVar[SourceKind]
    SOURCE_KIND_KAFKA: _ClassVar[SourceKind]

class DownloadPurpose(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    DOWNLOAD_PURPOSE_UNSPECIFIED: _ClassVar[DownloadPurpose]
    DOWNLOAD_PURPOSE_FOLLOW: _ClassVar[DownloadPurpose]
    DOWNLOAD_PURPOSE_BACKFILL: _ClassVar[DownloadPurpose]
    DOWNLOAD_PURPOSE_COMPACTION: _ClassVar[DownloadPurpose]
    DOWNLOAD_PURPOSE_LOOKUP: _ClassVar[DownloadPurpose]
    DOWNLOAD_PURPOSE_READ: _ClassVar[DownloadPurpose]

class IndexState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    INDEX_STATE_UNSPECIFIED: _ClassVar[IndexState]
    INDEX_STATE_NOT_INDEXED: _ClassVar[IndexState]
    INDEX_STATE_CATCHING_UP: _ClassVar[IndexState]
    INDEX_STATE_BACKFILLING: _ClassVar[IndexState]
    INDEX_STATE_FOLLOWING: _ClassVar[IndexState]

class TimestampEffect(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TIMESTAMP_EFFECT_UNSPECIFIED: _ClassVar[TimestampEffect]
    TIMESTAMP_EFFECT_RETENTION_HELD: _ClassVar[TimestampEffect]
    TIMESTAMP_EFFECT_REACHED_EARLY: _ClassVar[TimestampEffect]
    TIMESTAMP_EFFECT_NOT_FOUND_BY_TIME: _ClassVar[TimestampEffect]
    TIMESTAMP_EFFECT_MIXED_RANGES: _ClassVar[TimestampEffect]
COMPRESSION_UNSPECIFIED: Compression
COMPRESSION_NONE: Compression
COMPRESSION_GZIP: Compression
COMPRESSION_SNAPPY: Compression
COMPRESSION_LZ4: Compression
COMPRESSION_ZSTD: Compression
SOURCE_KIND_UNSPECIFIED: SourceKind
SOURCE_KIND_EMBEDDED: SourceKind
SOURCE_KIND_ARCHIVE: SourceKind
SOURCE_KIND_KAFKA: SourceKind
DOWNLOAD_PURPOSE_UNSPECIFIED: DownloadPurpose
DOWNLOAD_PURPOSE_FOLLOW: DownloadPurpose
DOWNLOAD_PURPOSE_BACKFILL: DownloadPurpose
DOWNLOAD_PURPOSE_COMPACTION: DownloadPurpose
DOWNLOAD_PURPOSE_LOOKUP: DownloadPurpose
DOWNLOAD_PURPOSE_READ: DownloadPurpose
INDEX_STATE_UNSPECIFIED: IndexState
INDEX_STATE_NOT_INDEXED: IndexState
INDEX_STATE_CATCHING_UP: IndexState
INDEX_STATE_BACKFILLING: IndexState
INDEX_STATE_FOLLOWING: IndexState
TIMESTAMP_EFFECT_UNSPECIFIED: TimestampEffect
TIMESTAMP_EFFECT_RETENTION_HELD: TimestampEffect
TIMESTAMP_EFFECT_REACHED_EARLY: TimestampEffect
TIMESTAMP_EFFECT_NOT_FOUND_BY_TIME: TimestampEffect
TIMESTAMP_EFFECT_MIXED_RANGES: TimestampEffect

class CreateTopicRequest(_message.Message):
    __slots__ = ("source", "topic", "partition_count", "config")
    class ConfigEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    CONFIG_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    partition_count: int
    config: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., partition_count: _Optional[int] = ..., config: _Optional[_Mapping[str, str]] = ...) -> None: ...

class CreateTopicResponse(_message.Message):
    __slots__ = ("topic",)
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: TopicSummary
    def __init__(self, topic: _Optional[_Union[TopicSummary, _Mapping]] = ...) -> None: ...

class DeleteTopicRequest(_message.Message):
    __slots__ = ("source", "topic", "topic_id")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    topic_id: str
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., topic_id: _Optional[str] = ...) -> None: ...

class DeleteTopicResponse(_message.Message):
    __slots__ = ("topic",)
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: TopicSummary
    def __init__(self, topic: _Optional[_Union[TopicSummary, _Mapping]] = ...) -> None: ...

class ListTopicsRequest(_message.Message):
    __slots__ = ("source", "refresh", "include_activity")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    REFRESH_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_ACTIVITY_FIELD_NUMBER: _ClassVar[int]
    source: str
    refresh: bool
    include_activity: bool
    def __init__(self, source: _Optional[str] = ..., refresh: bool = ..., include_activity: bool = ...) -> None: ...

class ListTopicsResponse(_message.Message):
    __slots__ = ("sources", "topics", "refresh_problem")
    SOURCES_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    REFRESH_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    sources: _containers.RepeatedCompositeFieldContainer[SourceInfo]
    topics: _containers.RepeatedCompositeFieldContainer[TopicSummary]
    refresh_problem: str
    def __init__(self, sources: _Optional[_Iterable[_Union[SourceInfo, _Mapping]]] = ..., topics: _Optional[_Iterable[_Union[TopicSummary, _Mapping]]] = ..., refresh_problem: _Optional[str] = ...) -> None: ...

class SourceInfo(_message.Message):
    __slots__ = ("name", "kind", "ready", "warnings", "has_schema_registry", "downloads", "indexes_on_demand", "bootstrap_servers", "index_start", "event_time")
    NAME_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    READY_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    HAS_SCHEMA_REGISTRY_FIELD_NUMBER: _ClassVar[int]
    DOWNLOADS_FIELD_NUMBER: _ClassVar[int]
    INDEXES_ON_DEMAND_FIELD_NUMBER: _ClassVar[int]
    BOOTSTRAP_SERVERS_FIELD_NUMBER: _ClassVar[int]
    INDEX_START_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    name: str
    kind: SourceKind
    ready: bool
    warnings: _containers.RepeatedScalarFieldContainer[str]
    has_schema_registry: bool
    downloads: _containers.RepeatedCompositeFieldContainer[DownloadVolume]
    indexes_on_demand: bool
    bootstrap_servers: str
    index_start: str
    event_time: str
    def __init__(self, name: _Optional[str] = ..., kind: _Optional[_Union[SourceKind, str]] = ..., ready: bool = ..., warnings: _Optional[_Iterable[str]] = ..., has_schema_registry: bool = ..., downloads: _Optional[_Iterable[_Union[DownloadVolume, _Mapping]]] = ..., indexes_on_demand: bool = ..., bootstrap_servers: _Optional[str] = ..., index_start: _Optional[str] = ..., event_time: _Optional[str] = ...) -> None: ...

class DownloadVolume(_message.Message):
    __slots__ = ("purpose", "last_day_bytes")
    PURPOSE_FIELD_NUMBER: _ClassVar[int]
    LAST_DAY_BYTES_FIELD_NUMBER: _ClassVar[int]
    purpose: DownloadPurpose
    last_day_bytes: int
    def __init__(self, purpose: _Optional[_Union[DownloadPurpose, str]] = ..., last_day_bytes: _Optional[int] = ...) -> None: ...

class TopicSummary(_message.Message):
    __slots__ = ("source", "topic", "topic_id", "partition_count", "activity", "indexed", "event_time")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    ACTIVITY_FIELD_NUMBER: _ClassVar[int]
    INDEXED_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    topic_id: str
    partition_count: int
    activity: TopicActivity
    indexed: bool
    event_time: str
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., topic_id: _Optional[str] = ..., partition_count: _Optional[int] = ..., activity: _Optional[_Union[TopicActivity, _Mapping]] = ..., indexed: bool = ..., event_time: _Optional[str] = ...) -> None: ...

class TopicActivity(_message.Message):
    __slots__ = ("as_of_ms", "max_timestamp_ms", "recent_offset_count", "recent_span_ms", "empty", "silence")
    AS_OF_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    RECENT_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    RECENT_SPAN_MS_FIELD_NUMBER: _ClassVar[int]
    EMPTY_FIELD_NUMBER: _ClassVar[int]
    SILENCE_FIELD_NUMBER: _ClassVar[int]
    as_of_ms: int
    max_timestamp_ms: int
    recent_offset_count: int
    recent_span_ms: int
    empty: bool
    silence: TopicSilence
    def __init__(self, as_of_ms: _Optional[int] = ..., max_timestamp_ms: _Optional[int] = ..., recent_offset_count: _Optional[int] = ..., recent_span_ms: _Optional[int] = ..., empty: bool = ..., silence: _Optional[_Union[TopicSilence, _Mapping]] = ...) -> None: ...

class TopicSilence(_message.Message):
    __slots__ = ("usual_offset_count", "usual_span_ms")
    USUAL_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    USUAL_SPAN_MS_FIELD_NUMBER: _ClassVar[int]
    usual_offset_count: int
    usual_span_ms: int
    def __init__(self, usual_offset_count: _Optional[int] = ..., usual_span_ms: _Optional[int] = ...) -> None: ...

class DescribeTopicRequest(_message.Message):
    __slots__ = ("source", "topic", "partitions", "include_segments", "include_timestamp_report", "check_writable", "include_index_estimate", "estimate_from_ms", "include_time_range", "trial_batch", "include_max_timestamps")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_SEGMENTS_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_TIMESTAMP_REPORT_FIELD_NUMBER: _ClassVar[int]
    CHECK_WRITABLE_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_INDEX_ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_FROM_MS_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_TIME_RANGE_FIELD_NUMBER: _ClassVar[int]
    TRIAL_BATCH_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_MAX_TIMESTAMPS_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    include_segments: bool
    include_timestamp_report: bool
    check_writable: bool
    include_index_estimate: bool
    estimate_from_ms: int
    include_time_range: bool
    trial_batch: AppendEntry
    include_max_timestamps: bool
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., include_segments: bool = ..., include_timestamp_report: bool = ..., check_writable: bool = ..., include_index_estimate: bool = ..., estimate_from_ms: _Optional[int] = ..., include_time_range: bool = ..., trial_batch: _Optional[_Union[AppendEntry, _Mapping]] = ..., include_max_timestamps: bool = ...) -> None: ...

class DescribeTopicResponse(_message.Message):
    __slots__ = ("topic", "config", "partitions", "index", "first_timestamp_ms", "max_timestamp_ms", "append_limits", "trial_batch_bytes")
    class ConfigEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    CONFIG_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    FIRST_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    APPEND_LIMITS_FIELD_NUMBER: _ClassVar[int]
    TRIAL_BATCH_BYTES_FIELD_NUMBER: _ClassVar[int]
    topic: TopicSummary
    config: _containers.ScalarMap[str, str]
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionDescription]
    index: TopicIndex
    first_timestamp_ms: int
    max_timestamp_ms: int
    append_limits: AppendLimits
    trial_batch_bytes: int
    def __init__(self, topic: _Optional[_Union[TopicSummary, _Mapping]] = ..., config: _Optional[_Mapping[str, str]] = ..., partitions: _Optional[_Iterable[_Union[PartitionDescription, _Mapping]]] = ..., index: _Optional[_Union[TopicIndex, _Mapping]] = ..., first_timestamp_ms: _Optional[int] = ..., max_timestamp_ms: _Optional[int] = ..., append_limits: _Optional[_Union[AppendLimits, _Mapping]] = ..., trial_batch_bytes: _Optional[int] = ...) -> None: ...

class AppendLimits(_message.Message):
    __slots__ = ("max_request_bytes", "max_record_count", "max_entry_count")
    MAX_REQUEST_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    MAX_ENTRY_COUNT_FIELD_NUMBER: _ClassVar[int]
    max_request_bytes: int
    max_record_count: int
    max_entry_count: int
    def __init__(self, max_request_bytes: _Optional[int] = ..., max_record_count: _Optional[int] = ..., max_entry_count: _Optional[int] = ...) -> None: ...

class TopicIndex(_message.Message):
    __slots__ = ("started", "from_ms", "pinned", "expires_ms", "max_backfill_bytes", "estimate")
    STARTED_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    PINNED_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_BACKFILL_BYTES_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_FIELD_NUMBER: _ClassVar[int]
    started: bool
    from_ms: int
    pinned: bool
    expires_ms: int
    max_backfill_bytes: int
    estimate: DownloadEstimate
    def __init__(self, started: bool = ..., from_ms: _Optional[int] = ..., pinned: bool = ..., expires_ms: _Optional[int] = ..., max_backfill_bytes: _Optional[int] = ..., estimate: _Optional[_Union[DownloadEstimate, _Mapping]] = ...) -> None: ...

class DownloadEstimate(_message.Message):
    __slots__ = ("offset_count", "remote_offset_count", "size_bytes", "unsized_partition_count")
    OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    REMOTE_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    UNSIZED_PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    offset_count: int
    remote_offset_count: int
    size_bytes: int
    unsized_partition_count: int
    def __init__(self, offset_count: _Optional[int] = ..., remote_offset_count: _Optional[int] = ..., size_bytes: _Optional[int] = ..., unsized_partition_count: _Optional[int] = ...) -> None: ...

class StartIndexRequest(_message.Message):
    __slots__ = ("source", "topic", "from_ms")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    from_ms: int
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., from_ms: _Optional[int] = ...) -> None: ...

class StartIndexResponse(_message.Message):
    __slots__ = ("topic", "index")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    topic: TopicSummary
    index: TopicIndex
    def __init__(self, topic: _Optional[_Union[TopicSummary, _Mapping]] = ..., index: _Optional[_Union[TopicIndex, _Mapping]] = ...) -> None: ...

class DropIndexRequest(_message.Message):
    __slots__ = ("source", "topic")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ...) -> None: ...

class DropIndexResponse(_message.Message):
    __slots__ = ("topic",)
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: TopicSummary
    def __init__(self, topic: _Optional[_Union[TopicSummary, _Mapping]] = ...) -> None: ...

class PartitionDescription(_message.Message):
    __slots__ = ("partition", "log_start_offset", "high_watermark", "last_stable_offset", "size_bytes", "segment_count", "timestamps", "damages", "segments", "error", "preload", "followed_from", "timestamp_report", "index", "replicas", "max_timestamp_ms", "timestamp_sample")
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    LAST_STABLE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    SEGMENT_COUNT_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMPS_FIELD_NUMBER: _ClassVar[int]
    DAMAGES_FIELD_NUMBER: _ClassVar[int]
    SEGMENTS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    PRELOAD_FIELD_NUMBER: _ClassVar[int]
    FOLLOWED_FROM_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_REPORT_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_SAMPLE_FIELD_NUMBER: _ClassVar[int]
    partition: int
    log_start_offset: int
    high_watermark: int
    last_stable_offset: int
    size_bytes: int
    segment_count: int
    timestamps: TimestampHealth
    damages: _containers.RepeatedCompositeFieldContainer[DamagedRange]
    segments: _containers.RepeatedCompositeFieldContainer[SegmentDescription]
    error: _common_pb2.PartitionError
    preload: PreloadState
    followed_from: int
    timestamp_report: TimestampReport
    index: IndexStatus
    replicas: _containers.RepeatedCompositeFieldContainer[ReplicaDescription]
    max_timestamp_ms: int
    timestamp_sample: TimestampReport
    def __init__(self, partition: _Optional[int] = ..., log_start_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., last_stable_offset: _Optional[int] = ..., size_bytes: _Optional[int] = ..., segment_count: _Optional[int] = ..., timestamps: _Optional[_Union[TimestampHealth, _Mapping]] = ..., damages: _Optional[_Iterable[_Union[DamagedRange, _Mapping]]] = ..., segments: _Optional[_Iterable[_Union[SegmentDescription, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., preload: _Optional[_Union[PreloadState, _Mapping]] = ..., followed_from: _Optional[int] = ..., timestamp_report: _Optional[_Union[TimestampReport, _Mapping]] = ..., index: _Optional[_Union[IndexStatus, _Mapping]] = ..., replicas: _Optional[_Iterable[_Union[ReplicaDescription, _Mapping]]] = ..., max_timestamp_ms: _Optional[int] = ..., timestamp_sample: _Optional[_Union[TimestampReport, _Mapping]] = ...) -> None: ...

class ReplicaDescription(_message.Message):
    __slots__ = ("node_id", "index", "lag_offset_count", "staleness_ms", "problem")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    LAG_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    index: IndexStatus
    lag_offset_count: int
    staleness_ms: int
    problem: str
    def __init__(self, node_id: _Optional[str] = ..., index: _Optional[_Union[IndexStatus, _Mapping]] = ..., lag_offset_count: _Optional[int] = ..., staleness_ms: _Optional[int] = ..., problem: _Optional[str] = ...) -> None: ...

class IndexStatus(_message.Message):
    __slots__ = ("state", "complete_from_ms", "fetched_offset_count", "remaining_offset_count", "remaining_ms", "problem")
    STATE_FIELD_NUMBER: _ClassVar[int]
    COMPLETE_FROM_MS_FIELD_NUMBER: _ClassVar[int]
    FETCHED_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    REMAINING_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    REMAINING_MS_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    state: IndexState
    complete_from_ms: int
    fetched_offset_count: int
    remaining_offset_count: int
    remaining_ms: int
    problem: str
    def __init__(self, state: _Optional[_Union[IndexState, str]] = ..., complete_from_ms: _Optional[int] = ..., fetched_offset_count: _Optional[int] = ..., remaining_offset_count: _Optional[int] = ..., remaining_ms: _Optional[int] = ..., problem: _Optional[str] = ...) -> None: ...

class PreloadState(_message.Message):
    __slots__ = ("loaded_segment_count", "unloaded_segment_count", "memory_bytes", "in_memory_from_ms")
    LOADED_SEGMENT_COUNT_FIELD_NUMBER: _ClassVar[int]
    UNLOADED_SEGMENT_COUNT_FIELD_NUMBER: _ClassVar[int]
    MEMORY_BYTES_FIELD_NUMBER: _ClassVar[int]
    IN_MEMORY_FROM_MS_FIELD_NUMBER: _ClassVar[int]
    loaded_segment_count: int
    unloaded_segment_count: int
    memory_bytes: int
    in_memory_from_ms: int
    def __init__(self, loaded_segment_count: _Optional[int] = ..., unloaded_segment_count: _Optional[int] = ..., memory_bytes: _Optional[int] = ..., in_memory_from_ms: _Optional[int] = ...) -> None: ...

class TimestampHealth(_message.Message):
    __slots__ = ("record_count", "without_timestamp_count", "min_timestamp_ms", "max_timestamp_ms", "max_disorder_ms", "future")
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_TIMESTAMP_COUNT_FIELD_NUMBER: _ClassVar[int]
    MIN_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_DISORDER_MS_FIELD_NUMBER: _ClassVar[int]
    FUTURE_FIELD_NUMBER: _ClassVar[int]
    record_count: int
    without_timestamp_count: int
    min_timestamp_ms: int
    max_timestamp_ms: int
    max_disorder_ms: int
    future: bool
    def __init__(self, record_count: _Optional[int] = ..., without_timestamp_count: _Optional[int] = ..., min_timestamp_ms: _Optional[int] = ..., max_timestamp_ms: _Optional[int] = ..., max_disorder_ms: _Optional[int] = ..., future: bool = ...) -> None: ...

class TimestampReport(_message.Message):
    __slots__ = ("record_count", "future", "missing", "disordered", "max_disorder_ms", "effects", "retention_held_from_offset", "error")
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    FUTURE_FIELD_NUMBER: _ClassVar[int]
    MISSING_FIELD_NUMBER: _ClassVar[int]
    DISORDERED_FIELD_NUMBER: _ClassVar[int]
    MAX_DISORDER_MS_FIELD_NUMBER: _ClassVar[int]
    EFFECTS_FIELD_NUMBER: _ClassVar[int]
    RETENTION_HELD_FROM_OFFSET_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    record_count: int
    future: UnusualRecords
    missing: UnusualRecords
    disordered: UnusualRecords
    max_disorder_ms: int
    effects: _containers.RepeatedScalarFieldContainer[TimestampEffect]
    retention_held_from_offset: int
    error: _common_pb2.PartitionError
    def __init__(self, record_count: _Optional[int] = ..., future: _Optional[_Union[UnusualRecords, _Mapping]] = ..., missing: _Optional[_Union[UnusualRecords, _Mapping]] = ..., disordered: _Optional[_Union[UnusualRecords, _Mapping]] = ..., max_disorder_ms: _Optional[int] = ..., effects: _Optional[_Iterable[_Union[TimestampEffect, str]]] = ..., retention_held_from_offset: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class UnusualRecords(_message.Message):
    __slots__ = ("count", "first", "last")
    COUNT_FIELD_NUMBER: _ClassVar[int]
    FIRST_FIELD_NUMBER: _ClassVar[int]
    LAST_FIELD_NUMBER: _ClassVar[int]
    count: int
    first: _common_pb2.RecordInfo
    last: _common_pb2.RecordInfo
    def __init__(self, count: _Optional[int] = ..., first: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., last: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ...) -> None: ...

class DamagedRange(_message.Message):
    __slots__ = ("range", "path", "position", "expected", "found")
    RANGE_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_FIELD_NUMBER: _ClassVar[int]
    FOUND_FIELD_NUMBER: _ClassVar[int]
    range: _common_pb2.OffsetRange
    path: str
    position: int
    expected: str
    found: str
    def __init__(self, range: _Optional[_Union[_common_pb2.OffsetRange, _Mapping]] = ..., path: _Optional[str] = ..., position: _Optional[int] = ..., expected: _Optional[str] = ..., found: _Optional[str] = ...) -> None: ...

class SegmentDescription(_message.Message):
    __slots__ = ("base_offset", "next_offset", "size_bytes", "min_timestamp_ms", "max_timestamp_ms", "record_count", "active", "preloaded", "timeline_bytes")
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    MIN_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    ACTIVE_FIELD_NUMBER: _ClassVar[int]
    PRELOADED_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_BYTES_FIELD_NUMBER: _ClassVar[int]
    base_offset: int
    next_offset: int
    size_bytes: int
    min_timestamp_ms: int
    max_timestamp_ms: int
    record_count: int
    active: bool
    preloaded: bool
    timeline_bytes: int
    def __init__(self, base_offset: _Optional[int] = ..., next_offset: _Optional[int] = ..., size_bytes: _Optional[int] = ..., min_timestamp_ms: _Optional[int] = ..., max_timestamp_ms: _Optional[int] = ..., record_count: _Optional[int] = ..., active: bool = ..., preloaded: bool = ..., timeline_bytes: _Optional[int] = ...) -> None: ...

class AppendRequest(_message.Message):
    __slots__ = ("source", "entries")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    source: str
    entries: _containers.RepeatedCompositeFieldContainer[AppendEntry]
    def __init__(self, source: _Optional[str] = ..., entries: _Optional[_Iterable[_Union[AppendEntry, _Mapping]]] = ...) -> None: ...

class AppendEntry(_message.Message):
    __slots__ = ("topic", "partition", "records", "compression")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    COMPRESSION_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    records: _containers.RepeatedCompositeFieldContainer[RecordData]
    compression: Compression
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., records: _Optional[_Iterable[_Union[RecordData, _Mapping]]] = ..., compression: _Optional[_Union[Compression, str]] = ...) -> None: ...

class RecordData(_message.Message):
    __slots__ = ("key", "value", "timestamp_ms", "headers")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    key: bytes
    value: bytes
    timestamp_ms: int
    headers: _containers.RepeatedCompositeFieldContainer[RecordHeader]
    def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., timestamp_ms: _Optional[int] = ..., headers: _Optional[_Iterable[_Union[RecordHeader, _Mapping]]] = ...) -> None: ...

class RecordHeader(_message.Message):
    __slots__ = ("key", "value")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    value: bytes
    def __init__(self, key: _Optional[str] = ..., value: _Optional[bytes] = ...) -> None: ...

class AppendResponse(_message.Message):
    __slots__ = ("results", "throttle_time_ms")
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    THROTTLE_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[AppendResult]
    throttle_time_ms: int
    def __init__(self, results: _Optional[_Iterable[_Union[AppendResult, _Mapping]]] = ..., throttle_time_ms: _Optional[int] = ...) -> None: ...

class AppendResult(_message.Message):
    __slots__ = ("topic", "partition", "range", "error")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RANGE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    range: _common_pb2.OffsetRange
    error: _common_pb2.PartitionError
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., range: _Optional[_Union[_common_pb2.OffsetRange, _Mapping]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class ReadRequest(_message.Message):
    __slots__ = ("source", "topic", "partition", "offset", "max_records", "max_bytes", "isolation_level", "decode", "keep_raw_keys", "decode_settings", "event_time")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    MAX_RECORDS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    DECODE_FIELD_NUMBER: _ClassVar[int]
    KEEP_RAW_KEYS_FIELD_NUMBER: _ClassVar[int]
    DECODE_SETTINGS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    source: str
    topic: str
    partition: int
    offset: int
    max_records: int
    max_bytes: int
    isolation_level: _common_pb2.IsolationLevel
    decode: bool
    keep_raw_keys: bool
    decode_settings: DecodeSettings
    event_time: str
    def __init__(self, source: _Optional[str] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., max_records: _Optional[int] = ..., max_bytes: _Optional[int] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., decode: bool = ..., keep_raw_keys: bool = ..., decode_settings: _Optional[_Union[DecodeSettings, _Mapping]] = ..., event_time: _Optional[str] = ...) -> None: ...

class ReadResponse(_message.Message):
    __slots__ = ("records", "bounds", "next_offset", "decoded", "decode_settings_applied", "event_time")
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    DECODED_FIELD_NUMBER: _ClassVar[int]
    DECODE_SETTINGS_APPLIED_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_FIELD_NUMBER: _ClassVar[int]
    records: _containers.RepeatedCompositeFieldContainer[ReadRecord]
    bounds: _common_pb2.LogBounds
    next_offset: int
    decoded: bool
    decode_settings_applied: bool
    event_time: str
    def __init__(self, records: _Optional[_Iterable[_Union[ReadRecord, _Mapping]]] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., next_offset: _Optional[int] = ..., decoded: bool = ..., decode_settings_applied: bool = ..., event_time: _Optional[str] = ...) -> None: ...

class ReadRecord(_message.Message):
    __slots__ = ("info", "key", "value", "headers", "decoded_key", "decoded_value", "event_time_ms", "event_time_problem")
    INFO_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    DECODED_KEY_FIELD_NUMBER: _ClassVar[int]
    DECODED_VALUE_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIME_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    info: _common_pb2.RecordInfo
    key: bytes
    value: bytes
    headers: _containers.RepeatedCompositeFieldContainer[RecordHeader]
    decoded_key: DecodedData
    decoded_value: DecodedData
    event_time_ms: int
    event_time_problem: str
    def __init__(self, info: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., headers: _Optional[_Iterable[_Union[RecordHeader, _Mapping]]] = ..., decoded_key: _Optional[_Union[DecodedData, _Mapping]] = ..., decoded_value: _Optional[_Union[DecodedData, _Mapping]] = ..., event_time_ms: _Optional[int] = ..., event_time_problem: _Optional[str] = ...) -> None: ...

class DecodedData(_message.Message):
    __slots__ = ("json", "schema_id", "schema_guid", "error", "message_type", "prefix")
    JSON_FIELD_NUMBER: _ClassVar[int]
    SCHEMA_ID_FIELD_NUMBER: _ClassVar[int]
    SCHEMA_GUID_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_TYPE_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    json: str
    schema_id: int
    schema_guid: str
    error: str
    message_type: str
    prefix: bytes
    def __init__(self, json: _Optional[str] = ..., schema_id: _Optional[int] = ..., schema_guid: _Optional[str] = ..., error: _Optional[str] = ..., message_type: _Optional[str] = ..., prefix: _Optional[bytes] = ...) -> None: ...

class DecodeSettings(_message.Message):
    __slots__ = ("tag_unions", "value_schema")
    TAG_UNIONS_FIELD_NUMBER: _ClassVar[int]
    VALUE_SCHEMA_FIELD_NUMBER: _ClassVar[int]
    tag_unions: bool
    value_schema: InlineSchema
    def __init__(self, tag_unions: bool = ..., value_schema: _Optional[_Union[InlineSchema, _Mapping]] = ...) -> None: ...

class InlineSchema(_message.Message):
    __slots__ = ("text", "message_type", "imports")
    class ImportsEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TEXT_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_TYPE_FIELD_NUMBER: _ClassVar[int]
    IMPORTS_FIELD_NUMBER: _ClassVar[int]
    text: str
    message_type: str
    imports: _containers.ScalarMap[str, str]
    def __init__(self, text: _Optional[str] = ..., message_type: _Optional[str] = ..., imports: _Optional[_Mapping[str, str]] = ...) -> None: ...

class TrimLogRequest(_message.Message):
    __slots__ = ("source", "entries")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    source: str
    entries: _containers.RepeatedCompositeFieldContainer[TrimEntry]
    def __init__(self, source: _Optional[str] = ..., entries: _Optional[_Iterable[_Union[TrimEntry, _Mapping]]] = ...) -> None: ...

class TrimEntry(_message.Message):
    __slots__ = ("topic", "partition", "before_offset")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    BEFORE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    before_offset: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., before_offset: _Optional[int] = ...) -> None: ...

class TrimLogResponse(_message.Message):
    __slots__ = ("results",)
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[TrimResult]
    def __init__(self, results: _Optional[_Iterable[_Union[TrimResult, _Mapping]]] = ...) -> None: ...

class TrimResult(_message.Message):
    __slots__ = ("topic", "partition", "log_start_offset", "error")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    log_start_offset: int
    error: _common_pb2.PartitionError
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., log_start_offset: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...
