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
 * One request's searches of a partition on another node. All results come from one snapshot (I4):
 * the first round may use any replica, and later rounds only the snapshot that it pinned. Thread
 * safety: one thread at a time.
 */
final class PeerLog {
  private final TopicInfo topic;
  private final TopicPartition partition;
  private final List<Member> replicas;
  private final boolean canUseBrokers;
  private final boolean keepPartial;
  private final Set<LogSearch> queued = new LinkedHashSet<>();
  private final Map<LogSearch, SearchResult> results = new HashMap<>();
  private SearchProtocol.@Nullable Reply first;
  private @Nullable WhenceException failure;
  private boolean pending;
  private boolean needsBrokers;

  PeerLog(
      TopicInfo topic,
      TopicPartition partition,
      List<Member> replicas,
      boolean canUseBrokers,
      boolean keepPartial) {
    this.keepPartial = keepPartial;
    this.topic = topic;
    this.partition = partition;
    this.replicas = replicas;
    this.canUseBrokers = canUseBrokers;
  }

  /** Returns the bounds and staleness, or suspends. */
  PartitionResults snapshot() {
    if (first == null) {
      throw suspend();
    }
    return first.results();
  }

  /** Returns a search's result, or queues it and suspends. */
  SearchResult result(LogSearch search) {
    SearchResult result = results.get(search);
    if (result == null) {
      queued.add(search);
      throw suspend();
    }
    if (result.hasError()) {
      throw PeerProtos.failure(result.getError());
    }
    return result;
  }

  private RuntimeException suspend() {
    if (failure == null && first != null && first.results().getPinId() == 0) {
      needsBrokers = true;
      failure = lostSnapshot();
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

  /** Returns whether the brokers must serve the partition; no result has been used. */
  boolean isDeclined() {
    return needsBrokers && first == null;
  }

  /** Returns whether the snapshot failed after some of its results were used. */
  boolean isLost() {
    return failure != null && first != null;
  }

  /** Returns whether another attempt should skip the peers. */
  boolean needsBrokers() {
    return needsBrokers;
  }

  SearchProtocol.Query query() {
    return new SearchProtocol.Query(
        first == null ? replicas : List.of(first.member()),
        topic,
        PartitionSearches.newBuilder()
            .setPartition(partition.partition())
            .setPinId(first == null ? 0 : first.results().getPinId())
            .addAllSearches(queued)
            .build());
  }

  /** Ends a round. {@code reply} is null if no peer responded. */
  void complete(SearchProtocol.@Nullable Reply reply) {
    pending = false;
    boolean usable =
        reply != null && (keepPartial ? !reply.results().hasError() : reply.isComplete());
    if (canUseBrokers && !usable) {
      // After losing a peer, another replica can serve the next attempt.
      needsBrokers = first == null || reply != null;
      failure = lostSnapshot();
    } else if (reply == null) {
      failure = PeerProtos.noReplica(partition);
    } else if (reply.results().hasError()) {
      failure = PeerProtos.failure(reply.results().getError());
    } else {
      first = Objects.requireNonNullElse(first, reply);
      Iterator<SearchResult> received = reply.results().getResultsList().iterator();
      queued.forEach(search -> results.put(search, received.next()));
    }
    queued.clear();
  }

  private WhenceException lostSnapshot() {
    return PeerProtos.unavailable(partition, "lost its replica during the request; retry");
  }
}
