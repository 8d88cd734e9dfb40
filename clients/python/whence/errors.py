"""The errors of failed calls and commits."""

import dataclasses
from collections.abc import Mapping
from typing import Any

import grpc
from google.rpc import error_details_pb2, status_pb2

from whence.results import TopicPartition, enum_name
from whence.v1 import common_pb2, errors_pb2


@dataclasses.dataclass(frozen=True)
class Failure:
    """The status and details of a failed call. `reason` is empty if gRPC itself failed the call."""

    status: str
    message: str
    reason: str = ""
    metadata: dict[str, str] = dataclasses.field(default_factory=dict)
    retry_after_seconds: float | None = None

    @classmethod
    def of(cls, error: grpc.RpcError) -> "Failure":
        reason, metadata, retry_after = "", {}, None
        call: Any = error  # The type stubs do not know that trailers are pairs.
        status = status_pb2.Status.FromString(dict(call.trailing_metadata() or ()).get("grpc-status-details-bin", b""))
        for detail in status.details:
            info, retry = error_details_pb2.ErrorInfo(), error_details_pb2.RetryInfo()
            if detail.Unpack(info) and info.domain == "whence":
                reason, metadata = info.reason, dict(info.metadata)
            elif detail.Unpack(retry):
                retry_after = retry.retry_delay.ToTimedelta().total_seconds()
        return cls(error.code().name, error.details() or "", reason, metadata, retry_after)

    @property
    def retriable(self) -> bool:
        """Whether the request may succeed later. Resend a write only if it has a request ID or plan ID."""
        return self.status == "UNAVAILABLE" or self.retry_after_seconds is not None

    @property
    def overloaded(self) -> bool:
        """Whether the server rejected the request under load and supplied a retry delay."""
        return self.status == "RESOURCE_EXHAUSTED" and self.retry_after_seconds is not None

    def __str__(self) -> str:
        facts = ", ".join(f"{name}={value}" for name, value in sorted(self.metadata.items()))
        words = [self.status, self.reason, f"({facts})" if facts else ""]
        text = " ".join(word for word in words if word) + f": {self.message}"
        if self.retry_after_seconds is not None:
            text += f"; retry after {self.retry_after_seconds * 1000:.0f} ms"
        return text


class CallFailed(grpc.RpcError):
    """A whole call failed, or the server could not be reached. The message names the server."""

    def __init__(self, server: str, error: grpc.RpcError) -> None:
        self.failure = Failure.of(error)
        self.reason = self.failure.reason
        self._error = error
        super().__init__(f"Whence at {server}: {self.failure}")

    def __getattr__(self, name: str) -> Any:
        """Provides the methods of the original error, such as code() and details()."""
        return getattr(self.__dict__.get("_error"), name)


class ServerTooOld(Exception):
    """The server ignored an option, so its results would not be the requested ones."""


class RecordsOmitted(Exception):
    """Raised after the last match if the filters could not be applied to `count` records, which may have matched."""

    def __init__(self, not_json: int, undecodable: int, without_event_time: int) -> None:
        self.count = not_json + undecodable + without_event_time
        super().__init__(
            f"records were omitted: {not_json} are not JSON (Avro and Protobuf need decode=True),"
            f" {undecodable} could not be decoded, and {without_event_time} have no event time"
        )


class CommitFailed(Exception):
    """A commit failed. `reason` is that of the first of the `errors`."""

    def __init__(self, errors: Mapping[TopicPartition, common_pb2.PartitionError]) -> None:
        self.errors = dict(errors)
        partition, first = next(iter(errors.items()))
        self.reason = enum_name(errors_pb2.ErrorReason, first.reason)
        others = f" (and {len(errors) - 1} more)" if len(errors) > 1 else ""
        super().__init__(f"{partition}: {first.message}{others}")
