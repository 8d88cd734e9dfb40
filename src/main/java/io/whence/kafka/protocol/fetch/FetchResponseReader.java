package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.protocol.fetch.PartitionErrors.Action;
import io.whence.kafka.protocol.fetch.PartitionErrors.Recovery;
import io.whence.kafka.protocol.fetch.PartitionErrors.RetryDelay;
import io.whence.kafka.protocol.fetch.PartitionFetchState.RequestedPartition;
import io.whence.model.ErrorReason;
import io.whence.record.BatchFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.Metadata.LeaderIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads one Fetch response. It advances each partition's fetch position and collects
 * <i>deliveries</i>: tasks that pass the results to the partition's {@link PartitionFeed} callback
 * on the worker thread. Not thread-safe.
 */
final class FetchResponseReader {
  private final String broker;
  private final Map<TopicPartition, FetchedBounds> sessionBounds;
  private final long sentNanos;
  private final long nowMs;
  private final BatchHeaderScanner scanner = new BatchHeaderScanner();
  private final List<Runnable> deliveries = new ArrayList<>();
  private final Map<TopicPartition, LeaderIdAndEpoch> newLeaders = new HashMap<>();
  private final List<Redirect> redirects = new ArrayList<>();
  private boolean needsMetadata;
  private long bytes;
  private long records;

  /**
   * A leader's response that names a preferred read replica, together with the leader's log bounds.
   */
  record Redirect(PartitionFetchState partition, int brokerId, FetchedBounds bounds) {}

  /**
   * Creates a reader.
   *
   * @param broker the broker's name in error messages
   * @param sessionBounds the log bounds (log start offset, high watermark and last stable offset)
   *     that the broker last reported for each partition in this Fetch session. They are cached
   *     because incremental responses omit unchanged partitions. The reader updates this map
   * @param sentNanos when the request was sent
   */
  FetchResponseReader(
      String broker, Map<TopicPartition, FetchedBounds> sessionBounds, long sentNanos, long nowMs) {
    this.broker = broker;
    this.sessionBounds = sessionBounds;
    this.sentNanos = sentNanos;
    this.nowMs = nowMs;
  }

  void read(RequestedPartition requested, PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    if (requested.replica() != null
        && (error != Errors.NONE || FetchResponse.isDivergingEpoch(data))) {
      if (requested.isCurrent()) {
        // Only the leader may truncate or reset the local log.
        requested.state().rejectReplica(nowMs);
      }
      return;
    }
    if (error != Errors.NONE) {
      if (requested.isCurrent()) {
        handleError(requested.state(), error, data);
      }
      return;
    }

    FetchedBounds bounds =
        new FetchedBounds(
            data.logStartOffset(),
            data.highWatermark(),
            data.lastStableOffset(),
            requested.leaderEpoch(),
            sentNanos);
    // Cache the bounds even if the response reports divergence. The broker's Fetch session treats
    // them as already sent, and does not repeat them after the local log is truncated.
    sessionBounds.put(requested.state().partition(), bounds);
    if (FetchResponse.isDivergingEpoch(data)) {
      if (requested.isCurrent()) {
        diverged(requested.state(), data);
      }
    } else if (FetchResponse.isPreferredReplica(data)) {
      redirects.add(new Redirect(requested.state(), data.preferredReadReplica(), bounds));
    } else if (requested.isCurrent()) {
      fetched(requested, buffer(data), leaderBounds(requested, bounds));
    } else if (requested.replica() == null) {
      requested.state().useLeader();
    }
  }

  /**
   * Returns the log bounds to deliver with a response. For a follower's response, these are bounds
   * that the leader reported earlier. If the leader itself served the records, this method also
   * stops fetching from the follower.
   */
  private FetchedBounds leaderBounds(RequestedPartition requested, FetchedBounds reported) {
    ReadReplica replica = requested.replica();
    if (replica != null) {
      return replica.onFollowerResponse(reported.highWatermark(), nowMs);
    }
    requested.state().useLeader();
    return reported;
  }

  List<Redirect> redirects() {
    return redirects;
  }

