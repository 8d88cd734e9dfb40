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
 * Reads one answer of a broker: moves the positions of its partitions on, and gathers what their
 * feeds get. Thread safety: single-writer.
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
  private boolean leaderWanted;
  private long bytes;
  private long records;

  /** A leader's choice of a follower to fetch from, with its own bounds. */
  record Redirect(PartitionFetchState partition, int brokerId, FetchedBounds bounds) {}

  /**
   * Makes a reader.
   *
   * @param broker who answers, for people
   * @param sessionBounds the bounds that the broker has told in this session, which it takes to be
   *     known; whatever it tells is added
   * @param sentNanos when the question was sent
   * @param nowMs the time, for delays
   */
  FetchResponseReader(
      String broker, Map<TopicPartition, FetchedBounds> sessionBounds, long sentNanos, long nowMs) {
    this.broker = broker;
    this.sessionBounds = sessionBounds;
    this.sentNanos = sentNanos;
    this.nowMs = nowMs;
  }

  /** Reads what is said of a partition. */
  void read(Ticket ticket, PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    if (ticket.replica() != null
        && (error != Errors.NONE || FetchResponse.isDivergingEpoch(data))) {
      if (ticket.isCurrent()) {
        ticket.followed().rejectReplica(nowMs); // Only the leader may truncate or move a replica.
      }
      return;
    }
    if (error != Errors.NONE) {
      if (ticket.isCurrent()) {
        failed(ticket.followed(), error, data);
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
    sessionBounds.put(ticket.followed().partition(), bounds);
    if (FetchResponse.isDivergingEpoch(data)) {
      if (ticket.isCurrent()) {
        diverged(ticket.followed(), data);
      }
    } else if (FetchResponse.isPreferredReplica(data)) {
      redirects.add(new Redirect(ticket.followed(), data.preferredReadReplica(), bounds));
    } else if (ticket.isCurrent()) {
      fetched(ticket, buffer(data), leaderBounds(ticket, bounds));
    } else if (ticket.replica() == null) {
      ticket.followed().useLeader();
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
    ticket.followed().useLeader();
    return reported;
  }

  List<Redirect> redirects() {
    return redirects;
  }

  /** Nothing is said of a partition, so that nothing has changed. */
  void unchanged(Ticket ticket) {
    FetchedBounds known = sessionBounds.get(ticket.followed().partition());
    if (known == null || !ticket.isCurrent()) {
      return;
    }
    FetchedBounds confirmed =
        leaderBounds(
            ticket, known.asOf(Math.max(known.leaderEpoch(), ticket.leaderEpoch()), sentNanos));
    ticket.followed().advance(ticket.position(), confirmed.highWatermark());
    deliver(ticket.followed(), feed -> feed.unchanged(confirmed));
  }

  /** Handles a partition that the broker omitted because of a quota. */
  void throttled(Ticket ticket) {
    if (ticket.isCurrent()) {
      deliver(ticket.followed(), PartitionFeed::throttled);
    }
  }

  private static ByteBuffer buffer(PartitionData data) {
    // Ours from here on: no record class of Kafka's leaves this line.
    return ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer().slice();
  }

  private void fetched(Ticket ticket, ByteBuffer buffer, FetchedBounds bounds) {
    bytes += buffer.remaining();
    walk.walk(buffer, ticket.position());
    records += walk.records();
    if (walk.end() == 0 && buffer.hasRemaining()) {
      if (ticket.replica() != null && walk.fault().isPresent()) {
        ticket.followed().rejectReplica(nowMs);
      } else {
        unreadable(ticket.followed());
      }
      return;
    }
    ByteBuffer batches = buffer.slice(0, walk.end());
    ticket.followed().advance(walk.next(), bounds.highWatermark());
    deliver(ticket.followed(), feed -> feed.fetched(batches, bounds));
  }

  private void unreadable(PartitionFetchState followed) {
    ErrorReason reason =
        walk.isOldFormat() ? ErrorReason.UNSUPPORTED_FORMAT : ErrorReason.DAMAGED_LOG;
    String what = walk.fault().map(BatchFault::toString).orElse("incomplete batch");
    KafkaFault fault = new KafkaFault(reason, "fetched from " + broker + ": " + what);
    // Without a fault it was the last of a full answer, and is the first of the next one.
    followed.fail(fault, walk.fault().isPresent() ? Pace.SLOWEST : Pace.QUICK, nowMs);
  }

  private void diverged(PartitionFetchState followed, PartitionData data) {
    int epoch = data.divergingEpoch().epoch();
    long end = data.divergingEpoch().endOffset();
    followed.forgetPosition();
    // Ends by itself, but for feeds that don't cut.
    followed.delay(Pace.QUICK, nowMs);
    deliver(followed, feed -> feed.diverged(epoch, end));
    askPosition(followed);
  }

  private void failed(PartitionFetchState followed, Errors error, PartitionData data) {
    Reaction reaction = PartitionErrors.reactionTo(error);
    followed.fail(LeaderMetadata.fault(broker, error), reaction.pace(), nowMs);
    if (reaction.step() == Step.RESET_OFFSET) {
      followed.forgetPosition();
      deliver(followed, PartitionFeed::outOfRange);
      askPosition(followed);
    } else if (reaction.step() == Step.FIND_LEADER) {
      findLeader(followed, data);
    }
  }

  private void findLeader(PartitionFetchState followed, PartitionData data) {
    int leader = data.currentLeader().leaderId();
    if (leader < 0) {
      leaderWanted = true;
    } else {
      int epoch = data.currentLeader().leaderEpoch();
      movedLeaders.put(
          followed.partition(), new LeaderIdAndEpoch(Optional.of(leader), Optional.of(epoch)));
    }
  }

  private void askPosition(PartitionFetchState followed) {
    int generation = followed.expectPosition();
    deliveries.add(followed.feed().position(generation));
  }

  private void deliver(PartitionFetchState followed, Consumer<PartitionFeed> call) {
    deliveries.add(followed.feed().delivery(followed.generation(), call));
  }

  /** Returns what the worker has to do, in order. */
  List<Runnable> deliveries() {
    return deliveries;
  }

  /** Returns leaders that the broker knows to be others. */
  Map<TopicPartition, LeaderIdAndEpoch> movedLeaders() {
    return movedLeaders;
  }

  /** Returns whether the cluster has to be asked who leads. */
  boolean isLeaderWanted() {
    return leaderWanted;
  }

  /** Returns how many records there were, markers of transactions included. */
  long records() {
    return records;
  }

  long bytes() {
    return bytes;
  }
}
