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
 * <p>Kafka assigns a group to a partition by the hash of the group ID modulo the partition count,
 * but an archive only provides a lower bound of that count. This class therefore considers every
 * count that is consistent with the partitions in which the archived groups were found. Immutable.
 */
final class OffsetsCoverage {
  private static final int MAX_EXTRA_PARTITIONS = 1_000;

  private final Set<Integer> archivedPartitions;
  private final List<Integer> possiblePartitionCounts;
  private final OptionalInt firstMissingPartition;

  /**
   * Creates an instance.
   *
   * @param minPartitionCount a lower bound of the partition count
   * @param groups the group IDs in each archived partition
   */
  OffsetsCoverage(int minPartitionCount, Map<Integer, Set<String>> groups) {
    archivedPartitions = Set.copyOf(groups.keySet());
    firstMissingPartition =
        IntStream.range(0, minPartitionCount)
            .filter(partition -> !groups.containsKey(partition))
            .findFirst();
    possiblePartitionCounts =
        firstMissingPartition.isEmpty() && isConsistent(minPartitionCount, groups)
            ? List.of()
            : IntStream.rangeClosed(minPartitionCount, minPartitionCount + MAX_EXTRA_PARTITIONS)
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
    return firstMissingPartition.isEmpty() && possiblePartitionCounts.isEmpty();
  }

  /** Returns an absent partition that could store the group, if there is one. */
  OptionalInt absentPartitionFor(String group) {
    if (possiblePartitionCounts.isEmpty()) {
      return firstMissingPartition;
    }
    return possiblePartitionCounts.stream()
        .mapToInt(count -> OffsetsTopic.partitionFor(group, count))
        .filter(partition -> !archivedPartitions.contains(partition))
        .findFirst();
  }
}
