package io.whence.commit;

import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A group's state and members according to its coordinator. Immutable. */
public record Membership(GroupKind kind, State state, List<Member> members) {
  /** The membership of a group that does not exist on the coordinator. */
  public static final Membership ABSENT = new Membership(GroupKind.SIMPLE, State.DEAD, List.of());

  private static final int MAX_MEMBERS_IN_SUMMARY = 10;
  private static final int MAX_TOPICS_IN_SUMMARY = 5;

  /** Kafka's group states, with Kafka's names. */
  public enum State {
    UNKNOWN,
    EMPTY,
    STABLE,
    PREPARING_REBALANCE,
    COMPLETING_REBALANCE,
    ASSIGNING,
    RECONCILING,
    NOT_READY,
    DEAD
  }

  /** An active member and its assigned partitions. Only a static member has an instance ID. */
  public record Member(
      String id,
      String clientId,
      String host,
      List<TopicPartition> assignment,
      Optional<String> instanceId) {
    public Member(String id, String clientId, String host, List<TopicPartition> assignment) {
      this(id, clientId, host, assignment, Optional.empty());
    }

    /**
     * Sorts the partitions and removes the leading slash that brokers include in the host, as in
     * {@code /10.0.0.1}.
     */
    public Member {
      host = host.startsWith("/") ? host.substring(1) : host;
      assignment =
          assignment.stream()
              .sorted(
                  Comparator.comparing(TopicPartition::topic)
                      .thenComparingInt(TopicPartition::partition))
              .toList();
    }

    private List<String> topics() {
      return assignment.stream().map(TopicPartition::topic).distinct().toList();
    }

    private String summary() {
      List<String> topics = topics();
      int more = topics.size() - MAX_TOPICS_IN_SUMMARY;
      String topicList =
          topics.stream().limit(MAX_TOPICS_IN_SUMMARY).collect(Collectors.joining(", "));
      return "%s (client %s at %s, topics: %s%s)"
          .formatted(
              id,
              clientId,
              host,
              topics.isEmpty() ? "none" : topicList,
              more > 0 ? " and " + more + " more" : "");
    }
  }

  public Membership {
    members = List.copyOf(members);
  }

  /**
   * Returns whether the group is known to have no members, not even members that are still joining.
   */
  public boolean isInactive() {
    return state == State.EMPTY || state == State.DEAD;
  }

  /** Maps each assigned partition to the member that it is assigned to. */
  public Map<TopicPartition, Member> owners() {
    Map<TopicPartition, Member> owners = new HashMap<>();
    members.forEach(
        member -> member.assignment().forEach(partition -> owners.put(partition, member)));
    return owners;
  }

  /**
   * Returns the given topics that have no partition assigned to any member. Returns an empty list
   * unless the group is stable, because assignments are incomplete during a rebalance.
   */
  public List<String> unsubscribedTopics(List<String> topics) {
    if (state != State.STABLE) {
      return List.of();
    }
    Set<String> assigned = new HashSet<>();
    members.forEach(member -> assigned.addAll(member.topics()));
    return topics.stream().filter(topic -> !assigned.contains(topic)).toList();
  }

  /** Fails with {@code UNSUPPORTED} for a share group. */
  public void rejectShareGroup(String group) {
    if (kind == GroupKind.SHARE) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "group '"
              + group
              + "' is a share group, which Whence cannot change; use kafka-share-groups.sh",
          "group",
          group);
    }
  }

  /** Formats the first few members for use in an error or warning message. */
  public static String summary(List<Member> members) {
    String shown =
        members.stream()
            .limit(MAX_MEMBERS_IN_SUMMARY)
            .map(Member::summary)
            .collect(Collectors.joining("; "));
    int more = members.size() - MAX_MEMBERS_IN_SUMMARY;
    return more > 0 ? shown + "; and " + more + " more" : shown;
  }

  /** Returns a sentence to append to the {@link #summary}, if any member is static. */
  public static String staticMemberAdvice(List<Member> members) {
    String instances =
        members.stream()
            .flatMap(member -> member.instanceId().stream())
            .limit(MAX_MEMBERS_IN_SUMMARY)
            .collect(Collectors.joining(", "));
    return instances.isEmpty()
        ? ""
        : ". A static member (group.instance.id %s) stays after it stops, until its session ends; retry then, or use reset --wait"
            .formatted(instances);
  }
}
