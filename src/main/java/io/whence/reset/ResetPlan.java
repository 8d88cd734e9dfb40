package io.whence.reset;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A stored plan for resetting a consumer group's offsets. Immutable.
 *
 * @param id 22 characters of URL-safe base64
 * @param expiresAtMs the exclusive end of the plan's lifetime, in epoch milliseconds
 * @param partitions the planned reset of each partition, sorted by topic and partition
 * @param wholeTopics the topics that were selected without a partition list
 */
public record ResetPlan(
    String id,
    String source,
    String group,
    long expiresAtMs,
    List<PlannedReset> partitions,
    Set<String> wholeTopics) {
  public ResetPlan {
    partitions = List.copyOf(partitions);
    wholeTopics = Set.copyOf(wholeTopics);
  }

  /**
   * Returns the number of partitions that each topic in {@link #wholeTopics} had when the plan was
   * created.
   */
  Map<String, Integer> partitionCounts() {
    return partitions.stream()
        .map(reset -> reset.partition().topic())
        .filter(wholeTopics::contains)
        .collect(Collectors.toMap(topic -> topic, topic -> 1, Integer::sum));
  }

  /**
   * Returns whether the plan can be applied as it is: no partition failed, and none has a fallback
   * offset (a substitute for a target that does not exist) that the client must accept.
   */
  public boolean isReady() {
    return partitions.stream()
        .map(PlannedReset::outcome)
        .noneMatch(outcome -> outcome == PlanOutcome.FALLBACK || outcome == PlanOutcome.FAILED);
  }
}
