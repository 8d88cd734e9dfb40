package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.commit.OffsetRequests.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * One group's read of committed offsets and log bounds in a {@link SharedReadSession}. The I/O
 * thread fills the snapshot, and the caller sees it only once every part has succeeded.
 */
final class GroupRead {
  private final String group;
  private final List<Part> parts = new ArrayList<>();
  private final Snapshot snapshot = new Snapshot(new HashMap<>(), new HashMap<>(), new HashMap<>());
  private final CompletableFuture<Optional<Snapshot>> result = new CompletableFuture<>();
  private int completedParts;

  /** Requests are sent in this order, so that a log start never exceeds the log end. */
  enum Kind {
    LATEST_OFFSETS,
    STABLE_OFFSETS,
    LOG_STARTS,
    LOG_ENDS
  }

  /** The partitions that a read needs from one request. */
  record Part(GroupRead read, Node broker, Kind kind, List<TopicPartition> partitions) {}

  GroupRead(String group) {
    this.group = group;
  }

  /** Must be called before the read is submitted. */
  void addPart(Node broker, Kind kind, List<TopicPartition> partitions) {
    parts.add(new Part(this, broker, kind, partitions));
  }

  String group() {
    return group;
  }

  List<Part> parts() {
    return parts;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  boolean isDone() {
    return result.isDone();
  }

  void completePart() {
    if (++completedParts == parts.size()) {
      result.complete(Optional.of(snapshot));
    }
  }

  /** Makes the caller repeat the read with its own requests, which report any error. */
  void fallBack() {
    result.complete(Optional.empty());
  }

  /** Returns empty if the caller must fall back. */
  Optional<Snapshot> await(Deadline deadline) {
    try {
      return result.get(deadline.remainingMs(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // Only a timeout is possible, because the future never fails.
    }
    fallBack();
    return Optional.empty();
  }
}
