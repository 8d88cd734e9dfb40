package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.kafka.Deadline;
import io.whence.kafka.RenewedAdmin;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.Collection;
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
 * Reads all offsets of several groups with batched OffsetFetch requests. A stable read omits
 * partitions with a pending transactional commit. Such a group is retried briefly, then reported
 * with its offsets from before the transaction. Thread safety: one thread at a time.
 */
final class GroupFetch {
  private final RenewedAdmin admin;
  private final Deadline deadline;
  private final Deadline settling;
  private final BrokerWait wait;
  private final Map<String, Group> groups = new HashMap<>();
  private final Map<String, RuntimeException> failures = new HashMap<>();

  private record Responses(
      ListConsumerGroupOffsetsResult stable, ListConsumerGroupOffsetsResult latest) {
    Stream<KafkaFuture<?>> of(String group) {
      return Stream.of(
          stable.partitionsToOffsetAndMetadata(group), latest.partitionsToOffsetAndMetadata(group));
    }
  }

  GroupFetch(RenewedAdmin admin, Deadline deadline, BrokerWait wait) {
    this.admin = admin;
    this.deadline = deadline;
    this.settling = deadline.within(OffsetReads.SETTLING);
    this.wait = wait;
  }

  /** Emits this object once every group has a result. */
  Uni<GroupFetch> run(Collection<String> names) {
    return AdminCalls.send(
            wait, deadline, () -> send(names), sent -> names.stream().flatMap(sent::of))
        .map(responses -> names.stream().filter(name -> !read(name, responses)).toList())
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(
            overload -> {
              names.forEach(name -> failures.put(name, (WhenceException) overload));
              return List.of();
            })
        .chain(
            pending ->
                pending.isEmpty() || settling.isOver()
                    ? Uni.createFrom().item(this)
                    : wait.pause(Duration.ofNanos(OffsetReads.PAUSE_NANOS))
                        .chain(() -> run(pending)));
  }

  /** Returns a group, or throws its failure. */
  Group group(String name) {
    RuntimeException failure = failures.get(name);
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(groups.get(name), "the group was not requested");
  }

  private Responses send(Collection<String> names) {
    Map<String, ListConsumerGroupOffsetsSpec> specs = new HashMap<>();
    names.forEach(name -> specs.put(name, new ListConsumerGroupOffsetsSpec()));
    Admin client = admin.client();
    return new Responses(
        client.listConsumerGroupOffsets(specs, OffsetReads.options(true, deadline)),
        client.listConsumerGroupOffsets(specs, OffsetReads.options(false, deadline)));
  }

  /** Stores a group's result, and returns false if a transaction is pending. */
  private boolean read(String name, Responses responses) {
    try {
      Group latest = offsets(name, responses.latest());
      Group stable = offsets(name, responses.stable());
      boolean settled = latest.partitions().stream().allMatch(p -> stable.offset(p).isPresent());
      groups.put(name, settled ? stable : latest);
      return settled;
    } catch (RuntimeException e) {
      failures.put(name, e);
      return true;
    }
  }

  private static Group offsets(String name, ListConsumerGroupOffsetsResult response) {
    try {
      return OffsetReads.group(
          name, AdminCalls.result(response.partitionsToOffsetAndMetadata(name)));
    } catch (GroupIdNotFoundException e) {
      return OffsetReads.group(name, Map.of());
    }
  }
}
