package io.whence.lag;

import com.google.common.primitives.ImmutableIntArray;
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
 * @param memberHashes the hash codes of the member IDs, which are small enough to keep between
 *     polls
 * @param isComplete whether the group is stable and holds a partition
 */
public record Assignments(
    OptionalInt memberCount,
    Set<TopicPartition> partitions,
    Set<String> topics,
    ImmutableIntArray memberHashes,
    boolean isComplete) {
  public static final Assignments UNKNOWN =
      new Assignments(OptionalInt.empty(), Set.of(), Set.of(), ImmutableIntArray.of(), false);

  public static Assignments of(Membership group) {
    Set<TopicPartition> partitions = group.owners().keySet();
    return group.kind() == GroupKind.SHARE
        ? UNKNOWN
        : new Assignments(
            OptionalInt.of(group.members().size()),
            partitions,
            partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()),
            ImmutableIntArray.copyOf(
                group.members().stream().mapToInt(member -> member.id().hashCode())),
            group.state() == Membership.State.STABLE && !partitions.isEmpty());
  }

  boolean mayHaveMembers() {
    return memberCount.isEmpty() || memberCount.getAsInt() > 0;
  }

  /** Returns whether the group is stable without a partition of the topic. */
  boolean omits(String topic) {
    return isComplete && !topics.contains(topic);
  }

  /** Returns whether some of the given members have left while others have stayed. */
  boolean hasLostSomeOf(ImmutableIntArray earlierHashes) {
    long stayed = earlierHashes.stream().filter(memberHashes::contains).count();
    return stayed > 0 && stayed < earlierHashes.length();
  }
}
