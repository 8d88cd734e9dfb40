package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.protocol.fetch.PartitionErrors.Pace;
import io.whence.kafka.protocol.fetch.PartitionErrors.Reaction;
import io.whence.kafka.protocol.fetch.PartitionErrors.Step;
import io.whence.kafka.protocol.fetch.PartitionFetchState.Ticket;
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
 * Reads one Fetch response. It advances the positions of its partitions and collects the deliveries
 * for their feeds. Not thread-safe.
 */
final class FetchResponseReader {
  private final String broker;
  private final Map<TopicPartition, FetchedBounds> sessionBounds;
  private final long sentNanos;
  private final long nowMs;
  private final BatchWalk walk = new BatchWalk();
  private final List<Runnable> deliveries = new ArrayList<>();
  private final Map<TopicPartition, LeaderIdAndEpoch> movedLeaders = new HashMap<>();
  private final List<Redirect> redirects = new ArrayList<>();
  private boolean needsMetadata;
  private long bytes;
  private long records;

  /** A leader's choice of a follower to fetch from, with its own bounds. */
  record Redirect(PartitionFetchState partition, int brokerId, FetchedBounds bounds) {}

  /**
   * Creates a reader.
   *
   * @param broker the broker's name in error messages
   * @param sessionBounds the bounds that the broker has sent in this session and will not repeat;
   *     the reader updates them
   * @param sentNanos when the request was sent
   */
  FetchResponseReader(
      String broker, Map<TopicPartition, FetchedBounds> sessionBounds, long sentNanos, long nowMs) {
    this.broker = broker;
    this.sessionBounds = sessionBounds;
    this.sentNanos = sentNanos;
    this.nowMs = nowMs;
  }

  void read(Ticket ticket, PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    if (ticket.replica() != null
        && (error != Errors.NONE || FetchResponse.isDivergingEpoch(data))) {
      if (ticket.isCurrent()) {
        ticket.state().rejectReplica(nowMs); // Only the leader may truncate or move a replica.
      }
      return;
    }
    if (error != Errors.NONE) {
      if (ticket.isCurrent()) {
        failed(ticket.state(), error, data);
      }
      return;
    }

    FetchedBounds bounds =
        new FetchedBounds(
            data.logStartOffset(),
            data.highWatermark(),
            data.lastStableOffset(),
            ticket.leaderEpoch(),
            sentNanos);
    // The broker caches these even with a divergence, and does not repeat them after the
    // truncation.
    sessionBounds.put(ticket.state().partition(), bounds);
    if (FetchResponse.isDivergingEpoch(data)) {
      if (ticket.isCurrent()) {
        diverged(ticket.state(), data);
      }
    } else if (FetchResponse.isPreferredReplica(data)) {
      redirects.add(new Redirect(ticket.state(), data.preferredReadReplica(), bounds));
    } else if (ticket.isCurrent()) {
      fetched(ticket, buffer(data), leaderBounds(ticket, bounds));
    } else if (ticket.replica() == null) {
      ticket.state().useLeader();
    }
  }

  /**
   * Replaces a follower's bounds with the leader's. A leader that serves a fetch ends its redirect.
   */
  private FetchedBounds leaderBounds(Ticket ticket, FetchedBounds reported) {
    ReadReplica replica = ticket.replica();
    if (replica != null) {
      return replica.responded(reported.highWatermark(), nowMs);
    }
    ticket.state().useLeader();
    return reported;
  }

  List<Redirect> redirects() {
    return redirects;
  }

  /** Confirms a partition that an incremental response omitted because it has not changed. */
  void unchanged(Ticket ticket) {
    FetchedBounds known = sessionBounds.get(ticket.state().partition());
    if (known == null || !ticket.isCurrent()) {
      return;
    }
    FetchedBounds confirmed =
        leaderBounds(
            ticket, known.asOf(Math.max(known.leaderEpoch(), ticket.leaderEpoch()), sentNanos));
    ticket.state().advance(ticket.position(), confirmed.highWatermark());
    deliver(ticket.state(), feed -> feed.unchanged(confirmed));
  }

  /** Handles a partition that the broker omitted because of a quota. */
  void throttled(Ticket ticket) {
    if (ticket.isCurrent()) {
      deliver(ticket.state(), PartitionFeed::throttled);
    }
  }

  private static ByteBuffer buffer(PartitionData data) {

    return ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer().slice();
  }

  private void fetched(Ticket ticket, ByteBuffer buffer, FetchedBounds bounds) {
    bytes += buffer.remaining();
    walk.walk(buffer, ticket.position());
    records += walk.records();
    if (walk.end() == 0 && buffer.hasRemaining()) {
      if (ticket.replica() != null && walk.fault().isPresent()) {
        ticket.state().rejectReplica(nowMs);
      } else {
        unreadable(ticket.state());
      }
      return;
    }
    ByteBuffer batches = buffer.slice(0, walk.end());
    ticket.state().advance(walk.next(), bounds.highWatermark());
    deliver(ticket.state(), feed -> feed.fetched(batches, bounds));
  }

  private void unreadable(PartitionFetchState state) {
    ErrorReason reason =
        walk.isOldFormat() ? ErrorReason.UNSUPPORTED_FORMAT : ErrorReason.DAMAGED_LOG;
    String what = walk.fault().map(BatchFault::toString).orElse("incomplete batch");
    KafkaFault fault = new KafkaFault(reason, "fetched from " + broker + ": " + what);
    // An incomplete batch ended a full response, and will start the next one.
    state.fail(fault, walk.fault().isPresent() ? Pace.SLOWEST : Pace.QUICK, nowMs);
  }

  private void diverged(PartitionFetchState state, PartitionData data) {
    int epoch = data.divergingEpoch().epoch();
    long end = data.divergingEpoch().endOffset();
    state.forgetPosition();
    // Backs off in case the feed does not truncate and diverges again.
    state.delay(Pace.QUICK, nowMs);
    deliver(state, feed -> feed.diverged(epoch, end));
    requestPosition(state);
  }

  private void failed(PartitionFetchState state, Errors error, PartitionData data) {
    Reaction reaction = PartitionErrors.reactionTo(error);
    state.fail(LeaderMetadata.fault(broker, error), reaction.pace(), nowMs);
    if (reaction.step() == Step.RESET_OFFSET) {
      state.forgetPosition();
      deliver(state, PartitionFeed::outOfRange);
      requestPosition(state);
    } else if (reaction.step() == Step.FIND_LEADER) {
      findLeader(state, data);
    }
  }

  private void findLeader(PartitionFetchState state, PartitionData data) {
    int leader = data.currentLeader().leaderId();
    if (leader < 0) {
      needsMetadata = true;
    } else {
      int epoch = data.currentLeader().leaderEpoch();
      movedLeaders.put(
          state.partition(), new LeaderIdAndEpoch(Optional.of(leader), Optional.of(epoch)));
    }
  }

  private void requestPosition(PartitionFetchState state) {
    int generation = state.expectPosition();
    deliveries.add(state.feed().position(generation));
  }

  private void deliver(PartitionFetchState state, Consumer<PartitionFeed> call) {
    deliveries.add(state.feed().delivery(state.generation(), call));
  }

  /** Returns the worker's tasks, in order. */
  List<Runnable> deliveries() {
    return deliveries;
  }

  /** Returns the leader hints in the response. */
  Map<TopicPartition, LeaderIdAndEpoch> movedLeaders() {
    return movedLeaders;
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
