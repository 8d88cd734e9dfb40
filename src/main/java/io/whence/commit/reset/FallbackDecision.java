package io.whence.commit.reset;

import io.whence.model.TopicPartition;
import java.util.Set;

/**
 * The client's decision on the fallback offsets of a reset plan. A fallback offset is the nearest
 * valid offset, planned when the requested target does not exist in a partition. Immutable.
 *
 * @param choice how to handle the partitions that are not in {@code accepted}
 * @param accepted the partitions whose fallback offset the client accepted individually
 */
public record FallbackDecision(FallbackChoice choice, Set<TopicPartition> accepted) {
  public FallbackDecision {
    accepted = Set.copyOf(accepted);
  }

  boolean accepts(TopicPartition partition) {
    return choice == FallbackChoice.ACCEPT || accepted.contains(partition);
  }
}
