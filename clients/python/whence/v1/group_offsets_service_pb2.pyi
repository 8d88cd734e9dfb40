from whence.v1 import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class CommitOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    COMMIT_OUTCOME_UNSPECIFIED: _ClassVar[CommitOutcome]
    COMMIT_OUTCOME_COMMITTED: _ClassVar[CommitOutcome]
    COMMIT_OUTCOME_UNCHANGED: _ClassVar[CommitOutcome]
    COMMIT_OUTCOME_NOT_APPLIED: _ClassVar[CommitOutcome]
    COMMIT_OUTCOME_FAILED: _ClassVar[CommitOutcome]

class OffsetStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    OFFSET_STATUS_UNSPECIFIED: _ClassVar[OffsetStatus]
    OFFSET_STATUS_NO_OFFSET: _ClassVar[OffsetStatus]
    OFFSET_STATUS_CURRENT: _ClassVar[OffsetStatus]
    OFFSET_STATUS_STALE_TOPIC: _ClassVar[OffsetStatus]
    OFFSET_STATUS_UNKNOWN_TOPIC: _ClassVar[OffsetStatus]
    OFFSET_STATUS_UNKNOWN_PARTITION: _ClassVar[OffsetStatus]
    OFFSET_STATUS_FAILED: _ClassVar[OffsetStatus]
    OFFSET_STATUS_TRUNCATED: _ClassVar[OffsetStatus]

