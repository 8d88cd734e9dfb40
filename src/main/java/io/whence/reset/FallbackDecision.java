package io.whence.reset;

import io.whence.model.TopicPartition;
import java.util.Set;

/**
 * The client's decision on the fallback offsets of a reset plan. When the requested reset target
 * does not exist in a partition, the plan proposes the nearest valid offset instead. That
 * substitute is called a fallback offset. Immutable.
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
