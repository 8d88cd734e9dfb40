# mypy: allow-untyped-calls
"""Discovers an existing topic, builds requests for it and checks their responses. Field numbers follow proto/."""

import random
from collections.abc import Callable
from typing import Any, NamedTuple

import wire
from drive import COMMIT, NOOP, RESOLVE
from endpoint import FAILED, INVALID, NO_ACCESS, NOT_FOUND, Endpoint, Failure

Fields = dict[int, list[Any]]

FETCH_OFFSET = "whence.v1.GroupOffsetsService.FetchOffset"
# The name of a scratch group contains this text, and each of its offsets has it as metadata.
SCRATCH = "load-test"
SEED = 1
REQUESTS = 1000
COMMIT_PARTITIONS = 10
ORIGINS = {1: "memory", 2: "log", 3: "broker", 4: "peer"}
UNKNOWN_TOPIC, UNSUPPORTED, NOT_AUTHORIZED, ACCESS_DENIED = 4, 22, 36, 40
EXIT_CODES = {UNKNOWN_TOPIC: NOT_FOUND, NOT_AUTHORIZED: NO_ACCESS, ACCESS_DENIED: NO_ACCESS}


class ResultError(Failure):
    """A PartitionError inside an OK response."""

    def __init__(self, subject: str, error: Fields) -> None:
        self.reason = number(error, 1)
        super().__init__(EXIT_CODES.get(self.reason, FAILED), f"{subject} failed: {error.get(2, [b''])[0].decode()}")


def number(message: Fields, field: int) -> int:
    return int(message.get(field, [0])[0])


def children(message: Fields, field: int) -> list[Fields]:
    return [wire.dict_of(value) for value in message.get(field, [])]


def results(message: Fields, field: int, error_field: int, subject: str, count: int | None = None) -> list[Fields]:
    """Returns a repeated field, unless an element has an error or is missing."""
    elements = children(message, field)
    for element in elements:
        for error in children(element, error_field):
            raise ResultError(subject, error)
    if count is not None and len(elements) != count:
        raise Failure(FAILED, f"expected {count} {subject} results, but received {len(elements)}")
    return elements


def answers(response: bytes, count: int | None = None) -> list[Fields]:
    (query,) = results(wire.dict_of(response), 3, 7, "query", 1)
    return results(query, 6, 12, "partition", count)


def check_lookup(response: bytes, count: int | None = None) -> list[str]:
    return [ORIGINS.get(number(answer, 10), "other") for answer in answers(response, count)]


def check_commit(response: bytes, count: int) -> list[str]:
    results(wire.dict_of(response), 2, 7, "commit", count)
    return []


def timestamps(found: list[Fields]) -> list[int]:
    return [number(record, 2) for answer in found for record in children(answer, 4) if 2 in record]


class Workload(NamedTuple):
    """Requests that are sent in round-robin order. check returns the origins of a response's results, or raises."""

    name: str
    method: str
    requests: list[bytes]
    check: Callable[[bytes], list[str]]


class Topic(NamedTuple):
    endpoint: Endpoint
    source: str
    name: str
    accept_staleness_ms: int | None = None

    def request(self, position: object, partitions: list[int]) -> bytes:
        """Sets allow_unusual_time and no_index."""
        query = [(1, self.name), (2, b"".join(map(wire.varint, partitions))), (3, [position])]
        staleness = [] if self.accept_staleness_ms is None else [(9, self.accept_staleness_ms)]
        return bytes(wire.message([(1, self.source), (3, 1), (4, query), *staleness, (10, 1)]))

    def resolve(self, position: object) -> bytes:
        return self.endpoint.call(RESOLVE, self.request(position, []))

    def origins(self, time_ms: int) -> list[str]:
        """Returns what serves a lookup of this time in each partition."""
        return check_lookup(self.resolve((1, [(1, time_ms)])))

    def discover(self, last_ms: int | None) -> tuple[list[int], range]:
        """Returns the partitions and the time range of their records, which excludes the future if possible."""
        now = number(wire.dict_of(self.resolve((5, []))), 2)
        firsts = answers(self.resolve((1, [(1, max(0, now - last_ms) if last_ms else 0)])))
        if not timestamps(firsts):
            raise Failure(NOT_FOUND, f"topic {self.name} has no records {'within --last' if last_ms else 'to look up'}")
        first = min(timestamps(firsts))
        try:
            last = max(timestamps(answers(self.resolve((6, [])))), default=now)
        except ResultError as error:
            # Brokers before Kafka 3.0 cannot report the largest timestamp.
            if error.reason != UNSUPPORTED:
                raise
            last = now
        return [number(answer, 1) for answer in firsts], range(first, max(first, min(last, now)) + 1)

    def lookups(self, partitions: list[int], times: range, count: int) -> Workload:
        if count > len(partitions):
            raise Failure(INVALID, f"--partitions-per-call is {count}, but {self.name} has only {len(partitions)}")
        choices = random.Random(SEED)
        requests = [
            self.request((1, [(1, choices.choice(times))]), sorted(choices.sample(partitions, count)))
            for _ in range(REQUESTS)
        ]
        return Workload(f"lookup-{count}", RESOLVE, requests, lambda response: check_lookup(response, count))

    def noop(self, lookups: Workload) -> Workload:
        """Makes the no-op RPC return a response of these lookups."""
        self.endpoint.call(NOOP + "Store0", self.endpoint.call(RESOLVE, lookups.requests[0]))
        return lookups._replace(name=lookups.name.replace("lookup", "noop"), method=NOOP + "Answer0")

    def commits(self, group: str) -> Workload:
        """Commits the current end offsets once, so that a rejection ends the run before the load starts."""
        self.require_scratch(group)
        ends = answers(self.resolve((5, [])))[:COMMIT_PARTITIONS]
        entries = [(3, [(2, self.name), (3, number(end, 1)), (4, number(end, 3)), (6, SCRATCH)]) for end in ends]
        request = wire.message([(1, self.source), (2, group), *entries])
        check_commit(self.endpoint.call(COMMIT, request), len(ends))
        return Workload(f"commit-{len(ends)}", COMMIT, [request], lambda response: check_commit(response, len(ends)))

    def require_scratch(self, group: str) -> None:
        # The name protects a real group whose offsets have expired or are hidden by the policy.
        if SCRATCH not in group:
            raise Failure(INVALID, f"--scratch-group is overwritten, so its name must contain '{SCRATCH}'")
        response = self.endpoint.call(FETCH_OFFSET, wire.message([(1, self.source), (2, [(1, group)])]))
        (fetched,) = results(wire.dict_of(response), 2, 4, "group", 1)
        for offset in results(fetched, 3, 6, "offset"):
            if any(committed.get(3) != [SCRATCH.encode()] for committed in children(offset, 4)):
                raise Failure(INVALID, f"group {group} has offsets of another client; choose an unused --scratch-group")
