package io.whence.lag;

import com.google.common.collect.Sets;
import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.model.TopicPartition;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The partitions that a group's members hold. Immutable.
 *
 * @param memberCount empty if the members are unknown
 * @param commonTopics the topics in which every member holds a partition
 * @param isComplete whether the group is stable and holds a partition
 */
public record Assignments(
    OptionalInt memberCount,
    Set<TopicPartition> partitions,
    Set<String> topics,
    Set<String> commonTopics,
    boolean isComplete) {
  public static final Assignments UNKNOWN =
      new Assignments(OptionalInt.empty(), Set.of(), Set.of(), Set.of(), false);

  public static Assignments of(Membership group) {
    Set<TopicPartition> partitions = group.owners().keySet();
    return group.kind() == GroupKind.SHARE
        ? UNKNOWN
        : new Assignments(
            OptionalInt.of(group.members().size()),
            partitions,
            topicsOf(partitions),
            commonTopics(group),
            group.state() == Membership.State.STABLE && !partitions.isEmpty());
  }

  boolean mayHaveMembers() {
    return memberCount.isEmpty() || memberCount.getAsInt() > 0;
  }

  private static Set<String> commonTopics(Membership group) {
    return group.members().stream()
        .map(member -> topicsOf(member.assignment()))
        .reduce((a, b) -> Set.copyOf(Sets.intersection(a, b)))
        .orElse(Set.of());
  }

  private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
    return partitions.stream().map(TopicPartition::topic).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether the group is stable without a partition of the topic. */
  boolean omits(String topic) {
    return isComplete && !topics.contains(topic);
  }
}
