"""Lookups, records, commits, resets and lag."""

import copy
import functools
import threading
import uuid
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime, timedelta
from typing import Any, TypeVar, cast

import grpc

from whence import _partition_counts, retry
from whence.connection import Target
from whence.errors import CallFailed, CommitFailed, Failure
from whence.records import Records
from whence.results import (
    Committed,
    GroupLag,
    Marks,
    ResetPlan,
    StartOffset,
    TopicPartition,
    Window,
    WindowRange,
    _from_ms,
    _time,
    enum_name,
)
from whence.v1 import common_pb2 as common
from whence.v1 import errors_pb2
from whence.v1 import group_offsets_service_pb2 as groups
from whence.v1 import resolver_service_pb2 as resolver
from whence.v1.cluster_service_pb2 import ListNodesRequest
from whence.v1.cluster_service_pb2_grpc import ClusterServiceStub
from whence.v1.export_service_pb2 import ExportRecordsRequest
from whence.v1.export_service_pb2_grpc import ExportServiceStub
from whence.v1.group_offsets_service_pb2_grpc import GroupOffsetsServiceStub
from whence.v1.log_service_pb2 import DescribeTopicRequest
from whence.v1.log_service_pb2_grpc import LogServiceStub
from whence.v1.resolver_service_pb2_grpc import ResolverServiceStub

# Beyond this age, a result may lack partitions that were added since.
_MAX_PARTITION_LIST_AGE_MS = 5_000


_Using = TypeVar("_Using", bound=Callable[..., "Client"])


def _keeps_earlier_options(using: _Using) -> _Using:
    """Applies the signature's defaults only to options that no earlier call has named."""

    @functools.wraps(using)
    def merged(self: "Client", **named: object) -> "Client":
        options = self._options | named
        client = using(self, **options)
        client._options = options
        return client

    return cast(_Using, merged)


class LookupFailed(Exception):
    """A topic, partition or group has no usable result. `error` has the server's details and retry advice."""

    def __init__(self, where: str, error: common.PartitionError) -> None:
        super().__init__(f"{where}: {error.message or 'no record has a timestamp'}")
        self.error = error
        self.reason = enum_name(errors_pb2.ErrorReason, error.reason) if error.reason else "NO_TIMESTAMP"