  /**
   * Handles a partition that an incremental response omitted because it has not changed, by
   * reporting that its cached bounds are still current.
   */
  void unchanged(RequestedPartition requested) {
    FetchedBounds cachedBounds = sessionBounds.get(requested.state().partition());
    if (cachedBounds == null || !requested.isCurrent()) {
      return;
    }
    FetchedBounds currentBounds =
        leaderBounds(
            requested,
            cachedBounds.asOf(
                Math.max(cachedBounds.leaderEpoch(), requested.leaderEpoch()), sentNanos));
    requested.state().advance(requested.position(), currentBounds.highWatermark());
    deliver(requested.state(), feed -> feed.unchanged(currentBounds));
  }

  /** Handles a partition that the broker omitted because of a quota. */
  void throttled(RequestedPartition requested) {
    if (requested.isCurrent()) {
      deliver(requested.state(), PartitionFeed::throttled);
    }
  }

  private static ByteBuffer buffer(PartitionData data) {

    return ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer().slice();
  }

  private void fetched(RequestedPartition requested, ByteBuffer buffer, FetchedBounds bounds) {
    bytes += buffer.remaining();
    scanner.scan(buffer, requested.position());
    records += scanner.recordCount();
    if (scanner.end() == 0 && buffer.hasRemaining()) {
      if (requested.replica() != null && scanner.fault().isPresent()) {
        requested.state().rejectReplica(nowMs);
      } else {
        handleUnreadableBatch(requested.state());
      }
      return;
    }
    ByteBuffer batches = buffer.slice(0, scanner.end());
    requested.state().advance(scanner.next(), bounds.highWatermark());
    deliver(requested.state(), feed -> feed.fetched(batches, bounds));
  }

  private void handleUnreadableBatch(PartitionFetchState state) {
    ErrorReason reason =
        scanner.isOldFormat() ? ErrorReason.UNSUPPORTED_FORMAT : ErrorReason.DAMAGED_LOG;
    String problem = scanner.fault().map(BatchFault::toString).orElse("incomplete batch");
    KafkaFault fault = new KafkaFault(reason, "fetched from " + broker + ": " + problem);
    // If the batch is only incomplete, the broker cut it off at the response size limit. The next
    // response starts with that batch, so retry quickly.
    state.fail(fault, scanner.fault().isPresent() ? RetryDelay.SLOWEST : RetryDelay.QUICK, nowMs);
  }

  private void diverged(PartitionFetchState state, PartitionData data) {
    int epoch = data.divergingEpoch().epoch();
    long end = data.divergingEpoch().endOffset();
    state.invalidatePosition();
    // Back off, so that a feed that fails to truncate its log does not cause a busy loop.
    state.delay(RetryDelay.QUICK, nowMs);
    deliver(state, feed -> feed.diverged(epoch, end));
    requestPosition(state);
  }

  private void handleError(PartitionFetchState state, Errors error, PartitionData data) {
    Recovery recovery = PartitionErrors.recoveryFor(error);
    state.fail(LeaderMetadata.fault(broker, error), recovery.retryDelay(), nowMs);
    if (recovery.action() == Action.RESET_OFFSET) {
      state.invalidatePosition();
      deliver(state, PartitionFeed::outOfRange);
      requestPosition(state);
    } else if (recovery.action() == Action.FIND_LEADER) {
      findLeader(state, data);
    }
  }

  private void findLeader(PartitionFetchState state, PartitionData data) {
    int leader = data.currentLeader().leaderId();
    if (leader < 0) {
      needsMetadata = true;
    } else {
      int epoch = data.currentLeader().leaderEpoch();
      newLeaders.put(
          state.partition(), new LeaderIdAndEpoch(Optional.of(leader), Optional.of(epoch)));
    }
  }

  private void requestPosition(PartitionFetchState state) {
    int generation = state.markPositionRequested();
    deliveries.add(state.feed().positionTask(generation));
  }

  void deliver(PartitionFetchState state, Consumer<PartitionFeed> call) {
    deliveries.add(state.feed().deliveryTask(state.generation(), call));
  }

  /**
   * Returns the tasks that deliver this response to the feeds. The worker must run them in order.
   */
  List<Runnable> deliveries() {
    return deliveries;
  }

  /** Returns the new leaders that the response named for partitions whose leader changed. */
  Map<TopicPartition, LeaderIdAndEpoch> newLeaders() {
    return newLeaders;
  }

  /** Returns whether a leader changed and the response did not name the new one. */
  boolean needsMetadata() {
    return needsMetadata;
  }

  /** Returns the number of records, including transaction markers. */
  long records() {
    return records;
  }

  long bytes() {
    return bytes;
  }
}
