package io.whence.commit.reset;

import io.whence.model.TopicPartition;
import java.util.Set;

/**
 * The client's decision on the fallback offsets of one plan. Thread safety: immutable.
 *
 * @param choice applies to the partitions that are not in {@code accepted}
 */
public record FallbackDecision(FallbackChoice choice, Set<TopicPartition> accepted) {
  public FallbackDecision {
    accepted = Set.copyOf(accepted);
  }

  boolean accepts(TopicPartition partition) {
    return choice == FallbackChoice.ACCEPT || accepted.contains(partition);
  }
}
