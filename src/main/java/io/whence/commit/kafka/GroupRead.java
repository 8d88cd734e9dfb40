package io.whence.commit.kafka;

import io.whence.commit.Group;
import io.whence.model.TopicPartition;
import java.util.Set;

/**
 * The result of an OffsetFetch request with {@code requireStable} set. Immutable.
 *
 * @param pending partitions with an open transactional commit. They are missing from {@code group},
 *     although they may have an offset.
 */
record GroupRead(Group group, Set<TopicPartition> pending) {
  GroupRead {
    pending = Set.copyOf(pending);
  }

  boolean isStable() {
    return pending.isEmpty();
  }
}
