package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Reads all offsets of several groups with batched OffsetFetch requests. Each group is fetched both
 * with and without {@code requireStable}. A partition that is missing only from the stable response
 * has a pending transactional commit. In that case the fetch is retried for a short time. If the
 * transaction is still open after that, the group is reported with the offsets that it had before
 * the transaction. Not thread-safe.
 */
final class GroupFetch {
  /** The heap of a committed offset in the admin client's result and in its {@link Group}. */
  static final long OFFSET_BYTES = 200;

  /** The first batch. Each takes four round trips, so they grow while the groups are small. */
  private static final int GROUPS_PER_REQUEST = 100;

  private static final int OFFSETS_PER_REQUEST = 20_000;

  /**
   * The maximum number of offsets to fetch, which bounds memory use. Whence's API also limits the
   * partitions per call, but that limit is checked only after the offsets have been fetched.
   */
  private static final int MAX_OFFSETS = 500_000;

  private final ReconnectingAdmin admin;
  private final Duration timeout;
  private final BrokerWait wait;
  private final Map<String, Group> groups = new HashMap<>();
  private final Map<String, RuntimeException> failures = new HashMap<>();

  private record Responses(
      ListConsumerGroupOffsetsResult stable, ListConsumerGroupOffsetsResult latest) {
    Stream<KafkaFuture<?>> futuresFor(String group) {
      return Stream.of(
          stable.partitionsToOffsetAndMetadata(group), latest.partitionsToOffsetAndMetadata(group));
    }
  }

  GroupFetch(ReconnectingAdmin admin, Duration timeout, BrokerWait wait) {
    this.admin = admin;
    this.timeout = timeout;
    this.wait = wait;
  }

  /** Fetches the offsets. The {@code Uni} yields this instance once every group has a result. */
  Uni<GroupFetch> run(List<String> names) {
    long offsets = groups.values().stream().mapToLong(Group::offsetCount).sum();
    if (offsets > MAX_OFFSETS) {
      throw WhenceException.of(
          ErrorReason.LIMIT_EXCEEDED,
          "the groups have more than "
              + MAX_OFFSETS
              + " committed offsets; query fewer groups per call",
          "limit",
          MAX_OFFSETS);
    }
    long fitting =
        Math.min(4L * groups.size(), (long) OFFSETS_PER_REQUEST * groups.size() / (offsets + 1));
    int count = (int) Math.min(names.size(), Math.max(GROUPS_PER_REQUEST, fitting));
    Deadline deadline = Deadline.in(timeout);
    Uni<GroupFetch> firstBatch =
        fetch(
            names.subList(0, count), deadline, deadline.within(OffsetReads.OPEN_TRANSACTION_WAIT));
    return count == names.size()
        ? firstBatch
        : firstBatch.chain(() -> run(names.subList(count, names.size())));
  }

  private Uni<GroupFetch> fetch(List<String> names, Deadline deadline, Deadline stableDeadline) {
    return AdminCalls.send(
            wait,
            deadline,
            () -> send(names, deadline),
            responses -> names.stream().flatMap(responses::futuresFor))
        .map(responses -> names.stream().filter(name -> !storeResult(name, responses)).toList())
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(
            overload -> {
              names.forEach(name -> failures.put(name, (WhenceException) overload));
              return List.of();
            })
        .chain(
            pending ->
                pending.isEmpty() || stableDeadline.isExpired()
                    ? Uni.createFrom().item(this)
                    : wait.pause(Duration.ofNanos(OffsetReads.RETRY_PAUSE_NANOS))
                        .chain(() -> fetch(pending, deadline, stableDeadline)));
  }

  /** Returns the fetched offsets of a group, or throws the error with which its fetch failed. */
  Group group(String name) {
    RuntimeException failure = failures.get(name);
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(groups.get(name), "the group was not requested");
  }

  private Responses send(List<String> names, Deadline deadline) {
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    names.forEach(name -> specs.put(name, new ListConsumerGroupOffsetsSpec()));
    Admin client = admin.client();
    return new Responses(
        client.listConsumerGroupOffsets(specs, OffsetReads.options(true, deadline)),
        client.listConsumerGroupOffsets(specs, OffsetReads.options(false, deadline)));
  }

  /**
   * Stores a group's offsets or error. Returns false if the group has a pending transactional
   * commit and should be fetched again.
   */
  private boolean storeResult(String name, Responses responses) {
    try {
      Group latest = offsets(name, responses.latest());
      Group stable = offsets(name, responses.stable());
      boolean isStable = latest.partitions().stream().allMatch(p -> stable.offset(p).isPresent());
      if (!groups.containsKey(name)) {
        wait.memory().reserve(latest.offsetCount() * OFFSET_BYTES);
      }
      groups.put(name, isStable ? stable : latest);
      return isStable;
    } catch (RuntimeException e) {
      failures.put(name, e);
      return true;
    }
  }

  private static Group offsets(String name, ListConsumerGroupOffsetsResult response) {
    try {
      return OffsetReads.group(
          name, AdminFutures.result(response.partitionsToOffsetAndMetadata(name)));
    } catch (GroupIdNotFoundException e) {
      return OffsetReads.group(name, Map.of());
    }
  }
}
