package io.whence.lag;

import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.model.TopicPartition;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The partitions that a group's members hold. Immutable.
 *
 * @param memberCount empty if the members are unknown
 * @param isComplete whether the group is stable and holds a partition, so that it has left every
 *     topic in which it holds none
 */
public record Assignments(
    OptionalInt memberCount,
    Set<TopicPartition> partitions,
    Set<String> topics,
    boolean isComplete) {
  public static final Assignments UNKNOWN =
      new Assignments(OptionalInt.empty(), Set.of(), Set.of(), false);

  public static Assignments of(Membership group) {
    Set<TopicPartition> partitions = group.owners().keySet();
    return group.kind() == GroupKind.SHARE
        ? UNKNOWN
        : new Assignments(
            OptionalInt.of(group.members().size()),
            partitions,
            partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()),
            group.state() == Membership.State.STABLE && !partitions.isEmpty());
  }

  boolean mayHaveMembers() {
    return memberCount.isEmpty() || memberCount.getAsInt() > 0;
  }
}
