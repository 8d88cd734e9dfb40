package io.whence.commit.local;

import io.whence.commit.format.OffsetsTopic;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Determines whether a group could be stored in a {@code __consumer_offsets} partition that is
 * missing from an archive (a copy of a broker's log directories).
 *
 * <p>Kafka assigns a group to a partition by the hash of the group ID modulo the partition count, but an archive
 * only provides a lower bound of that count. This class therefore considers every count that is
 * consistent with the partitions in which the archived groups were found. Immutable.
 */
final class OffsetsCoverage {
  private static final int MAX_UNSEEN_PARTITIONS = 1_000;

  private final Set<Integer> present;
  private final List<Integer> possibleCounts;
  private final OptionalInt firstGap;

  /**
   * Creates an instance.
   *
   * @param minPartitionCount a lower bound of the partition count
   * @param groups the group IDs in each archived partition
   */
  OffsetsCoverage(int minPartitionCount, Map<Integer, Set<String>> groups) {
    present = Set.copyOf(groups.keySet());
    firstGap =
        IntStream.range(0, minPartitionCount).filter(partition -> !groups.containsKey(partition)).findFirst();
    possibleCounts =
        firstGap.isEmpty() && isConsistent(minPartitionCount, groups)
            ? List.of()
            : IntStream.rangeClosed(minPartitionCount, minPartitionCount + MAX_UNSEEN_PARTITIONS)
                .filter(count -> isConsistent(count, groups))
                .boxed()
                .toList();
  }

  private static boolean isConsistent(int count, Map<Integer, Set<String>> groups) {
    for (Map.Entry<Integer, Set<String>> entry : groups.entrySet()) {
      for (String group : entry.getValue()) {
        if (OffsetsTopic.partitionFor(group, count) != entry.getKey()) {
          return false;
        }
      }
    }
    return true;
  }

  boolean isComplete() {
    return firstGap.isEmpty() && possibleCounts.isEmpty();
  }

  /** Returns an absent partition that could store the group, if there is one. */
  OptionalInt absentPartitionFor(String group) {
    if (possibleCounts.isEmpty()) {
      return firstGap;
    }
    return possibleCounts.stream()
        .mapToInt(count -> OffsetsTopic.partitionFor(group, count))
        .filter(partition -> !present.contains(partition))
        .findFirst();
  }
}
