"""Streams the records of a window, and resumes after a lost connection."""

import json
import time
from collections.abc import Callable, Generator, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any

import grpc

from whence.errors import CallFailed, Failure, RecordsOmitted, ServerTooOld
from whence.results import Window, _time, _to_ms
from whence.retry import wait_to_retry
from whence.v1.common_pb2 import IsolationLevel
from whence.v1.export_service_pb2 import ExportRange, ExportRecordsRequest, ExportRecordsResponse
from whence.v1.export_service_pb2_grpc import ExportServiceStub
from whence.v1.log_service_pb2 import ReadRecord
from whence.v1.resolver_service_pb2 import ResolveTimestampRequest, ResolveTimestampResponse, TimestampAnswer

_Resolve = Callable[[ResolveTimestampRequest], ResolveTimestampResponse]


@dataclass(frozen=True)
class Record:
    topic: str
    partition: int
    offset: int
    time: datetime | None
    event_time: datetime | None
    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]
    decoded_key: str | None
    """With `decode`, the JSON of a key that has a schema."""
    decoded_value: str | None
    decode_error: str | None
    """Why the key or value could not be decoded."""

    def json(self) -> Any:
        """Parses the decoded value, or a plain JSON value. Fractions become Decimal, so that no digit is lost."""
        try:
            return json.loads(self.decoded_value or self.value or "null", parse_float=Decimal)
        except ValueError as error:
            cause = self.decode_error or "Avro and Protobuf need decode=True"
            raise ValueError(f"offset {self.offset} of {self.topic}-{self.partition} is not JSON: {cause}") from error


