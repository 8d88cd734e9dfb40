package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.commit.GroupsRead;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.ReconnectingAdmin;
import io.whence.model.ErrorReason;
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
 * Lists a Kafka cluster's groups and reads their offsets. Every unreadable group is reported as a
 * failure, except that groups hidden by ACLs count as absent. Thread-safe.
 */
final class GroupDirectory {
  /** The groups per OffsetFetch batch. Each batch needs only one request per coordinator. */
  private static final int BATCH_SIZE = 500;

  private static final String CONSUMERS = "consumer";

  private final ReconnectingAdmin admin;
  private final GroupFailures failures;
  private final OffsetsLeaders leaders;

  GroupDirectory(ReconnectingAdmin admin, GroupFailures failures, OffsetsLeaders leaders) {
    this.admin = admin;
    this.failures = failures;
    this.leaders = leaders;
  }

  /**
   * Emits the groups whose IDs start with a prefix, including share groups and others without
   * offsets. Fails if any cannot be read.
   */
  Uni<Collection<Group>> groups(String prefix, Deadline deadline, BrokerWait wait) {
    Predicate<GroupListing> listed =
        group -> mayHaveOffsets(group) || kind(group) == GroupKind.SHARE;
    return matching(listed.and(group -> group.groupId().startsWith(prefix)), deadline, wait)
        .map(
            read -> {
              if (!read.failures().isEmpty()) {
                throw read.failures().get(0);
              }
              return read.groups();
            });
  }

  /** Emits the readable groups and the failures of the others. Fails if none is readable. */
  Uni<GroupsRead> groups(Predicate<String> wanted, Deadline deadline, BrokerWait wait) {
    return matching(group -> mayHaveOffsets(group) && wanted.test(group.groupId()), deadline, wait);
  }

  private Uni<GroupsRead> matching(
      Predicate<GroupListing> wanted, Deadline deadline, BrokerWait wait) {
    // ListGroups waits for an unresponsive broker until it times out, so it gets only half of
    // the remaining time. The other half is reserved for OffsetFetch.
    Deadline listingDeadline = deadline.within(deadline.remaining().dividedBy(2));
    List<WhenceException> failed = new ArrayList<>();
    return AdminCalls.send(wait, listingDeadline, () -> list(listingDeadline), Listing::responses)
        .map(listing -> listed(listing, wanted, failed))
        .chain(
            listed ->
                AdminCalls.send(
                    wait,
                    deadline,
                    () -> fetchOffsets(listed, deadline),
                    batches -> batches.stream().flatMap(Batch::responses)))
        .map(
            batches -> {
              List<Group> groups = new ArrayList<>();
              batches.forEach(batch -> read(batch, groups, failed));
              if (groups.isEmpty() && !failed.isEmpty()) {
                throw failed.get(0);
              }
              return new GroupsRead(groups, failed);
            })
        .onFailure(KafkaException.class)
        .transform(failures::ofCluster);
  }

  private record Listing(ListGroupsResult groups, KafkaFuture<TopicDescription> offsetsTopic) {
    Stream<KafkaFuture<?>> responses() {
      return Stream.of(groups.valid(), groups.errors(), offsetsTopic);
    }
  }

  private Listing list(Deadline deadline) {
    ListGroupsOptions options = new ListGroupsOptions().timeoutMs(deadline.remainingMs());
    return new Listing(admin.client().listGroups(options), leaders.describe(deadline));
  }

  private List<GroupListing> listed(
      Listing listing, Predicate<GroupListing> wanted, List<WhenceException> failed) {
    leaders.failure(listing.offsetsTopic()).ifPresent(failed::add);
    AdminFutures.result(listing.groups().errors())
        .forEach(error -> failed.add(failures.ofCluster(error)));
    return AdminFutures.result(listing.groups().valid()).stream().filter(wanted).toList();
  }

  /** One OffsetFetch batch and its pending result. */
  private record Batch(List<GroupListing> listed, ListConsumerGroupOffsetsResult result) {
    Stream<KafkaFuture<?>> responses() {
      return listed.stream().map(group -> result.partitionsToOffsetAndMetadata(group.groupId()));
    }
  }

  private List<Batch> fetchOffsets(List<GroupListing> listed, Deadline deadline) {
    List<Batch> batches = new ArrayList<>();
    for (int from = 0; from < listed.size(); from += BATCH_SIZE) {
      List<GroupListing> batchGroups =
          listed.subList(from, Math.min(listed.size(), from + BATCH_SIZE));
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
      // isSimpleConsumerGroup() is false if the broker reports no group type, as before Kafka 3.8.
      case CLASSIC -> group.protocol().isEmpty() || group.protocol().equals(CONSUMERS);
      default -> false;
    };
  }

  private void read(Batch batch, List<Group> groups, List<WhenceException> failed) {
    for (GroupListing group : batch.listed()) {
      try {
        read(group, batch.result()).ifPresent(groups::add);
      } catch (WhenceException e) {
        failed.add(e);
      }
    }
  }

  private Optional<Group> read(GroupListing listed, ListConsumerGroupOffsetsResult result) {
    try {
      return Optional.of(
          OffsetReads.group(
              listed.groupId(),
              state(listed),
              AdminFutures.result(result.partitionsToOffsetAndMetadata(listed.groupId()))));
    } catch (RuntimeException e) {
      WhenceException failure = failures.ofGroup(e, listed.groupId());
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
    return new GroupState(kind(group), empty ? 0 : -1, -1);
  }

  private static GroupKind kind(GroupListing group) {
    return KafkaMemberships.kind(
        group.type().orElse(GroupType.CLASSIC), group.protocol().isEmpty());
  }
}
