"""The background load and the leak checks of the soak scenario. Requests use the notation of wire.message."""

import itertools
import statistics
from collections.abc import Mapping, Sequence
from typing import NamedTuple

Message = list[tuple[int, object]]

TOPIC = "churn"
PARTITIONS = 20
# Partitions reach this size within seconds, after which segments are deleted as fast as they roll.
TOPIC_CONFIG = {"segment.bytes": str(32 << 10), "retention.bytes": str(256 << 10)}
# The part of the run that trends exclude, while caches fill and the JIT compiles.
WARM_UP = 0.3


class Load(NamedTuple):
    """Requests that are sent in round-robin order, at a total rate per second."""

    method: str
    rate: int
    requests: list[Message]


def appends() -> Load:
    """Each request appends 50 records to one partition, at the server's time."""
    records = [(3, [(2, bytes(60))])] * 50
    requests: list[Message] = [[(2, [(1, TOPIC), (2, partition), *records])] for partition in range(PARTITIONS)]
    return Load("whence.v1.LogService.Append", 100, requests)


def lookups(past_ms: int) -> Load:
    """Queries at_or_after, at_or_before, all_after and max_timestamp, so that each finds a record."""
    past: Message = [(1, past_ms)]
    now: Message = [(5, [])]
    positions: Message = [(1, past), (2, now), (3, past), (6, [])]
    request: Message = [(4, [(1, TOPIC), (3, [position])]) for position in positions]
    return Load("whence.v1.ResolverService.ResolveTimestamp", 200, [request])


def commits(topic: str, offset: int) -> Load:
    """Repeats one commit, which writes to the offsets log each time."""
    entries = [(3, [(2, topic), (3, partition), (4, offset)]) for partition in range(PARTITIONS)]
    return Load("whence.v1.GroupOffsetsService.CommitOffset", 50, [[(2, "soak"), *entries]])


def window_count(seconds: float) -> int:
    return max(3, min(20, int(seconds / 3)))


class Trend(NamedTuple):
    """A metric's fitted value after the warm-up, its fitted growth until the end, and the allowed growth."""

    first: float
    growth: float
    allowed: float

    def is_flat(self, slack: float = 1) -> bool:
        return self.growth <= slack * self.allowed

    def __str__(self) -> str:
        return f"{self.first:.1f} → {self.first + self.growth:.1f}"


def trend(windows: Sequence[float], limit: Mapping[str, float]) -> Trend:
    """Fits the median of all pairwise slopes (Theil-Sen), which one outlier cannot move.

    The limit allows a "fraction" of the median value or an "absolute" amount, whichever is larger.
    """
    values = windows[int(len(windows) * WARM_UP) :]
    slope = statistics.median((b - a) / (j - i) for (i, a), (j, b) in itertools.combinations(enumerate(values), 2))
    growth = slope * (len(values) - 1)
    middle = statistics.median(values)
    return Trend(middle - growth / 2, growth, max(limit.get("fraction", 0) * middle, limit["absolute"]))
