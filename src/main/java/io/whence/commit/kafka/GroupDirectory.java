package io.whence.commit.kafka;

import com.google.common.collect.Lists;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupReadResult;
import io.whence.commit.GroupState;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/**
 * Lists a Kafka cluster's groups and reads their offsets. A group that cannot be read is reported
 * as a failure. A group that ACLs hide is omitted, as if it did not exist. Thread-safe.
 */
final class GroupDirectory {
  /**
   * The number of groups per OffsetFetch batch. Each batch needs only one request per coordinator.
   */
  private static final int BATCH_SIZE = HeapShare.CALLS.capacity(256 << 10, 500);

  private static final String CONSUMER_PROTOCOL = "consumer";

  private final ReconnectingAdmin admin;
  private final GroupFailures failures;
  private final OffsetsTopicLeaderCheck leaders;

  /** The size of a group in the last batch, which predicts the memory for the next one. */
  private volatile long meanOffsetsPerGroup = 32;

  GroupDirectory(ReconnectingAdmin admin, GroupFailures failures, OffsetsTopicLeaderCheck leaders) {
    this.admin = admin;
    this.failures = failures;
    this.leaders = leaders;
  }

  /**
   * Emits the groups whose IDs start with a prefix, including groups that have no committed
   * offsets, such as share groups. Fails if any of the groups cannot be read.
   */
  Uni<Collection<Group>> groups(String prefix, Deadline deadline, BrokerWait wait) {
    Predicate<GroupListing> hasSupportedType =
        group -> mayHaveOffsets(group) || kind(group) == GroupKind.SHARE;
    List<WhenceException> errors = new ArrayList<>();
    // One batch at a time, so that a call is rejected before it has fetched too much.
    return listGroups(
            hasSupportedType.and(group -> group.groupId().startsWith(prefix)),
            errors,
            deadline,
            wait)
        .invoke(() -> throwFirst(errors))
        .onItem()
        .transformToMulti(
            listings -> Multi.createFrom().iterable(Lists.partition(listings, BATCH_SIZE)))
        .onItem()
        .transformToUniAndConcatenate(batch -> readWithinMemory(batch, deadline, wait))
        .collect()
        .<Collection<Group>>in(ArrayList::new, Collection::addAll)
        .onFailure(KafkaException.class)
        .transform(failures::toClusterError);
  }

  /**
   * Emits the groups whose IDs match the filter, together with an error for each group that cannot
   * be read. Fails if there are errors and no group could be read.
   */
  Uni<GroupReadResult> groups(Predicate<String> filter, Deadline deadline, BrokerWait wait) {
    List<WhenceException> errors = new ArrayList<>();
    return listGroups(
            group -> mayHaveOffsets(group) && filter.test(group.groupId()), errors, deadline, wait)
        .chain(listings -> readOffsets(listings, errors, deadline, wait))
        .map(
            groups -> {
              if (groups.isEmpty()) {
                throwFirst(errors);
              }
              return new GroupReadResult(groups, errors);
            })
        .onFailure(KafkaException.class)
        .transform(failures::toClusterError);
  }

  private static void throwFirst(List<WhenceException> errors) {
    if (!errors.isEmpty()) {
      throw errors.get(0);
    }
  }

  private Uni<List<GroupListing>> listGroups(
      Predicate<GroupListing> filter,
      List<WhenceException> errors,
      Deadline deadline,
      BrokerWait wait) {
    // If a broker is unresponsive, ListGroups waits until its timeout. Limit ListGroups to half of
    // the remaining time, so that the other half is left for OffsetFetch.
    Deadline listingDeadline = deadline.within(deadline.remaining().dividedBy(2));
    return AdminCalls.send(
            wait, listingDeadline, () -> list(listingDeadline), PendingListing::responses)
        .map(listing -> filterListings(listing, filter, errors));
  }

  private Uni<List<Group>> readWithinMemory(
      List<GroupListing> listings, Deadline deadline, BrokerWait wait) {
    long expectedBytes =
        Math.min(
            HeapShare.scanBytes(),
            listings.size() * (meanOffsetsPerGroup + 1) * GroupFetch.OFFSET_BYTES);
    wait.memory().reserve(expectedBytes);
    List<WhenceException> errors = new ArrayList<>();
    return readOffsets(listings, errors, deadline, wait)
        .eventually(() -> wait.memory().release(expectedBytes))
        .invoke(
            groups -> {
              throwFirst(errors);
              long offsets = groups.stream().mapToLong(Group::offsetCount).sum();
              meanOffsetsPerGroup = offsets / listings.size();
              // The admin client's half is no longer held.
              wait.memory().reserve((offsets + listings.size()) * GroupFetch.OFFSET_BYTES / 2);
            });
  }

