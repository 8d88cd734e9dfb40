package io.whence.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The partition counts that this process has seen in lookups of start offsets. {@link SeekOnce}
 * needs them to distinguish an added partition from one that the program left out. They cannot be
 * part of {@link StartOffsets}, which programs construct themselves. Thread-safe.
 */
final class PartitionCounts {
  private static final int MAX_TOPICS = 10_000;
  private static final Map<String, NavigableSet<Integer>> SEEN = new LinkedHashMap<>();

  private PartitionCounts() {}

  static synchronized void record(String topic, int count) {
    SEEN.computeIfAbsent(topic, key -> new TreeSet<>()).add(count);
    if (SEEN.size() > MAX_TOPICS) {
      SEEN.remove(SEEN.keySet().iterator().next());
    }
  }

  /**
   * Returns the smallest count that includes a partition, so that a later lookup or another cluster
   * never hides an added one. Without such a count, the partition is taken to be the last.
   */
  static synchronized int including(String topic, int partition) {
    NavigableSet<Integer> counts = SEEN.get(topic);
    Integer count = counts == null ? null : counts.higher(partition);
    return count == null ? partition + 1 : count;
  }
}