class Client:
    """A thread-safe connection to Whence. Pass HOST:PORT, or a Target for TLS or an explicit token.

    Every method raises CallFailed if its call fails, and LookupFailed if a topic, partition or group does.
    """

    def __init__(self, target: str | Target) -> None:
        self._target = Target(target) if isinstance(target, str) else target
        self._connected = threading.Event()
        self._source, self._isolation, self._timeout = "", common.ISOLATION_LEVEL_READ_UNCOMMITTED, 30.0
        self._accept_staleness_ms: int | None = None
        self._options: dict[str, object] = {}
        self.channel = self._target.open()
        self.resolver = ResolverServiceStub(self.channel)
        self.logs = LogServiceStub(self.channel)
        self.groups = GroupOffsetsServiceStub(self.channel)
        self.export = ExportServiceStub(self.channel)

    @_keeps_earlier_options
    def using(
        self,
        *,
        source: str = "",
        read_committed: bool = False,
        timeout: float = 30,
        accept_staleness: timedelta | None = None,
    ) -> "Client":
        """Returns a client that shares this connection and keeps the unnamed options. `timeout` is seconds per call.

        With `accept_staleness`, `start_offsets`, `window` and `lag` skip the check for newer records in partitions
        whose replica was in sync that recently.
        """
        client = copy.copy(self)
        client._source, client._timeout = source, timeout
        client._accept_staleness_ms = (
            None if accept_staleness is None else accept_staleness // timedelta(milliseconds=1)
        )
        client._isolation = (
            common.ISOLATION_LEVEL_READ_COMMITTED if read_committed else common.ISOLATION_LEVEL_READ_UNCOMMITTED
        )
        return client

    def start_offsets(self, topics: str | Iterable[str], time: datetime) -> dict[TopicPartition, StartOffset]:
        """Returns where a consumer starts in each partition to read everything from the time on."""
        request = resolver.ResolveTimestampRequest(
            source=self._source, isolation_level=self._isolation, accept_staleness_ms=self._accept_staleness_ms
        )
        for topic in _names(topics):
            request.queries.add(topic=topic).position.at_or_after.CopyFrom(_point(time))
        results = self._call(self.resolver.ResolveTimestamp, request).results
        if any(each.partition_list_age_ms > _MAX_PARTITION_LIST_AGE_MS or _may_be_new(each) for each in results):
            request.max_staleness_ms = _MAX_PARTITION_LIST_AGE_MS
            results = self._call(self.resolver.ResolveTimestamp, request).results
        for result in results:
            if result.answers:
                _partition_counts.record(result.topic, len(result.answers))
        return {
            TopicPartition(result.topic, answer.partition): StartOffset(
                _start_offset(result.topic, answer), _time(answer.record, "timestamp_ms"), Marks._of(answer)
            )
            for result in results
            for answer in _checked(result.topic, result).answers
        }

    def window(
        self,
        topics: str | Iterable[str],
        start: datetime,
        end: datetime,
        *,
        allow_bounded: bool = False,
        max_lateness: timedelta | None = None,
        scan_bytes: int | None = None,
    ) -> Window:
        """Returns the offsets and counts of [start, end).

        A window that exceeds the scan budget, `scan_bytes`, fails, or is marked as bounded with `allow_bounded`.
        `max_lateness` implies that, and ends the search for late records that far past the end, also in `records`.
        """
        request = resolver.ResolveWindowRequest(
            source=self._source, isolation_level=self._isolation, accept_staleness_ms=self._accept_staleness_ms
        )
        request.scan.CopyFrom(common.ScanOptions(allow_bounded=allow_bounded, max_bytes=scan_bytes))
        if max_lateness is not None:
            request.max_lateness_ms = max_lateness // timedelta(milliseconds=1)
        request.max_staleness_ms = self._accept_staleness_ms or 0  # Includes partitions that were just added.
        topic_ids = {}
        for topic in _names(topics):
            # Read before the offsets, so that `records` detects a topic that is recreated at any later time.
            describe = DescribeTopicRequest(source=self._source, topic=topic, partitions=[0])
            topic_ids[topic] = self._call(self.logs.DescribeTopic, describe).topic.topic_id
            getattr(request.queries.add(topic=topic, to=_point(end)), "from").CopyFrom(_point(start))
        results = self._call(self.resolver.ResolveWindow, request).results
        partitions = {
            TopicPartition(result.topic, answer.partition): WindowRange._of(
                _checked(f"{result.topic}-{answer.partition}", answer)
            )
            for result in results
            for answer in _checked(result.topic, result).answers
        }
        start, end = _from_ms(results[0].from_ms), _from_ms(results[0].to_ms)
        return Window(start, end, partitions, topic_ids, self._source, self._isolation, max_lateness)

    def records(
        self,
        window: Window,
        *,
        key: bytes | None = None,
        contains: str | None = None,
        where: Mapping[str, str] | None = None,
        headers: Mapping[str, bytes | None] | None = None,
        decode: bool = False,
    ) -> Records:
        """Returns the window's records that pass all filters. `where` maps JSON Pointers to values.

        After a lost connection, the iterator retries for the client's timeout and continues where it stopped. A bounded
        window without `max_lateness` is read to the log end. It reads committed if the window or this client does.
        """
        request = ExportRecordsRequest(source=window._source, isolation_level=window._isolation, key=key, decode=decode)
        if self._isolation == common.ISOLATION_LEVEL_READ_COMMITTED:
            request.isolation_level = self._isolation
        if contains is not None:
            request.contains = contains.encode()
        for pointer, value in (where or {}).items():
            request.where.add(pointer=pointer, value=value)
        for name, content in (headers or {}).items():
            request.headers.add(key=name, value=content)
        resolve = functools.partial(self._call, self.resolver.ResolveTimestamp)
        return Records(self.export, self._target.server, request, window, self._timeout, resolve)

    def commit(
        self,
        group: str,
        offsets: Mapping[TopicPartition, int] | Mapping[TopicPartition, StartOffset],
        *,
        allow_rewind: bool = False,
        expected: Mapping[TopicPartition, int | None] | None = None,
    ) -> Committed:
        """Commits all of the next offsets to read, or raises CommitFailed. The group must not be running.

        A partition in `expected` must have that committed offset, or none for None.
        """
        request = groups.CommitOffsetRequest(source=self._source, group=group, atomic=True)
        request.request_id = str(uuid.uuid4())
        wanted = {
            TopicPartition(*key): each.offset if isinstance(each, StartOffset) else each
            for key, each in offsets.items()
        }
        if unguarded := set(expected or ()) - set(wanted):
            raise ValueError(f"`expected` has partitions that `offsets` lacks: {sorted(unguarded)}")
        for key, offset in wanted.items():
            entry = request.entries.add(**key._asdict(), next_offset=offset, allow_rewind=allow_rewind)
            if expected and key in expected:
                entry.MergeFrom(groups.CommitEntry(expected_offset=expected[key]))
                entry.expect_no_offset = expected[key] is None
        response, applied_earlier = self._send(lambda: retry.send_commit(self.groups, request, self._timeout))
        failed = [each for each in response.results if each.HasField("error")]
        if failed and not applied_earlier:
            raise CommitFailed({TopicPartition(each.topic, each.partition): each.error for each in failed})
        return Committed(wanted, list(response.warnings))

    def plan_reset(self, group: str, topics: str | Iterable[str], time: datetime) -> ResetPlan:
        """Plans to move a group to a time, and changes nothing."""
        request = groups.PlanResetRequest(source=self._source, group=group, isolation_level=self._isolation)
        request.target.at_or_after.CopyFrom(_point(time))
        for topic in _names(topics):
            request.topics.add(topic=topic)
        plan = self._call(self.groups.PlanReset, request, retry.retrying)
        for each in plan.partitions:
            _checked(f"{each.topic}-{each.partition}", each)
        return ResetPlan._of(plan)

    def apply_reset(self, plan: ResetPlan, *, accept_fallbacks: bool = False) -> Committed:
        """Applies exactly this plan, at most once. Fails if the group is running or has committed since."""
        request = groups.ApplyResetRequest(source=plan.source, plan_id=plan.id)
        if accept_fallbacks:
            request.fallbacks = groups.FALLBACK_CHOICE_ACCEPT
        response = self._call(self.groups.ApplyReset, request, retry.retrying)
        offsets = {TopicPartition(each.topic, each.partition): each.offset_after for each in response.partitions}
        return Committed(offsets, list(response.warnings))

    def lag(self, group: str) -> GroupLag:
        """Returns how far a group is behind in all topics for which it has committed offsets."""
        request = groups.GetGroupLagRequest(
            source=self._source, isolation_level=self._isolation, accept_staleness_ms=self._accept_staleness_ms
        )
        request.queries.add(group=group)
        request.scan.allow_bounded = True
        lag = _checked(group, self._call(self.groups.GetGroupLag, request).results[0])
        if not lag.exists:
            reason = errors_pb2.ERROR_REASON_UNKNOWN_GROUP
            raise LookupFailed(group, common.PartitionError(reason=reason, message="the group has no committed offset"))
        for each in lag.partitions:
            _checked(f"{each.topic}-{each.partition}", each)
        return GroupLag._of(lag)

    def offsets_for_time(
        self, topic: str, time: datetime, *, source: str = "", read_committed: bool = False, timeout: float = 30
    ) -> dict[int, int]:
        """Returns each partition's first offset at or after the time, or its end offset if there is none.

        It ignores the options of `using`. Unlike `start_offsets`, it does not report deleted records.
        """
        request = resolver.ResolveTimestampRequest(source=source, columnar=True)
        if read_committed:
            request.isolation_level = common.ISOLATION_LEVEL_READ_COMMITTED
        request.queries.add(topic=topic).position.at_or_after.CopyFrom(_point(time))
        result = self.using(timeout=timeout)._call(self.resolver.ResolveTimestamp, request).results[0]
        if _may_be_new(result):
            request.max_staleness_ms = _MAX_PARTITION_LIST_AGE_MS
            result = self.using(timeout=timeout)._call(self.resolver.ResolveTimestamp, request).results[0]
        if result.HasField("error"):
            raise LookupFailed(topic, result.error)
        if result.HasField("columns"):
            return _start_offsets(topic, result.columns)
        # Older servers ignore `columnar`.
        return {answer.partition: _start_offset(topic, answer) for answer in result.answers}

    def _call(self, method: Callable[..., Any], request: object, repeat: Callable[..., Any] = retry.lookup) -> Any:
        def attempt(remaining: float) -> Any:
            return method(request, timeout=remaining, wait_for_ready=True)

        return self._send(lambda: repeat(attempt, self._timeout))

    def _send(self, call: Callable[[], Any]) -> Any:
        try:
            if not self._connected.is_set():
                self._connect()
            return call()
        except grpc.RpcError as error:
            raise CallFailed(self._target.server, error) from None

    def _connect(self) -> None:
        ready = grpc.channel_ready_future(self.channel)
        try:
            ready.result(min(self._target.connect_timeout, self._timeout))
        except grpc.FutureTimeoutError:
            ready.cancel()
            try:
                # Only a failed call reveals why the channel cannot connect. This one does not wait for it.
                ClusterServiceStub(self.channel).ListNodes(ListNodesRequest(), timeout=1)
            except grpc.RpcError as error:
                if not Failure.of(error).reason:
                    raise
        self._connected.set()

    def close(self) -> None:
        self.channel.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


