"""Immutable results. Times are UTC datetimes, and a value that the server does not know is None."""

from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

from google.protobuf.message import Message

from whence.v1 import common_pb2 as common
from whence.v1 import group_offsets_service_pb2 as groups
from whence.v1 import resolver_service_pb2 as resolver

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_MILLISECOND = timedelta(milliseconds=1)
_LATEST = datetime.max.replace(tzinfo=timezone.utc)


class TopicPartition(NamedTuple):
    topic: str
    partition: int

    def __str__(self) -> str:
        return f"{self.topic}-{self.partition}"


@dataclass(frozen=True)
class Marks:
    """The ways in which a result may differ from a scan of all records ever written."""

    deleted_records: bool
    """Deleted records could have changed the result."""
    untimed_records: int
    """The partition's records that match no time, because they have no timestamp or usable event time."""
    bounded: bool
    """The scan stopped early, so late records may lie outside the offsets."""
    staleness: timedelta | None
    """The time since the server's replica was last known to be complete."""
    compaction_check_age: timedelta | None
    """For a compacted topic, how long ago the server last checked for removed records."""
    open_transaction: bool = False
    """An open transaction may hold back records of a read-committed window."""
    future_timestamp: bool = False
    """The record at a start offset is dated in the future, so older records may follow it."""

    @classmethod
    def _of(cls, answer: resolver.TimestampAnswer | resolver.WindowAnswer) -> "Marks":
        ages = _duration(answer, "staleness_ms"), _duration(answer, "compaction_check_age_ms")
        flags = getattr(answer, "open_transaction", False), getattr(answer, "future_timestamp", False)
        return cls(answer.start_cut, answer.untimed_count, answer.HasField("bounded"), *ages, *flags)


@dataclass(frozen=True)
class StartOffset:
    """The first offset at or after a time. Without such a record, it is the end offset and `time` is None."""

    offset: int
    time: datetime | None
    marks: Marks


@dataclass(frozen=True)
class WindowRange:
    """The offsets [start_offset, end_offset) that hold a partition's records of a window. Equal if it has none."""

    start_offset: int
    end_offset: int
    count: int | None
    """The records in the window. The range can hold others too, if timestamps are out of order."""
    marks: Marks
    _unsearched: common.OffsetRange | None

    @classmethod
    def _of(cls, answer: resolver.WindowAnswer) -> "WindowRange":
        count = None if answer.HasField("bounded") else answer.record_count - answer.outside_count
        unsearched = answer.bounded.unsearched if answer.bounded.HasField("unsearched") else None
        return cls(answer.range.start_offset, answer.range.end_offset, count, Marks._of(answer), unsearched)


@dataclass(frozen=True)
class Window:
    """The records with a time in [start, end)."""

    start: datetime
    end: datetime
    partitions: dict[TopicPartition, WindowRange]
    _topic_ids: dict[str, str]
    _source: str
    _isolation: common.IsolationLevel
    _max_lateness: timedelta | None = None

    @property
    def count(self) -> int | None:
        counts = [each.count for each in self.partitions.values() if each.count is not None]
        return sum(counts) if len(counts) == len(self.partitions) else None

    @property
    def deleted_records(self) -> bool:
        """Whether deleted records could have been in the window."""
        return any(each.marks.deleted_records for each in self.partitions.values())

    @property
    def open_transaction(self) -> bool:
        """Whether an open transaction may hold back records of the window."""
        return any(each.marks.open_transaction for each in self.partitions.values())


@dataclass(frozen=True)
class PlannedOffset:
    before: int | None
    after: int | None
    fallback: bool
    """The partition has no record at or after the time, so `after` is only the nearest position."""
    reason: str
    warnings: list[str]


@dataclass(frozen=True)
class ResetPlan:
    """A reset that has not been applied. The group's running `members` must stop first."""

    id: str
    source: str
    group: str
    expires: datetime
    members: int
    partitions: dict[TopicPartition, PlannedOffset]
    warnings: list[str]

    @classmethod
    def _of(cls, plan: groups.PlanResetResponse) -> "ResetPlan":
        partitions = {
            TopicPartition(each.topic, each.partition): PlannedOffset(
                _number(each, "offset_before"),
                _number(each, "planned_offset"),
                each.outcome == groups.PLAN_OUTCOME_FALLBACK,
                each.reason,
                list(each.warnings),
            )
            for each in plan.partitions
        }
        expires = _from_ms(plan.expires_at_ms)
        return cls(plan.plan_id, plan.source, plan.group, expires, len(plan.members), partitions, list(plan.warnings))


@dataclass(frozen=True)
class Committed:
    """The offsets that a commit or reset stored. `warnings` name guarantees that the source cannot provide."""

    offsets: dict[TopicPartition, int]
    warnings: list[str]


@dataclass(frozen=True)
class PartitionLag:
    status: str
    """A LagStatus without its prefix, such as BEHIND, NO_OFFSET or BELOW_START."""
    committed_offset: int | None
    offset_lag: int | None
    record_lag: int | None
    time_lag: timedelta | None
    """The age of the next unread record."""
    trend: str | None
    records_error: str | None
    """Why `record_lag` and `time_lag` are unknown, if the server may not read the topic."""
    staleness: timedelta | None = None
    """With `accept_staleness`, the time since the server's replica was last in sync."""


@dataclass(frozen=True)
class GroupLag:
    """The totals over the partitions that have an offset."""

    offset_lag: int
    record_lag: int | None
    time_lag: timedelta | None
    trend: str | None
    """A LagTrend without its prefix, such as STEADY. None until the server has seen enough commits."""
    catch_up: timedelta | None
    partitions: dict[TopicPartition, PartitionLag]

    @classmethod
    def _of(cls, lag: groups.GroupLag) -> "GroupLag":
        partitions = {
            TopicPartition(each.topic, each.partition): PartitionLag(
                enum_name(groups.LagStatus, each.status),
                _number(each, "committed_offset"),
                _number(each, "offset_lag"),
                _number(each, "record_lag"),
                _duration(each, "staleness_ms"),
                enum_name(groups.LagTrend, each.trend) if each.trend else None,
                each.records_error.message or None,
                _duration(each, "replica_staleness_ms"),
            )
            for each in lag.partitions
        }
        return cls(
            lag.sum.offset_lag,
            None if lag.sum.partitions_uncounted else lag.sum.record_lag,
            _duration(lag.sum, "max_staleness_ms"),
            enum_name(groups.LagTrend, lag.sum.trend) if lag.sum.trend else None,
            _duration(lag.sum, "catch_up_ms"),
            partitions,
        )


def enum_name(enum: Any, value: int) -> str:
    """Returns a protobuf enum value's name without its prefix, or its number if it is newer than this library."""
    prefix = enum.Name(0).removesuffix("UNSPECIFIED")
    return str(enum.Name(value).removeprefix(prefix) if value in enum.values() else value)


def _number(message: Message, field: str) -> int | None:
    return int(getattr(message, field)) if message.HasField(field) else None


def _duration(message: Message, field: str) -> timedelta | None:
    ms = _number(message, field)
    return None if ms is None else min(ms, timedelta.max // _MILLISECOND) * _MILLISECOND


def _time(message: Message, field: str) -> datetime | None:
    ms = _number(message, field)
    return None if ms is None else _from_ms(ms)


def _from_ms(ms: int) -> datetime:
    """A producer that writes microseconds exceeds the year 9999, which is the limit of datetime."""
    return _EPOCH + min(ms, _to_ms(_LATEST)) * _MILLISECOND


def _to_ms(time: datetime) -> int:
    return (time - _EPOCH) // _MILLISECOND
