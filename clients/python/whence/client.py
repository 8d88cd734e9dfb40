"""The stubs of all services, and the lookup that positions a Kafka consumer."""

from datetime import datetime

from whence.connection import Target
from whence.v1 import common_pb2 as common
from whence.v1 import resolver_service_pb2 as resolver
from whence.v1.export_service_pb2_grpc import ExportServiceStub
from whence.v1.group_offsets_service_pb2_grpc import GroupOffsetsServiceStub
from whence.v1.log_service_pb2_grpc import LogServiceStub
from whence.v1.resolver_service_pb2_grpc import ResolverServiceStub


class LookupFailed(Exception):
    """A topic or partition has no usable offset. `error` has the server's reason and retry advice."""

    def __init__(self, where: str, error: common.PartitionError) -> None:
        super().__init__(f"{where}: {error.message or 'no record has a timestamp'}")
        self.error = error


class Client:
    """A thread-safe connection to Whence. Pass HOST:PORT, or a Target for TLS or an explicit token."""

    def __init__(self, target: str | Target) -> None:
        self.channel = (Target(target) if isinstance(target, str) else target).open()
        self.resolver = ResolverServiceStub(self.channel)
        self.logs = LogServiceStub(self.channel)
        self.groups = GroupOffsetsServiceStub(self.channel)
        self.export = ExportServiceStub(self.channel)

    def offsets_for_time(
        self, topic: str, time: datetime, *, source: str = "", read_committed: bool = False, timeout: float = 30
    ) -> dict[int, int]:
        """Returns each partition's first offset at or after the time, or its end offset if there is none.

        Raises LookupFailed if the topic or a partition fails, and grpc.RpcError if the call fails.
        """
        if time.utcoffset() is None:
            raise ValueError("the time has no time zone; set tzinfo")
        request = resolver.ResolveTimestampRequest(source=source, columnar=True)
        if read_committed:
            request.isolation_level = common.ISOLATION_LEVEL_READ_COMMITTED
        request.queries.add(topic=topic).position.at_or_after.timestamp.FromDatetime(time)
        result = self.resolver.ResolveTimestamp(request, timeout=timeout).results[0]
        if result.HasField("error"):
            raise LookupFailed(topic, result.error)
        if result.HasField("columns"):
            return _start_offsets(topic, result.columns)
        # Older servers ignore `columnar`.
        return {answer.partition: _start_offset(topic, answer) for answer in result.answers}

    def close(self) -> None:
        self.channel.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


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