  private Uni<List<Group>> readOffsets(
      List<GroupListing> listings,
      List<WhenceException> errors,
      Deadline deadline,
      BrokerWait wait) {
    return AdminCalls.send(
            wait,
            deadline,
            () -> fetchOffsets(listings, deadline),
            batches -> batches.stream().flatMap(Batch::responses))
        .map(
            batches -> {
              List<Group> groups = new ArrayList<>();
              batches.forEach(batch -> read(batch, groups, errors));
              return groups;
            });
  }

  /**
   * The pending ListGroups result, and the pending description of {@code __consumer_offsets}. The
   * description reveals leaderless partitions, whose groups would be missing from the result.
   */
  private record PendingListing(
      ListGroupsResult groups, KafkaFuture<TopicDescription> offsetsTopic) {
    Stream<KafkaFuture<?>> responses() {
      return Stream.of(groups.valid(), groups.errors(), offsetsTopic);
    }
  }

  private PendingListing list(Deadline deadline) {
    ListGroupsOptions options = new ListGroupsOptions().timeoutMs(deadline.remainingMs());
    return new PendingListing(admin.client().listGroups(options), leaders.describe(deadline));
  }

  private List<GroupListing> filterListings(
      PendingListing listing, Predicate<GroupListing> filter, List<WhenceException> errors) {
    leaders.failure(listing.offsetsTopic()).ifPresent(errors::add);
    AdminFutures.result(listing.groups().errors())
        .forEach(error -> errors.add(failures.toClusterError(error)));
    return AdminFutures.result(listing.groups().valid()).stream().filter(filter).toList();
  }

  /** One OffsetFetch batch and its pending result. */
  private record Batch(List<GroupListing> groups, ListConsumerGroupOffsetsResult result) {
    Stream<KafkaFuture<?>> responses() {
      return groups.stream().map(group -> result.partitionsToOffsetAndMetadata(group.groupId()));
    }
  }

  private List<Batch> fetchOffsets(List<GroupListing> listings, Deadline deadline) {
    List<Batch> batches = new ArrayList<>();
    for (int from = 0; from < listings.size(); from += BATCH_SIZE) {
      List<GroupListing> batchGroups =
          listings.subList(from, Math.min(listings.size(), from + BATCH_SIZE));
      Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
      batchGroups.forEach(group -> specs.put(group.groupId(), new ListConsumerGroupOffsetsSpec()));
      batches.add(
          new Batch(
              batchGroups,
              admin
                  .client()
                  .listConsumerGroupOffsets(specs, OffsetReads.options(false, deadline))));
    }
    return batches;
  }

  /**
   * Returns whether a group can have committed offsets. Share groups and Kafka Connect workers
   * store their progress elsewhere.
   */
  private static boolean mayHaveOffsets(GroupListing group) {
    GroupType type = group.type().orElse(GroupType.CLASSIC);
    return switch (type) {
      case CONSUMER, STREAMS -> true;
      // Check the protocol directly, because isSimpleConsumerGroup() returns false if the broker
      // reports no group type. Brokers older than Kafka 3.8 report none.
      case CLASSIC -> group.protocol().isEmpty() || group.protocol().equals(CONSUMER_PROTOCOL);
      default -> false;
    };
  }

  private void read(Batch batch, List<Group> groups, List<WhenceException> errors) {
    for (GroupListing group : batch.groups()) {
      try {
        read(group, batch.result()).ifPresent(groups::add);
      } catch (WhenceException e) {
        errors.add(e);
      }
    }
  }

  private Optional<Group> read(GroupListing listing, ListConsumerGroupOffsetsResult result) {
    try {
      return Optional.of(
          OffsetReads.group(
              listing.groupId(),
              state(listing),
              AdminFutures.result(result.partitionsToOffsetAndMetadata(listing.groupId()))));
    } catch (RuntimeException e) {
      WhenceException failure = failures.ofGroup(e, listing.groupId());
      // The group was deleted, or hidden by an ACL, after it was listed.
      if (failure.reason() == ErrorReason.UNKNOWN_GROUP
          || failure.reason() == ErrorReason.NOT_AUTHORIZED) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  private static GroupState state(GroupListing group) {
    boolean empty =
        group
            .groupState()
            .filter(
                state ->
                    state == org.apache.kafka.common.GroupState.EMPTY
                        || state == org.apache.kafka.common.GroupState.DEAD)
            .isPresent();
    // ListGroups reports neither the member count nor the time of the last state change, so both
    // are -1 (unknown), except that an empty group has 0 members.
    return new GroupState(kind(group), empty ? 0 : -1, -1);
  }

  private static GroupKind kind(GroupListing group) {
    return KafkaMemberships.kind(
        group.type().orElse(GroupType.CLASSIC), group.protocol().isEmpty());
  }
}
