"""Starts a subscribed confluent-kafka consumer at a time. That package is imported only when the hook runs."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from whence import _partition_counts
from whence.results import StartOffset, TopicPartition

if TYPE_CHECKING:
    import confluent_kafka


class SeekOnce:
    """An `on_assign` callback that moves each partition to its start offset when it is first assigned.

    It commits that offset, so that a rebalance before the first record does not lose it. Consumers in one process share
    one instance. Processes cannot share it, so several instances of a program set `keep_progress`: a partition then
    moves only if the group has not committed beyond its start offset.

    A partition that was added after the lookup starts at its beginning, unless the group has an offset for it.
    A partition that the program removed from the start offsets is not moved.
    """

    def __init__(self, offsets: Mapping[TopicPartition, StartOffset], *, keep_progress: bool = False) -> None:
        self._pending = {partition: start.offset for partition, start in offsets.items()}
        self._keep_progress = keep_progress
        self._last_partitions = {
            topic: _partition_counts.including(topic, partition) - 1 for topic, partition in sorted(self._pending)
        }
        self._committed_at_seek: dict[TopicPartition, int] = {}

    def __call__(
        self, consumer: "confluent_kafka.Consumer", partitions: "list[confluent_kafka.TopicPartition]"
    ) -> None:
        from confluent_kafka import OFFSET_BEGINNING, KafkaError, KafkaException

        first = [each for each in partitions if (each.topic, each.partition) in self._pending]
        added = [each for each in partitions if each.partition > self._last_partitions.get(each.topic, each.partition)]
        if not first and not added:
            return
        committed = consumer.committed(first + added)
        _raise_first_error(committed)
        progress = {(each.topic, each.partition): each.offset for each in committed}
        for each in added:
            if progress[each.topic, each.partition] < 0:
                each.offset = OFFSET_BEGINNING
        for each in first:
            key = TopicPartition(each.topic, each.partition)
            # If the hook's own commit failed earlier, a different offset means that a consumer has made progress.
            progressed = self._committed_at_seek.setdefault(key, progress[key]) != progress[key]
            each.offset = max(self._pending[key], progress[key] if self._keep_progress or progressed else 0)
        try:
            consumer.assign(partitions)
        except KafkaException as error:
            # The API does not reveal the rebalance protocol, and the cooperative ones reject assign().
            if error.args[0].code() != KafkaError._STATE:
                raise
            consumer.incremental_assign(partitions)
        if not first:
            return
        try:
            _raise_first_error(consumer.commit(offsets=first, asynchronous=False) or [])
        except KafkaException as error:
            if error.args[0].code() not in (KafkaError.REBALANCE_IN_PROGRESS, KafkaError.ILLEGAL_GENERATION):
                raise
            return  # The next assignment seeks again.
        for each in first:
            self._pending.pop(TopicPartition(each.topic, each.partition), None)


def _raise_first_error(partitions: "list[confluent_kafka.TopicPartition]") -> None:
    from confluent_kafka import KafkaException

    for each in partitions:
        if each.error:
            raise KafkaException(each.error)
