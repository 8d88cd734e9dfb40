package io.whence.service.peer;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Member;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Obtains one result per partition from the other Whence nodes (peers) that host the replicas of
 * the partitions. It sends one request per peer, and contacts as few peers as possible. If a peer
 * fails or returns an incomplete result, the affected partitions are retried on other replicas. If
 * a peer is slow, the request is hedged: the same partitions are also requested from other
 * replicas. Thread-safe; each instance is used once.
 */
public final class HedgedRequests<K, V> {
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Defines one kind of peer request. {@link #send} and {@link #isComplete} may run on any thread
   * and must not block.
   */
  public interface Protocol<K, V> {
    List<Member> replicas(K partition);

    /** Sends a request for the partitions, and returns their results in the same order. */
    CompletableFuture<List<V>> send(Peer peer, List<K> partitions, Duration timeout);

    /** Returns false if any part of the result failed, so that another replica should be tried. */
    boolean isComplete(V result);
  }

  private final Peers peers;
  private final LogSource source;
  private final Protocol<K, V> protocol;
  private final long deadlineNanos;
  private final List<PartitionRequest> partitionRequests = new ArrayList<>();
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
  private final AtomicInteger pendingCount = new AtomicInteger();

  /**
   * The state of one partition's request. The mutable fields are guarded by the enclosing instance.
   */
  private final class PartitionRequest {
    final K partition;
    final List<Peer> untriedPeers;
    int inFlightCount;
    boolean done;
    boolean hasCompleteResult;
    @Nullable V result;

    PartitionRequest(K partition, List<Peer> replicas) {
      this.partition = partition;
      this.untriedPeers = new ArrayList<>(replicas);
    }
  }

  private HedgedRequests(
      Peers peers, LogSource source, Protocol<K, V> protocol, long remainingNanos) {
    this.peers = peers;
    this.source = source;
    this.protocol = protocol;
    // Reserve the last third of the remaining time for falling back to the Kafka brokers.
    deadlineNanos = System.nanoTime() + Math.min(MAX_TIMEOUT.toNanos(), remainingNanos / 3 * 2);
  }

  /**
   * Runs the requests and emits the results in partition order. Each element is the partition's
   * complete result or, if no peer returned a complete result, the last incomplete result. An
   * element is empty if no peer responded for that partition.
   */
  public static <K, V> Uni<List<Optional<V>>> run(
      Peers peers, LogSource source, List<K> partitions, Protocol<K, V> protocol, BrokerWait wait) {
    HedgedRequests<K, V> requests =
        new HedgedRequests<>(peers, source, protocol, wait.cancellation().remainingNanos());
    requests.add(partitions);
    return new BrokerWait(wait.cancellation(), wait.executor(), peers.waitPermits)
        .await(requests.remainingTime(), requests::start, futures -> futures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithNull()
        .eventually(
            () -> {
              requests.finished.complete(false);
            })
        .replaceWith(requests::results);
  }

  private Duration remainingTime() {
    return Duration.ofNanos(deadlineNanos - System.nanoTime());
  }

  private void add(List<K> partitions) {
    IdentityHashMap<List<Member>, List<Peer>> peersByReplicaList = new IdentityHashMap<>();
    for (K partition : partitions) {
      partitionRequests.add(
          new PartitionRequest(
              partition,
              peersByReplicaList.computeIfAbsent(
                  protocol.replicas(partition), members -> peers.remotePeers(source, members))));
    }
    pendingCount.set(partitionRequests.size());
  }

  private List<CompletableFuture<Boolean>> start() {
    dispatch(partitionRequests);
    return List.of(finished);
  }

  /**
   * Requests each pending partition from a replica that has not been tried yet, and returns whether
   * any request was sent.
   */
  private boolean dispatch(List<PartitionRequest> candidates) {
    Map<Peer, List<PartitionRequest>> batches = finished.isDone() ? Map.of() : assign(candidates);
    batches.forEach(this::send);
    if (pendingCount.get() == 0) {
      finished.complete(true);
    }
    return !batches.isEmpty();
  }

  private synchronized Map<Peer, List<PartitionRequest>> assign(List<PartitionRequest> candidates) {
    Map<Peer, List<PartitionRequest>> batches = new HashMap<>();
    for (PartitionRequest request : candidates) {
      Peer peer =
          request.done || request.hasCompleteResult
              ? null
              : choose(request.untriedPeers, batches.keySet());
      if (peer != null) {
        request.untriedPeers.remove(peer);
        request.inFlightCount++;
        batches.computeIfAbsent(peer, key -> new ArrayList<>()).add(request);
      } else if (!request.done && (request.hasCompleteResult || request.inFlightCount == 0)) {
        request.done = true;
        pendingCount.decrementAndGet();
      }
    }
    return batches;
  }

  /**
   * Chooses a replica. Responsive peers are preferred. Among equally responsive peers, a peer that
   * was already chosen for another partition is preferred.
   */
  private static @Nullable Peer choose(List<Peer> replicas, Set<Peer> chosenPeers) {
    Peer best = null;
    int bestCost = Integer.MAX_VALUE;
    for (Peer peer : replicas) {
      int cost = (peer.isSuspect() ? 2 : 0) + (chosenPeers.contains(peer) ? 0 : 1);
      if (peer.isAvailable() && cost < bestCost) {
        best = peer;
        bestCost = cost;
      }
    }
    return best;
  }

  private void send(Peer peer, List<PartitionRequest> batch) {
    CompletableFuture<List<V>> response =
        protocol.send(
            peer, batch.stream().map(request -> request.partition).toList(), remainingTime());
    Peer.whenSlow(
        response,
        () -> {
          if (dispatch(batch)) {
            peers.listener().onHedge(source.name());
          }
        });
    var unused =
        response.whenComplete(
            (results, failure) -> {
              store(batch, failure == null ? results : List.of());
              dispatch(batch);
            });
  }

  private synchronized void store(List<PartitionRequest> batch, List<V> results) {
    for (int i = 0; i < batch.size(); i++) {
      PartitionRequest request = batch.get(i);
      request.inFlightCount--;
      if (!request.hasCompleteResult && results.size() == batch.size()) {
        request.result = results.get(i);
        request.hasCompleteResult = protocol.isComplete(results.get(i));
      }
    }
  }

  private synchronized List<Optional<V>> results() {
    List<Optional<V>> results = new ArrayList<>(partitionRequests.size());
    int incompleteCount = 0;
    for (PartitionRequest request : partitionRequests) {
      results.add(Optional.ofNullable(request.result));
      incompleteCount += request.hasCompleteResult ? 0 : 1;
    }
    peers.listener().onUnservedPartitions(source.name(), incompleteCount);
    return results;
  }
}
