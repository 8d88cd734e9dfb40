"""Retries requests that are safe to repeat: lookups, and writes with a request ID or plan ID."""

import random
import time
from collections.abc import Callable
from typing import TypeVar

import grpc

from whence.errors import Failure
from whence.v1 import errors_pb2
from whence.v1.group_offsets_service_pb2 import CommitOffsetRequest, CommitOffsetResponse
from whence.v1.group_offsets_service_pb2_grpc import GroupOffsetsServiceStub

_ATTEMPTS = 5
_MIN_PAUSE_SECONDS = 0.01
_T = TypeVar("_T")


def retrying(call: Callable[[float], _T], timeout: float) -> _T:
    """Calls with the remaining seconds, at most five times, and respects the server's retry delay."""
    return _repeat(call, timeout, lambda failure: failure.retriable)


def lookup(call: Callable[[float], _T], timeout: float) -> _T:
    """Like `retrying`, but only under overload, because the channel itself retries lookups on UNAVAILABLE."""
    return _repeat(call, timeout, lambda failure: failure.overloaded)


def send_commit(
    groups: GroupOffsetsServiceStub, request: CommitOffsetRequest, timeout: float
) -> tuple[CommitOffsetResponse, bool]:
    """Retries a commit that has a request ID. Also returns whether it conflicts only with its own earlier attempt.

    That happens when the retry reaches a server that does not know the request ID.
    """
    attempts = 0

    def send(remaining: float) -> CommitOffsetResponse:
        nonlocal attempts
        attempts += 1
        response: CommitOffsetResponse = groups.CommitOffset(request, timeout=remaining)
        return response

    response = retrying(send, timeout)
    reasons = {result.error.reason for result in response.results if result.HasField("error")}
    stored = [result.offset_now if result.HasField("offset_now") else None for result in response.results]
    wanted = [entry.next_offset for entry in request.entries]
    return response, attempts > 1 and reasons == {errors_pb2.ERROR_REASON_CONFLICT} and stored == wanted


def _repeat(call: Callable[[float], _T], timeout: float, should_retry: Callable[[Failure], bool]) -> _T:
    deadline = time.monotonic() + timeout
    attempt = 0
    while True:
        attempt += 1
        try:
            return call(deadline - time.monotonic())
        except grpc.RpcError as error:
            failure = Failure.of(error)
            if attempt == _ATTEMPTS or not should_retry(failure) or not wait_to_retry(failure, attempt, deadline):
                raise


def wait_to_retry(failure: Failure, attempt: int, deadline: float) -> bool:
    """Waits before the next attempt. Returns False if the failure is permanent or the deadline would pass."""
    pause = _pause_after(failure, attempt)
    if not failure.retriable or time.monotonic() + pause >= deadline:
        return False
    time.sleep(pause)
    return True


def _pause_after(failure: Failure, attempt: int) -> float:
    """Adds jitter, so that clients that were rejected together do not return together."""
    if failure.retry_after_seconds is not None:
        return max(failure.retry_after_seconds, _MIN_PAUSE_SECONDS) * random.uniform(1, 1.5)
    return min(0.2 * 2.0 ** min(attempt - 1, 4), 2) * random.uniform(0.8, 1.2)