class ChangeCause(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    CHANGE_CAUSE_UNSPECIFIED: _ClassVar[ChangeCause]
    CHANGE_CAUSE_COMMIT: _ClassVar[ChangeCause]
    CHANGE_CAUSE_RESET: _ClassVar[ChangeCause]

class GroupKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    GROUP_KIND_UNSPECIFIED: _ClassVar[GroupKind]
    GROUP_KIND_SIMPLE: _ClassVar[GroupKind]
    GROUP_KIND_CLASSIC: _ClassVar[GroupKind]
    GROUP_KIND_CONSUMER: _ClassVar[GroupKind]
    GROUP_KIND_STREAMS: _ClassVar[GroupKind]
    GROUP_KIND_SHARE: _ClassVar[GroupKind]

class GroupState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    GROUP_STATE_UNSPECIFIED: _ClassVar[GroupState]
    GROUP_STATE_EMPTY: _ClassVar[GroupState]
    GROUP_STATE_STABLE: _ClassVar[GroupState]
    GROUP_STATE_PREPARING_REBALANCE: _ClassVar[GroupState]
    GROUP_STATE_COMPLETING_REBALANCE: _ClassVar[GroupState]
    GROUP_STATE_ASSIGNING: _ClassVar[GroupState]
    GROUP_STATE_RECONCILING: _ClassVar[GroupState]
    GROUP_STATE_NOT_READY: _ClassVar[GroupState]
    GROUP_STATE_DEAD: _ClassVar[GroupState]

class LagTrend(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LAG_TREND_UNSPECIFIED: _ClassVar[LagTrend]
    LAG_TREND_CATCHING_UP: _ClassVar[LagTrend]
    LAG_TREND_STEADY: _ClassVar[LagTrend]
    LAG_TREND_FALLING_BEHIND: _ClassVar[LagTrend]
    LAG_TREND_STALLED: _ClassVar[LagTrend]

class LagHealth(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LAG_HEALTH_UNSPECIFIED: _ClassVar[LagHealth]
    LAG_HEALTH_HEALTHY: _ClassVar[LagHealth]
    LAG_HEALTH_MEASURING: _ClassVar[LagHealth]
    LAG_HEALTH_CATCHING_UP: _ClassVar[LagHealth]
    LAG_HEALTH_BEHIND: _ClassVar[LagHealth]
    LAG_HEALTH_NO_COMMIT: _ClassVar[LagHealth]
    LAG_HEALTH_AHEAD_OF_END: _ClassVar[LagHealth]
    LAG_HEALTH_STOPPED: _ClassVar[LagHealth]
    LAG_HEALTH_FALLING_BEHIND: _ClassVar[LagHealth]
    LAG_HEALTH_STALE_TOPIC: _ClassVar[LagHealth]
    LAG_HEALTH_FAILED: _ClassVar[LagHealth]
    LAG_HEALTH_STUCK: _ClassVar[LagHealth]
    LAG_HEALTH_DATA_AT_RISK: _ClassVar[LagHealth]
    LAG_HEALTH_LOST_RECORDS: _ClassVar[LagHealth]

class LagStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    LAG_STATUS_UNSPECIFIED: _ClassVar[LagStatus]
    LAG_STATUS_CAUGHT_UP: _ClassVar[LagStatus]
    LAG_STATUS_BEHIND: _ClassVar[LagStatus]
    LAG_STATUS_BELOW_START: _ClassVar[LagStatus]
    LAG_STATUS_AHEAD_OF_END: _ClassVar[LagStatus]
    LAG_STATUS_NO_OFFSET: _ClassVar[LagStatus]
    LAG_STATUS_STALE_TOPIC: _ClassVar[LagStatus]
    LAG_STATUS_UNKNOWN_TOPIC: _ClassVar[LagStatus]
    LAG_STATUS_UNKNOWN_PARTITION: _ClassVar[LagStatus]
    LAG_STATUS_FAILED: _ClassVar[LagStatus]

class PlanOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    PLAN_OUTCOME_UNSPECIFIED: _ClassVar[PlanOutcome]
    PLAN_OUTCOME_MOVE: _ClassVar[PlanOutcome]
    PLAN_OUTCOME_UNCHANGED: _ClassVar[PlanOutcome]
    PLAN_OUTCOME_FALLBACK: _ClassVar[PlanOutcome]
    PLAN_OUTCOME_SKIP: _ClassVar[PlanOutcome]
    PLAN_OUTCOME_FAILED: _ClassVar[PlanOutcome]

class FallbackChoice(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    FALLBACK_CHOICE_UNSPECIFIED: _ClassVar[FallbackChoice]
    FALLBACK_CHOICE_ACCEPT: _ClassVar[FallbackChoice]
    FALLBACK_CHOICE_LEAVE_OUT: _ClassVar[FallbackChoice]
COMMIT_OUTCOME_UNSPECIFIED: CommitOutcome
COMMIT_OUTCOME_COMMITTED: CommitOutcome
COMMIT_OUTCOME_UNCHANGED: CommitOutcome
COMMIT_OUTCOME_NOT_APPLIED: CommitOutcome
COMMIT_OUTCOME_FAILED: CommitOutcome
OFFSET_STATUS_UNSPECIFIED: OffsetStatus
OFFSET_STATUS_NO_OFFSET: OffsetStatus
OFFSET_STATUS_CURRENT: OffsetStatus
OFFSET_STATUS_STALE_TOPIC: OffsetStatus
OFFSET_STATUS_UNKNOWN_TOPIC: OffsetStatus
OFFSET_STATUS_UNKNOWN_PARTITION: OffsetStatus
OFFSET_STATUS_FAILED: OffsetStatus
OFFSET_STATUS_TRUNCATED: OffsetStatus
CHANGE_CAUSE_UNSPECIFIED: ChangeCause
CHANGE_CAUSE_COMMIT: ChangeCause
CHANGE_CAUSE_RESET: ChangeCause
GROUP_KIND_UNSPECIFIED: GroupKind
GROUP_KIND_SIMPLE: GroupKind
GROUP_KIND_CLASSIC: GroupKind
GROUP_KIND_CONSUMER: GroupKind
GROUP_KIND_STREAMS: GroupKind
GROUP_KIND_SHARE: GroupKind
GROUP_STATE_UNSPECIFIED: GroupState
GROUP_STATE_EMPTY: GroupState
GROUP_STATE_STABLE: GroupState
GROUP_STATE_PREPARING_REBALANCE: GroupState
GROUP_STATE_COMPLETING_REBALANCE: GroupState
GROUP_STATE_ASSIGNING: GroupState
GROUP_STATE_RECONCILING: GroupState
GROUP_STATE_NOT_READY: GroupState
GROUP_STATE_DEAD: GroupState
LAG_TREND_UNSPECIFIED: LagTrend
LAG_TREND_CATCHING_UP: LagTrend
LAG_TREND_STEADY: LagTrend
LAG_TREND_FALLING_BEHIND: LagTrend
LAG_TREND_STALLED: LagTrend
LAG_HEALTH_UNSPECIFIED: LagHealth
LAG_HEALTH_HEALTHY: LagHealth
LAG_HEALTH_MEASURING: LagHealth
LAG_HEALTH_CATCHING_UP: LagHealth
LAG_HEALTH_BEHIND: LagHealth
LAG_HEALTH_NO_COMMIT: LagHealth
LAG_HEALTH_AHEAD_OF_END: LagHealth
LAG_HEALTH_STOPPED: LagHealth
LAG_HEALTH_FALLING_BEHIND: LagHealth
LAG_HEALTH_STALE_TOPIC: LagHealth
LAG_HEALTH_FAILED: LagHealth
LAG_HEALTH_STUCK: LagHealth
LAG_HEALTH_DATA_AT_RISK: LagHealth
LAG_HEALTH_LOST_RECORDS: LagHealth
LAG_STATUS_UNSPECIFIED: LagStatus
LAG_STATUS_CAUGHT_UP: LagStatus
LAG_STATUS_BEHIND: LagStatus
LAG_STATUS_BELOW_START: LagStatus
LAG_STATUS_AHEAD_OF_END: LagStatus
LAG_STATUS_NO_OFFSET: LagStatus
LAG_STATUS_STALE_TOPIC: LagStatus
LAG_STATUS_UNKNOWN_TOPIC: LagStatus
LAG_STATUS_UNKNOWN_PARTITION: LagStatus
LAG_STATUS_FAILED: LagStatus
PLAN_OUTCOME_UNSPECIFIED: PlanOutcome
PLAN_OUTCOME_MOVE: PlanOutcome
PLAN_OUTCOME_UNCHANGED: PlanOutcome
PLAN_OUTCOME_FALLBACK: PlanOutcome
PLAN_OUTCOME_SKIP: PlanOutcome
PLAN_OUTCOME_FAILED: PlanOutcome
FALLBACK_CHOICE_UNSPECIFIED: FallbackChoice
FALLBACK_CHOICE_ACCEPT: FallbackChoice
FALLBACK_CHOICE_LEAVE_OUT: FallbackChoice

class TopicPartitions(_message.Message):
    __slots__ = ("topic", "partitions")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partitions: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ...) -> None: ...

class CommitOffsetRequest(_message.Message):
    __slots__ = ("source", "group", "entries", "request_id", "atomic", "dry_run", "writer")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ATOMIC_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    WRITER_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    entries: _containers.RepeatedCompositeFieldContainer[CommitEntry]
    request_id: str
    atomic: bool
    dry_run: bool
    writer: str
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., entries: _Optional[_Iterable[_Union[CommitEntry, _Mapping]]] = ..., request_id: _Optional[str] = ..., atomic: bool = ..., dry_run: bool = ..., writer: _Optional[str] = ...) -> None: ...

class CommitEntry(_message.Message):
    __slots__ = ("group", "topic", "partition", "next_offset", "leader_epoch", "metadata", "expected_offset", "expect_no_offset", "writer_epoch", "topic_id", "allow_rewind", "allow_out_of_range")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_OFFSET_FIELD_NUMBER: _ClassVar[int]
    EXPECT_NO_OFFSET_FIELD_NUMBER: _ClassVar[int]
    WRITER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    ALLOW_REWIND_FIELD_NUMBER: _ClassVar[int]
    ALLOW_OUT_OF_RANGE_FIELD_NUMBER: _ClassVar[int]
    group: str
    topic: str
    partition: int
    next_offset: int
    leader_epoch: int
    metadata: str
    expected_offset: int
    expect_no_offset: bool
    writer_epoch: int
    topic_id: str
    allow_rewind: bool
    allow_out_of_range: bool
    def __init__(self, group: _Optional[str] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., next_offset: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., metadata: _Optional[str] = ..., expected_offset: _Optional[int] = ..., expect_no_offset: bool = ..., writer_epoch: _Optional[int] = ..., topic_id: _Optional[str] = ..., allow_rewind: bool = ..., allow_out_of_range: bool = ...) -> None: ...

class CommitOffsetResponse(_message.Message):
    __slots__ = ("source", "results", "server_time_ms", "replayed", "warnings")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    REPLAYED_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    source: str
    results: _containers.RepeatedCompositeFieldContainer[CommitResult]
    server_time_ms: int
    replayed: bool
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, source: _Optional[str] = ..., results: _Optional[_Iterable[_Union[CommitResult, _Mapping]]] = ..., server_time_ms: _Optional[int] = ..., replayed: bool = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class CommitResult(_message.Message):
    __slots__ = ("group", "topic", "partition", "outcome", "offset_before", "offset_now", "error")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    OFFSET_BEFORE_FIELD_NUMBER: _ClassVar[int]
    OFFSET_NOW_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    group: str
    topic: str
    partition: int
    outcome: CommitOutcome
    offset_before: int
    offset_now: int
    error: _common_pb2.PartitionError
    def __init__(self, group: _Optional[str] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., outcome: _Optional[_Union[CommitOutcome, str]] = ..., offset_before: _Optional[int] = ..., offset_now: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class GroupQuery(_message.Message):
    __slots__ = ("group", "topics")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    group: str
    topics: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    def __init__(self, group: _Optional[str] = ..., topics: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ...) -> None: ...

class FetchOffsetRequest(_message.Message):
    __slots__ = ("source", "queries", "history")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    source: str
    queries: _containers.RepeatedCompositeFieldContainer[GroupQuery]
    history: int
    def __init__(self, source: _Optional[str] = ..., queries: _Optional[_Iterable[_Union[GroupQuery, _Mapping]]] = ..., history: _Optional[int] = ...) -> None: ...

class FetchOffsetResponse(_message.Message):
    __slots__ = ("source", "results", "server_time_ms")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    source: str
    results: _containers.RepeatedCompositeFieldContainer[GroupOffsetsResult]
    server_time_ms: int
    def __init__(self, source: _Optional[str] = ..., results: _Optional[_Iterable[_Union[GroupOffsetsResult, _Mapping]]] = ..., server_time_ms: _Optional[int] = ...) -> None: ...

class GroupOffsetsResult(_message.Message):
    __slots__ = ("group", "exists", "offsets", "error")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    EXISTS_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    group: str
    exists: bool
    offsets: _containers.RepeatedCompositeFieldContainer[OffsetResult]
    error: _common_pb2.PartitionError
    def __init__(self, group: _Optional[str] = ..., exists: bool = ..., offsets: _Optional[_Iterable[_Union[OffsetResult, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class OffsetResult(_message.Message):
    __slots__ = ("topic", "partition", "status", "committed", "history", "error", "safe_next_offset")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    COMMITTED_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    SAFE_NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    status: OffsetStatus
    committed: CommittedOffset
    history: _containers.RepeatedCompositeFieldContainer[OffsetChange]
    error: _common_pb2.PartitionError
    safe_next_offset: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., status: _Optional[_Union[OffsetStatus, str]] = ..., committed: _Optional[_Union[CommittedOffset, _Mapping]] = ..., history: _Optional[_Iterable[_Union[OffsetChange, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., safe_next_offset: _Optional[int] = ...) -> None: ...

class CommittedOffset(_message.Message):
    __slots__ = ("next_offset", "leader_epoch", "metadata", "commit_time_ms", "expires_at_ms", "topic_id", "writer_epoch")
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    COMMIT_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    WRITER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    next_offset: int
    leader_epoch: int
    metadata: str
    commit_time_ms: int
    expires_at_ms: int
    topic_id: str
    writer_epoch: int
    def __init__(self, next_offset: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., metadata: _Optional[str] = ..., commit_time_ms: _Optional[int] = ..., expires_at_ms: _Optional[int] = ..., topic_id: _Optional[str] = ..., writer_epoch: _Optional[int] = ...) -> None: ...

class OffsetChange(_message.Message):
    __slots__ = ("changed_at_ms", "writer", "offset_before", "offset_after", "request_id", "cause")
    CHANGED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    WRITER_FIELD_NUMBER: _ClassVar[int]
    OFFSET_BEFORE_FIELD_NUMBER: _ClassVar[int]
    OFFSET_AFTER_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    changed_at_ms: int
    writer: str
    offset_before: int
    offset_after: int
    request_id: str
    cause: ChangeCause
    def __init__(self, changed_at_ms: _Optional[int] = ..., writer: _Optional[str] = ..., offset_before: _Optional[int] = ..., offset_after: _Optional[int] = ..., request_id: _Optional[str] = ..., cause: _Optional[_Union[ChangeCause, str]] = ...) -> None: ...

class ListGroupsRequest(_message.Message):
    __slots__ = ("source", "prefix", "page_size", "page_token", "include_members")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_MEMBERS_FIELD_NUMBER: _ClassVar[int]
    source: str
    prefix: str
    page_size: int
    page_token: str
    include_members: bool
    def __init__(self, source: _Optional[str] = ..., prefix: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., include_members: bool = ...) -> None: ...

class ListGroupsResponse(_message.Message):
    __slots__ = ("source", "groups", "next_page_token", "warnings")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    source: str
    groups: _containers.RepeatedCompositeFieldContainer[GroupSummary]
    next_page_token: str
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, source: _Optional[str] = ..., groups: _Optional[_Iterable[_Union[GroupSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class GroupMember(_message.Message):
    __slots__ = ("member_id", "client_id", "host", "assignment")
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    member_id: str
    client_id: str
    host: str
    assignment: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    def __init__(self, member_id: _Optional[str] = ..., client_id: _Optional[str] = ..., host: _Optional[str] = ..., assignment: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ...) -> None: ...

class GroupSummary(_message.Message):
    __slots__ = ("group", "kind", "offset_count", "topics", "last_commit_time_ms", "first_expires_at_ms", "state", "members", "unsubscribed_topics", "members_error")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    LAST_COMMIT_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    FIRST_EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    UNSUBSCRIBED_TOPICS_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_ERROR_FIELD_NUMBER: _ClassVar[int]
    group: str
    kind: GroupKind
    offset_count: int
    topics: _containers.RepeatedScalarFieldContainer[str]
    last_commit_time_ms: int
    first_expires_at_ms: int
    state: GroupState
    members: _containers.RepeatedCompositeFieldContainer[GroupMember]
    unsubscribed_topics: _containers.RepeatedScalarFieldContainer[str]
    members_error: _common_pb2.PartitionError
    def __init__(self, group: _Optional[str] = ..., kind: _Optional[_Union[GroupKind, str]] = ..., offset_count: _Optional[int] = ..., topics: _Optional[_Iterable[str]] = ..., last_commit_time_ms: _Optional[int] = ..., first_expires_at_ms: _Optional[int] = ..., state: _Optional[_Union[GroupState, str]] = ..., members: _Optional[_Iterable[_Union[GroupMember, _Mapping]]] = ..., unsubscribed_topics: _Optional[_Iterable[str]] = ..., members_error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class DeleteOffsetRequest(_message.Message):
    __slots__ = ("source", "group", "topics")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    topics: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., topics: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ...) -> None: ...

class DeleteOffsetResponse(_message.Message):
    __slots__ = ("results",)
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[DeleteOffsetResult]
    def __init__(self, results: _Optional[_Iterable[_Union[DeleteOffsetResult, _Mapping]]] = ...) -> None: ...

class DeleteOffsetResult(_message.Message):
    __slots__ = ("topic", "partition", "offset_before")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OFFSET_BEFORE_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    offset_before: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset_before: _Optional[int] = ...) -> None: ...

class DeleteGroupRequest(_message.Message):
    __slots__ = ("source", "group")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ...) -> None: ...

class DeleteGroupResponse(_message.Message):
    __slots__ = ("deleted_offset_count",)
    DELETED_OFFSET_COUNT_FIELD_NUMBER: _ClassVar[int]
    deleted_offset_count: int
    def __init__(self, deleted_offset_count: _Optional[int] = ...) -> None: ...

class GetGroupLagRequest(_message.Message):
    __slots__ = ("source", "queries", "isolation_level", "scan", "include_members", "include_history", "accept_staleness_ms")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    QUERIES_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    SCAN_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_MEMBERS_FIELD_NUMBER: _ClassVar[int]
    INCLUDE_HISTORY_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    source: str
    queries: _containers.RepeatedCompositeFieldContainer[GroupQuery]
    isolation_level: _common_pb2.IsolationLevel
    scan: _common_pb2.ScanOptions
    include_members: bool
    include_history: bool
    accept_staleness_ms: int
    def __init__(self, source: _Optional[str] = ..., queries: _Optional[_Iterable[_Union[GroupQuery, _Mapping]]] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., scan: _Optional[_Union[_common_pb2.ScanOptions, _Mapping]] = ..., include_members: bool = ..., include_history: bool = ..., accept_staleness_ms: _Optional[int] = ...) -> None: ...

class GetGroupLagResponse(_message.Message):
    __slots__ = ("source", "results", "server_time_ms", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    results: _containers.RepeatedCompositeFieldContainer[GroupLag]
    server_time_ms: int
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., results: _Optional[_Iterable[_Union[GroupLag, _Mapping]]] = ..., server_time_ms: _Optional[int] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class GroupLag(_message.Message):
    __slots__ = ("group", "exists", "sum", "partitions", "error", "kind", "state", "member_count", "members_error", "history", "allowed_delay_ms")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    EXISTS_FIELD_NUMBER: _ClassVar[int]
    SUM_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    MEMBER_COUNT_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_ERROR_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    ALLOWED_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    group: str
    exists: bool
    sum: LagSum
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionLag]
    error: _common_pb2.PartitionError
    kind: GroupKind
    state: GroupState
    member_count: int
    members_error: _common_pb2.PartitionError
    history: _containers.RepeatedCompositeFieldContainer[TopicLagHistory]
    allowed_delay_ms: int
    def __init__(self, group: _Optional[str] = ..., exists: bool = ..., sum: _Optional[_Union[LagSum, _Mapping]] = ..., partitions: _Optional[_Iterable[_Union[PartitionLag, _Mapping]]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., kind: _Optional[_Union[GroupKind, str]] = ..., state: _Optional[_Union[GroupState, str]] = ..., member_count: _Optional[int] = ..., members_error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., history: _Optional[_Iterable[_Union[TopicLagHistory, _Mapping]]] = ..., allowed_delay_ms: _Optional[int] = ...) -> None: ...

class TopicLagHistory(_message.Message):
    __slots__ = ("topic", "samples")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    SAMPLES_FIELD_NUMBER: _ClassVar[int]
    topic: str
    samples: _containers.RepeatedCompositeFieldContainer[LagSample]
    def __init__(self, topic: _Optional[str] = ..., samples: _Optional[_Iterable[_Union[LagSample, _Mapping]]] = ...) -> None: ...

class LagSample(_message.Message):
    __slots__ = ("time_ms", "offset_lag", "max_staleness_ms")
    TIME_MS_FIELD_NUMBER: _ClassVar[int]
    OFFSET_LAG_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    time_ms: int
    offset_lag: int
    max_staleness_ms: int
    def __init__(self, time_ms: _Optional[int] = ..., offset_lag: _Optional[int] = ..., max_staleness_ms: _Optional[int] = ...) -> None: ...

class LagSum(_message.Message):
    __slots__ = ("partition_count", "offset_lag", "record_lag", "max_staleness_ms", "max_span_ms", "partitions_without_offset", "partitions_stale", "partitions_below_start", "partitions_ahead_of_end", "partitions_failed", "partitions_uncounted", "partitions_uncommitted", "uncommitted_backlog_offsets", "trend", "catch_up_ms", "retention_margin_ms", "partitions_unreadable", "health")
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    OFFSET_LAG_FIELD_NUMBER: _ClassVar[int]
    RECORD_LAG_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_SPAN_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_WITHOUT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_STALE_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_BELOW_START_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_AHEAD_OF_END_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FAILED_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_UNCOUNTED_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_UNCOMMITTED_FIELD_NUMBER: _ClassVar[int]
    UNCOMMITTED_BACKLOG_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    TREND_FIELD_NUMBER: _ClassVar[int]
    CATCH_UP_MS_FIELD_NUMBER: _ClassVar[int]
    RETENTION_MARGIN_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_UNREADABLE_FIELD_NUMBER: _ClassVar[int]
    HEALTH_FIELD_NUMBER: _ClassVar[int]
    partition_count: int
    offset_lag: int
    record_lag: int
    max_staleness_ms: int
    max_span_ms: int
    partitions_without_offset: int
    partitions_stale: int
    partitions_below_start: int
    partitions_ahead_of_end: int
    partitions_failed: int
    partitions_uncounted: int
    partitions_uncommitted: int
    uncommitted_backlog_offsets: int
    trend: LagTrend
    catch_up_ms: int
    retention_margin_ms: int
    partitions_unreadable: int
    health: LagHealth
    def __init__(self, partition_count: _Optional[int] = ..., offset_lag: _Optional[int] = ..., record_lag: _Optional[int] = ..., max_staleness_ms: _Optional[int] = ..., max_span_ms: _Optional[int] = ..., partitions_without_offset: _Optional[int] = ..., partitions_stale: _Optional[int] = ..., partitions_below_start: _Optional[int] = ..., partitions_ahead_of_end: _Optional[int] = ..., partitions_failed: _Optional[int] = ..., partitions_uncounted: _Optional[int] = ..., partitions_uncommitted: _Optional[int] = ..., uncommitted_backlog_offsets: _Optional[int] = ..., trend: _Optional[_Union[LagTrend, str]] = ..., catch_up_ms: _Optional[int] = ..., retention_margin_ms: _Optional[int] = ..., partitions_unreadable: _Optional[int] = ..., health: _Optional[_Union[LagHealth, str]] = ...) -> None: ...

class PartitionLag(_message.Message):
    __slots__ = ("topic", "partition", "status", "committed_offset", "bounds", "offset_lag", "record_lag", "next_unread", "staleness_ms", "span_ms", "future_timestamp", "lost_offsets", "ahead_by", "error", "compaction_check_age_ms", "member_id", "client_id", "host", "backlog_offsets", "trend", "trend_window_ms", "catch_up_ms", "retention_margin_ms", "records_error", "health", "replica_staleness_ms", "unsubscribed")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    COMMITTED_OFFSET_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    OFFSET_LAG_FIELD_NUMBER: _ClassVar[int]
    RECORD_LAG_FIELD_NUMBER: _ClassVar[int]
    NEXT_UNREAD_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    SPAN_MS_FIELD_NUMBER: _ClassVar[int]
    FUTURE_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    LOST_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    AHEAD_BY_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    COMPACTION_CHECK_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    BACKLOG_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    TREND_FIELD_NUMBER: _ClassVar[int]
    TREND_WINDOW_MS_FIELD_NUMBER: _ClassVar[int]
    CATCH_UP_MS_FIELD_NUMBER: _ClassVar[int]
    RETENTION_MARGIN_MS_FIELD_NUMBER: _ClassVar[int]
    RECORDS_ERROR_FIELD_NUMBER: _ClassVar[int]
    HEALTH_FIELD_NUMBER: _ClassVar[int]
    REPLICA_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    UNSUBSCRIBED_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    status: LagStatus
    committed_offset: int
    bounds: _common_pb2.LogBounds
    offset_lag: int
    record_lag: int
    next_unread: _common_pb2.RecordInfo
    staleness_ms: int
    span_ms: int
    future_timestamp: bool
    lost_offsets: int
    ahead_by: int
    error: _common_pb2.PartitionError
    compaction_check_age_ms: int
    member_id: str
    client_id: str
    host: str
    backlog_offsets: int
    trend: LagTrend
    trend_window_ms: int
    catch_up_ms: int
    retention_margin_ms: int
    records_error: _common_pb2.PartitionError
    health: LagHealth
    replica_staleness_ms: int
    unsubscribed: bool
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., status: _Optional[_Union[LagStatus, str]] = ..., committed_offset: _Optional[int] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., offset_lag: _Optional[int] = ..., record_lag: _Optional[int] = ..., next_unread: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., staleness_ms: _Optional[int] = ..., span_ms: _Optional[int] = ..., future_timestamp: bool = ..., lost_offsets: _Optional[int] = ..., ahead_by: _Optional[int] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., compaction_check_age_ms: _Optional[int] = ..., member_id: _Optional[str] = ..., client_id: _Optional[str] = ..., host: _Optional[str] = ..., backlog_offsets: _Optional[int] = ..., trend: _Optional[_Union[LagTrend, str]] = ..., trend_window_ms: _Optional[int] = ..., catch_up_ms: _Optional[int] = ..., retention_margin_ms: _Optional[int] = ..., records_error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ..., health: _Optional[_Union[LagHealth, str]] = ..., replica_staleness_ms: _Optional[int] = ..., unsubscribed: bool = ...) -> None: ...

class ResetTarget(_message.Message):
    __slots__ = ("at_or_after", "earliest", "latest", "max_timestamp", "offset", "shift_by", "current", "group", "offsets", "source_group")
    AT_OR_AFTER_FIELD_NUMBER: _ClassVar[int]
    EARLIEST_FIELD_NUMBER: _ClassVar[int]
    LATEST_FIELD_NUMBER: _ClassVar[int]
    MAX_TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    SHIFT_BY_FIELD_NUMBER: _ClassVar[int]
    CURRENT_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    SOURCE_GROUP_FIELD_NUMBER: _ClassVar[int]
    at_or_after: _common_pb2.TimePoint
    earliest: ResetToEarliest
    latest: ResetToLatest
    max_timestamp: ResetToMaxTimestamp
    offset: int
    shift_by: int
    current: ResetToCurrent
    group: str
    offsets: ResetToOffsets
    source_group: ResetToSourceGroup
    def __init__(self, at_or_after: _Optional[_Union[_common_pb2.TimePoint, _Mapping]] = ..., earliest: _Optional[_Union[ResetToEarliest, _Mapping]] = ..., latest: _Optional[_Union[ResetToLatest, _Mapping]] = ..., max_timestamp: _Optional[_Union[ResetToMaxTimestamp, _Mapping]] = ..., offset: _Optional[int] = ..., shift_by: _Optional[int] = ..., current: _Optional[_Union[ResetToCurrent, _Mapping]] = ..., group: _Optional[str] = ..., offsets: _Optional[_Union[ResetToOffsets, _Mapping]] = ..., source_group: _Optional[_Union[ResetToSourceGroup, _Mapping]] = ...) -> None: ...

class ResetToEarliest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResetToLatest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResetToMaxTimestamp(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResetToCurrent(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResetToSourceGroup(_message.Message):
    __slots__ = ("source", "group", "topic_prefix", "topic_names")
    class TopicNamesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPIC_PREFIX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_NAMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    topic_prefix: str
    topic_names: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., topic_prefix: _Optional[str] = ..., topic_names: _Optional[_Mapping[str, str]] = ...) -> None: ...

class ResetToOffsets(_message.Message):
    __slots__ = ("offsets",)
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    offsets: _containers.RepeatedCompositeFieldContainer[PartitionOffset]
    def __init__(self, offsets: _Optional[_Iterable[_Union[PartitionOffset, _Mapping]]] = ...) -> None: ...

class PartitionOffset(_message.Message):
    __slots__ = ("topic", "partition", "offset")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    offset: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ...) -> None: ...

class PlanResetRequest(_message.Message):
    __slots__ = ("source", "group", "topics", "target", "isolation_level", "allow_unusual_time", "scan", "no_index")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    ALLOW_UNUSUAL_TIME_FIELD_NUMBER: _ClassVar[int]
    SCAN_FIELD_NUMBER: _ClassVar[int]
    NO_INDEX_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    topics: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    target: ResetTarget
    isolation_level: _common_pb2.IsolationLevel
    allow_unusual_time: bool
    scan: _common_pb2.ScanOptions
    no_index: bool
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., topics: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., target: _Optional[_Union[ResetTarget, _Mapping]] = ..., isolation_level: _Optional[_Union[_common_pb2.IsolationLevel, str]] = ..., allow_unusual_time: bool = ..., scan: _Optional[_Union[_common_pb2.ScanOptions, _Mapping]] = ..., no_index: bool = ...) -> None: ...

class PlanResetResponse(_message.Message):
    __slots__ = ("source", "group", "plan_id", "expires_at_ms", "target_timestamp_ms", "partitions", "ready", "server_time_ms", "members", "creates_group", "may_expire_early", "warnings", "event_times")
    class EventTimesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    TARGET_TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    READY_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_MS_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    CREATES_GROUP_FIELD_NUMBER: _ClassVar[int]
    MAY_EXPIRE_EARLY_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    EVENT_TIMES_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    plan_id: str
    expires_at_ms: int
    target_timestamp_ms: int
    partitions: _containers.RepeatedCompositeFieldContainer[PlannedReset]
    ready: bool
    server_time_ms: int
    members: _containers.RepeatedCompositeFieldContainer[GroupMember]
    creates_group: bool
    may_expire_early: bool
    warnings: _containers.RepeatedScalarFieldContainer[str]
    event_times: _containers.ScalarMap[str, str]
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., plan_id: _Optional[str] = ..., expires_at_ms: _Optional[int] = ..., target_timestamp_ms: _Optional[int] = ..., partitions: _Optional[_Iterable[_Union[PlannedReset, _Mapping]]] = ..., ready: bool = ..., server_time_ms: _Optional[int] = ..., members: _Optional[_Iterable[_Union[GroupMember, _Mapping]]] = ..., creates_group: bool = ..., may_expire_early: bool = ..., warnings: _Optional[_Iterable[str]] = ..., event_times: _Optional[_Mapping[str, str]] = ...) -> None: ...

class PlannedReset(_message.Message):
    __slots__ = ("topic", "partition", "outcome", "offset_before", "planned_offset", "records_skipped", "records_replayed", "time_distance_ms", "record", "bounds", "reason", "warnings", "error")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    OFFSET_BEFORE_FIELD_NUMBER: _ClassVar[int]
    PLANNED_OFFSET_FIELD_NUMBER: _ClassVar[int]
    RECORDS_SKIPPED_FIELD_NUMBER: _ClassVar[int]
    RECORDS_REPLAYED_FIELD_NUMBER: _ClassVar[int]
    TIME_DISTANCE_MS_FIELD_NUMBER: _ClassVar[int]
    RECORD_FIELD_NUMBER: _ClassVar[int]
    BOUNDS_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    outcome: PlanOutcome
    offset_before: int
    planned_offset: int
    records_skipped: int
    records_replayed: int
    time_distance_ms: int
    record: _common_pb2.RecordInfo
    bounds: _common_pb2.LogBounds
    reason: str
    warnings: _containers.RepeatedScalarFieldContainer[str]
    error: _common_pb2.PartitionError
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., outcome: _Optional[_Union[PlanOutcome, str]] = ..., offset_before: _Optional[int] = ..., planned_offset: _Optional[int] = ..., records_skipped: _Optional[int] = ..., records_replayed: _Optional[int] = ..., time_distance_ms: _Optional[int] = ..., record: _Optional[_Union[_common_pb2.RecordInfo, _Mapping]] = ..., bounds: _Optional[_Union[_common_pb2.LogBounds, _Mapping]] = ..., reason: _Optional[str] = ..., warnings: _Optional[_Iterable[str]] = ..., error: _Optional[_Union[_common_pb2.PartitionError, _Mapping]] = ...) -> None: ...

class ApplyResetRequest(_message.Message):
    __slots__ = ("source", "plan_id", "fallbacks", "accepted_fallbacks", "writer")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    PLAN_ID_FIELD_NUMBER: _ClassVar[int]
    FALLBACKS_FIELD_NUMBER: _ClassVar[int]
    ACCEPTED_FALLBACKS_FIELD_NUMBER: _ClassVar[int]
    WRITER_FIELD_NUMBER: _ClassVar[int]
    source: str
    plan_id: str
    fallbacks: FallbackChoice
    accepted_fallbacks: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    writer: str
    def __init__(self, source: _Optional[str] = ..., plan_id: _Optional[str] = ..., fallbacks: _Optional[_Union[FallbackChoice, str]] = ..., accepted_fallbacks: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., writer: _Optional[str] = ...) -> None: ...

class ApplyResetResponse(_message.Message):
    __slots__ = ("source", "group", "partitions", "warnings")
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    source: str
    group: str
    partitions: _containers.RepeatedCompositeFieldContainer[AppliedReset]
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, source: _Optional[str] = ..., group: _Optional[str] = ..., partitions: _Optional[_Iterable[_Union[AppliedReset, _Mapping]]] = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class AppliedReset(_message.Message):
    __slots__ = ("topic", "partition", "offset_before", "offset_after")
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    OFFSET_BEFORE_FIELD_NUMBER: _ClassVar[int]
    OFFSET_AFTER_FIELD_NUMBER: _ClassVar[int]
    topic: str
    partition: int
    offset_before: int
    offset_after: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset_before: _Optional[int] = ..., offset_after: _Optional[int] = ...) -> None: ...