def _may_be_new(result: resolver.TimestampQueryResult) -> bool:
    """The server looks for an unknown topic in Kafka only if the request limits staleness."""
    return result.error.reason == errors_pb2.ERROR_REASON_UNKNOWN_TOPIC


def _names(topics: str | Iterable[str]) -> list[str]:
    names = [topics] if isinstance(topics, str) else list(topics)
    if not names:
        raise ValueError("name at least one topic")
    return names


def _point(time: datetime) -> common.TimePoint:
    if time.utcoffset() is None:
        raise ValueError("the time has no time zone; set tzinfo")
    point = common.TimePoint()
    point.timestamp.FromDatetime(time)
    return point


def _checked(where: str, result: Any) -> Any:
    if result.HasField("error"):
        raise LookupFailed(where, result.error)
    return result


def _start_offsets(topic: str, columns: resolver.TimestampColumns) -> dict[int, int]:
    offsets = dict(zip(columns.partition, columns.offset, strict=True))
    for index, outcome in enumerate(columns.outcome):
        if outcome in (common.OUTCOME_AFTER_END, common.OUTCOME_EMPTY):
            offsets[columns.partition[index]] = columns.end_offset[index]
        elif outcome != common.OUTCOME_FOUND:
            error = columns.errors[0].error if outcome == common.OUTCOME_FAILED else common.PartitionError()
            raise LookupFailed(f"{topic}-{columns.partition[index]}", error)
    return offsets


def _start_offset(topic: str, answer: resolver.TimestampAnswer) -> int:
    if answer.outcome == common.OUTCOME_FOUND:
        return answer.offset
    if answer.outcome in (common.OUTCOME_AFTER_END, common.OUTCOME_EMPTY):
        return answer.bounds.end_offset
    raise LookupFailed(f"{topic}-{answer.partition}", answer.error)
