import unittest

from whence import _partition_counts


class PartitionCountsTest(unittest.TestCase):
    def test_oldest_topic_is_forgotten_above_the_limit(self) -> None:
        for topic in range(10_001):
            _partition_counts.record(str(topic), 6)

        self.assertEqual([_partition_counts.including(topic, 2) for topic in ("0", "1", "10000")], [3, 6, 6])
