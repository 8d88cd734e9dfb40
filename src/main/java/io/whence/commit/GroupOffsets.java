package io.whence.commit;

import io.smallrye.mutiny.Uni;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The committed offsets of one source (a Kafka cluster, an archived log directory or Whence's
 * embedded log store). Reads return durable state and a consistent snapshot of each group. Writes
 * to a read-only source fail with {@code READ_ONLY_SOURCE}. Thread-safe.
 */
public interface GroupOffsets {
  /** Returns warnings for the operator, such as unreadable groups. */
  default List<String> warnings() {
    return List.of();
  }

  /** Returns a group's current state, or empty if it has no committed offsets. */
  Optional<Group> group(String group);

  /** Returns all groups, unordered. Each is a snapshot taken during the call. */
  Collection<Group> groups();

  /** Reads several groups as {@link #group} does, without blocking on a broker. */
  default Uni<FetchedGroups> fetch(Collection<String> groups, BrokerWait wait) {
    FetchedGroups local = this::group;
    return Uni.createFrom().item(local);
  }

  /** Reads the groups whose names start with a prefix, without blocking on a broker. */
  default Uni<Collection<Group>> fetchAll(String prefix, BrokerWait wait) {
    return Uni.createFrom()
        .item(groups().stream().filter(group -> group.name().startsWith(prefix)).toList());
  }

  /** Reads the start offsets and lag of share groups. Each group fails independently. */
  default Uni<FetchedShareGroups> fetchShareGroups(Collection<String> groups, BrokerWait wait) {
    FetchedShareGroups none = name -> List.of();
    return Uni.createFrom().item(none);
  }

  /** Reads the state and members of several groups. Each group fails independently. */
  default Uni<DescribedGroups> describe(Collection<String> groups, BrokerWait wait) {
    DescribedGroups none = name -> Optional.empty();
    return Uni.createFrom().item(none);
  }

  /** Returns the state that this source shares with other nodes, or empty outside cluster mode. */
  default Optional<SharedState> sharedState() {
    return Optional.empty();
  }

  /** Runs a commit that another node has authorized and forwarded. */
  default CompletionStage<byte[]> serveForwarded(byte[] message, Cancellation cancellation) {
    throw WhenceException.of(ErrorReason.UNSUPPORTED, "this source accepts no forwarded commits");
  }

  /** Returns a warning for each commit guarantee that this source currently cannot provide. */
  default List<String> commitWarnings() {
    return List.of();
  }

  /**
   * Reads the groups with matching names in batches. Each group fails independently.
   *
   * @throws io.whence.model.WhenceException if none can be read
   */
  default GroupsRead groups(Predicate<String> wanted) {
    return new GroupsRead(
        groups().stream().filter(group -> wanted.test(group.name())).toList(), List.of());
  }

  /** Returns the expiry in epoch milliseconds, or empty if it is unknown or there is none. */
  OptionalLong expiresAtMs(Group group, CommittedOffset offset);

  /** Returns up to {@code limit} changes of an offset, newest first. Blocks on I/O. */
  List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation);

  /** Like {@link #history}, but lets a source share one expensive read among partitions. */
  default Function<TopicPartition, List<OffsetChange>> histories(
      String group, int limit, Cancellation cancellation) {
    return partition -> history(group, partition, limit, cancellation);
  }

  /**
   * Starts a commit without waiting for fsync. The reply reports when it is durable.
   *
   * @param cancellation checked only until the commit starts
   * @return fails with {@code DEADLINE_EXCEEDED} if the commit never started
   * @throws io.whence.model.WhenceException if the whole request is rejected
   */
  CommitReply commit(CommitRequest request, Cancellation cancellation);

  /**
   * Deletes offsets atomically, and completes once the deletion is durable. Cancellation applies
   * only until the deletion starts. Partitions without an offset are unchanged.
   */
  CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation);

  /**
   * Deletes a group's offsets, and completes once the deletion is durable. Cancellation applies
   * only until the deletion starts.
   *
   * @return the number deleted; fails with {@code UNKNOWN_GROUP} if there is no such group
   */
  CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation);
}
