package io.whence.commit.kafka;

import io.whence.commit.Group;
import io.whence.model.TopicPartition;
import java.util.Set;

/**
 * The result of an OffsetFetch request with {@code requireStable} set. Immutable.
 *
 * @param group the group's stable committed offsets
 * @param pending the partitions with an open transactional commit. These partitions are omitted
 *     from {@code group}, even if they have a committed offset.
 */
record StableOffsetsResult(Group group, Set<TopicPartition> pending) {
  StableOffsetsResult {
    pending = Set.copyOf(pending);
  }

  boolean isStable() {
    return pending.isEmpty();
  }
}
