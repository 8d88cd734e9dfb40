"""The partition counts that this process has seen in lookups of start offsets.

SeekOnce needs them to distinguish an added partition from one that the program left out. They cannot be part of the
start offsets, which programs copy and construct themselves.
"""

import threading

_MAX_TOPICS = 10_000

_lock = threading.Lock()
_seen: dict[str, set[int]] = {}


def record(topic: str, count: int) -> None:
    with _lock:
        _seen[topic] = _seen.pop(topic, set()) | {count}
        if len(_seen) > _MAX_TOPICS:
            del _seen[next(iter(_seen))]


def including(topic: str, partition: int) -> int:
    """Returns the smallest count that includes a partition, so that another lookup never hides an added one.

    Without such a count, the partition is taken to be the last.
    """
    with _lock:
        return min((count for count in _seen.get(topic, ()) if count > partition), default=partition + 1)