class Records(Iterator[Record]):
    """Yields each partition's matching records in offset order, exactly once. Not thread-safe.

    Its counts explain a short or empty result: the records that were `examined`, and those that were omitted because
    they were `undecodable`, `not_json` for a `where` filter, or `without_event_time`. Any of those three raises
    RecordsOmitted after the last match. Matches may also be missing, without an error, if records with a schema ID were
    `searched_as_bytes` or an `open_transaction` holds records back.
    """

    def __init__(
        self,
        export: ExportServiceStub,
        server: str,
        request: ExportRecordsRequest,
        window: Window,
        timeout: float,
        resolve: _Resolve | None = None,
    ) -> None:
        self.examined = self.undecodable = self.not_json = self.without_event_time = self.searched_as_bytes = 0
        self.open_transaction = window.open_transaction
        self._fields_found: dict[str, bool] = {}
        request.from_ms, request.to_ms = _to_ms(window.start), _to_ms(window.end)
        self._records = self._resume(export, server, request, self._ranges(request, window, resolve), timeout)

    @property
    def absent_fields(self) -> list[str]:
        """The `where` pointers that none of the JSON values tested so far has."""
        return sorted(pointer for pointer, found in self._fields_found.items() if not found)

    def __next__(self) -> Record:
        return next(self._records)

    def close(self) -> None:
        """Cancels the stream."""
        self._records.close()

    def _resume(
        self,
        export: ExportServiceStub,
        server: str,
        request: ExportRecordsRequest,
        planned: Iterator[ExportRange],
        timeout: float,
    ) -> Generator[Record, None, None]:
        ranges, attempt, deadline = list(planned), 0, 0.0
        while ranges := [each for each in ranges if each.start_offset < each.end_offset]:
            del request.ranges[:]
            request.ranges.extend(ranges)
            stream = export.ExportRecords(request)
            try:
                for response in stream:
                    attempt = 0
                    yield from self._read(request, response, ranges)
                break
            except grpc.RpcError as error:
                attempt += 1
                if attempt == 1:
                    deadline = time.monotonic() + timeout
                if not wait_to_retry(Failure.of(error), attempt, deadline):
                    raise CallFailed(server, error) from None
            finally:
                stream.cancel()
        if self.not_json or self.undecodable or self.without_event_time:
            raise RecordsOmitted(self.not_json, self.undecodable, self.without_event_time)

    def _read(
        self, request: ExportRecordsRequest, response: ExportRecordsResponse, ranges: list[ExportRange]
    ) -> Iterator[Record]:
        if (
            (request.decode and not response.decoded)
            or (request.headers and not response.headers_filtered)
            or (request.where and not response.HasField("counts"))
        ):
            raise ServerTooOld("the server ignored `decode`, `headers` or `where`; upgrade it")
        self.examined += response.counts.examined
        self.not_json += response.counts.not_json
        self.searched_as_bytes += response.counts.searched_as_bytes
        if response.counts.json:
            for field, count in zip(request.where, response.counts.with_field, strict=False):
                self._fields_found[field.pointer] = count > 0 or self._fields_found.get(field.pointer, False)
        self.undecodable += response.undecodable_omitted_count
        self.without_event_time += response.without_event_time_count
        for chunk in response.chunks:
            remaining = ranges[chunk.range_index]
            yield from (_record(remaining, record) for record in chunk.records)
            remaining.start_offset = chunk.next_offset
            remaining.ClearField("last_leader_epoch")
            if chunk.HasField("last_leader_epoch"):
                remaining.last_leader_epoch = chunk.last_leader_epoch

    def _ranges(self, request: ExportRecordsRequest, window: Window, resolve: _Resolve | None) -> Iterator[ExportRange]:
        """Includes the offsets that a bounded window did not search, up to its maximum lateness."""
        is_stricter = request.isolation_level != window._isolation
        needs_limits = is_stricter or window._max_lateness is not None
        limits = _limits(window, request.isolation_level, resolve) if resolve and needs_limits else {}
        uncommitted = _limits(window, window._isolation, resolve) if resolve and is_stricter else {}
        for (topic, partition), found in window.partitions.items():
            start, end = found.start_offset, found.end_offset
            limit = limits.get((topic, partition), TimestampAnswer())
            if rest := found._unsearched:
                start = min(start, rest.start_offset) if start < end else rest.start_offset
                end = max(end, min(rest.end_offset, limit.offset) if limit.HasField("record") else rest.end_offset)
            stable_end = limit.bounds.end_offset
            log_end = uncommitted.get((topic, partition), TimestampAnswer()).bounds.end_offset
            # If the log itself is shorter, it was truncated or recreated, which the export reports.
            if limit.HasField("bounds") and max(start, stable_end) < end <= log_end:
                end, self.open_transaction = stable_end, True
            topic_id = window._topic_ids[topic]
            yield ExportRange(topic=topic, topic_id=topic_id, partition=partition, start_offset=start, end_offset=end)


def _limits(window: Window, isolation: IsolationLevel, resolve: _Resolve) -> dict[tuple[str, int], TimestampAnswer]:
    """Looks up each partition's readable end and its first record past the maximum lateness."""
    request = ResolveTimestampRequest(
        source=window._source,
        isolation_level=isolation,
        allow_unusual_time=True,
        no_index=True,
        accept_staleness_ms=0,
    )
    for topic in window._topic_ids:
        position = request.queries.add(topic=topic).position
        if window._max_lateness is None:
            position.latest.SetInParent()
        else:
            position.at_or_after.epoch_ms = _to_ms(window.end) + window._max_lateness // timedelta(milliseconds=1)
    return {(result.topic, each.partition): each for result in resolve(request).results for each in result.answers}


def _record(source: ExportRange, record: ReadRecord) -> Record:
    return Record(
        source.topic,
        source.partition,
        record.info.offset,
        _time(record.info, "timestamp_ms"),
        _time(record, "event_time_ms"),
        record.key if record.HasField("key") else None,
        record.value if record.HasField("value") else None,
        [(header.key, header.value if header.HasField("value") else None) for header in record.headers],
        record.decoded_key.json or None,
        record.decoded_value.json or None,
        record.decoded_value.error or record.decoded_key.error or None,
    )
