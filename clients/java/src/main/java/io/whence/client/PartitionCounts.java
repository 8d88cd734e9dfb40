package io.whence.client;

import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The partition counts that this process has seen in lookups of start offsets. {@link SeekOnce}
 * needs them to distinguish an added partition from one that the program left out. They cannot be
 * part of {@link StartOffsets}, which programs construct themselves. Thread-safe.
 */
final class PartitionCounts {
  private static final Map<String, NavigableSet<Integer>> SEEN = new ConcurrentHashMap<>();

  private PartitionCounts() {}

  static void record(String topic, int count) {
    SEEN.computeIfAbsent(topic, key -> new ConcurrentSkipListSet<>()).add(count);
  }

  /**
   * Returns the smallest count that includes a partition, so that a later lookup or another cluster
   * never hides an added one. Without such a count, the partition is taken to be the last.
   */
  static int including(String topic, int partition) {
    NavigableSet<Integer> counts = SEEN.get(topic);
    Integer count = counts == null ? null : counts.higher(partition);
    return count == null ? partition + 1 : count;
  }
}
