package io.whence.service.routing;

import io.whence.cluster.Member;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ResponsePending;
import io.whence.source.TopicInfo;
import io.whence.v1.peer.LogSearch;
import io.whence.v1.peer.PartitionResults;
import io.whence.v1.peer.PartitionSearches;
import io.whence.v1.peer.SearchResult;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one request's searches in a partition that is hosted on another Whence node (a peer). A
 * method whose result has not arrived yet throws {@link ResponsePending}, and the caller calls the
 * method again after the next round of requests to the peers.
 *
 * <p>To be consistent, all results must come from one snapshot of the log. The first round may use
 * any replica. Later rounds use only the snapshot that the peer pinned (retained) in the first
 * round. Not thread-safe.
 */
final class PeerLog {
  private final TopicInfo topic;
  private final TopicPartition partition;
  private final List<Member> replicas;
  private final boolean canUseBrokers;

  /** Whether to use a reply in which some searches failed, instead of falling back to brokers. */
  private final boolean keepPartialResults;

  private final Set<LogSearch> queuedSearches = new LinkedHashSet<>();
  private final Map<LogSearch, SearchResult> results = new HashMap<>();
  private SearchProtocol.@Nullable Reply firstReply;
  private @Nullable WhenceException failure;
  private boolean pending;
  private boolean needsBrokers;

  PeerLog(
      TopicInfo topic,
      TopicPartition partition,
      List<Member> replicas,
      boolean canUseBrokers,
      boolean keepPartialResults) {
    this.keepPartialResults = keepPartialResults;
    this.topic = topic;
    this.partition = partition;
    this.replicas = replicas;
    this.canUseBrokers = canUseBrokers;
  }

  /** Returns the bounds and staleness of the peer's snapshot, or throws {@link ResponsePending}. */
  PartitionResults snapshot() {
    if (firstReply == null) {
      throw pendingOrFailureException();
    }
    return firstReply.results();
  }

  /**
   * Returns a search's result. If it has not arrived, queues the search and throws {@link
   * ResponsePending}.
   */
  SearchResult result(LogSearch search) {
    SearchResult result = results.get(search);
    if (result == null) {
      queuedSearches.add(search);
      throw pendingOrFailureException();
    }
    if (result.hasError()) {
      throw PeerProtos.failure(result.getError());
    }
    return result;
  }

  /** Adds a search to the first round without waiting for it. */
  void queue(LogSearch search) {
    if (firstReply == null) {
      queuedSearches.add(search);
    }
  }

  private RuntimeException pendingOrFailureException() {
    // A pin ID of 0 means that the peer did not retain its snapshot, so no later round can use it.
    if (failure == null && firstReply != null && firstReply.results().getPinId() == 0) {
      needsBrokers = true;
      failure = snapshotLostError();
    }
    if (failure != null) {
      return failure;
    }
    pending = true;
    return new ResponsePending(() -> !pending);
  }

  boolean isPending() {
    return pending;
  }

  /**
   * Returns whether no peer could serve the partition in the first round, so that the Kafka brokers
   * must serve it.
   */
  boolean isUnservedByPeers() {
    return needsBrokers && firstReply == null;
  }

  /** Returns whether the peer's snapshot became unavailable after some of its results were used. */
  boolean isSnapshotLost() {
    return failure != null && firstReply != null;
  }

  /** Returns whether a retry should query the Kafka brokers instead of the peers. */
  boolean needsBrokers() {
    return needsBrokers;
  }

  SearchProtocol.Query query() {
    return new SearchProtocol.Query(
        firstReply == null ? replicas : List.of(firstReply.member()),
        topic,
        PartitionSearches.newBuilder()
            .setPartition(partition.partition())
            .setPinId(firstReply == null ? 0 : firstReply.results().getPinId())
            .addAllSearches(queuedSearches)
            .build());
  }

  /** Completes a round of searches. {@code reply} is null if no peer responded. */
  void complete(SearchProtocol.@Nullable Reply reply) {
    pending = false;
    boolean usable =
        reply != null && (keepPartialResults ? !reply.results().hasError() : reply.isComplete());
    if (canUseBrokers && !usable) {
      // If the peer that pinned the snapshot stopped responding, the retry can use another replica
      // instead of the brokers.
      needsBrokers = firstReply == null || reply != null;
      failure = snapshotLostError();
    } else if (reply == null) {
      failure = PeerProtos.noReplica(partition);
    } else if (reply.results().hasError()) {
      failure = PeerProtos.failure(reply.results().getError());
    } else {
      firstReply = Objects.requireNonNullElse(firstReply, reply);
      Iterator<SearchResult> received = reply.results().getResultsList().iterator();
      queuedSearches.forEach(search -> results.put(search, received.next()));
    }
    queuedSearches.clear();
  }

  private WhenceException snapshotLostError() {
    return PeerProtos.unavailable(
        partition, "could not be searched because its replica became unavailable; retry");
  }
}
