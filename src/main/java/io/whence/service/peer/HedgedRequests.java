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
 * Obtains one result per partition from its replicas, in one request per peer and from as few peers
 * as possible. A partition moves to its next replica when a peer fails or returns an incomplete
 * result, and is also sent there when a peer is slow. Thread-safe; used once.
 */
public final class HedgedRequests<K, V> {
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  /**
   * One kind of request. {@link #send} and {@link #isComplete} run on any thread and must not
   * block.
   */
  public interface Protocol<K, V> {
    List<Member> replicas(K partition);

    /** Returns the results in the order of the partitions. */
    CompletableFuture<List<V>> send(Peer peer, List<K> partitions, Duration timeout);

    boolean isComplete(V result);
  }

  private final Peers peers;
  private final LogSource source;
  private final Protocol<K, V> protocol;
  private final long deadlineNanos;
  private final List<Item> items = new ArrayList<>();
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
  private final AtomicInteger unsettled = new AtomicInteger();

  /** The mutable fields are guarded by the enclosing instance. */
  private final class Item {
    final K partition;
    final List<Peer> untried;
    int outstanding;
    boolean settled;
    boolean complete;
    @Nullable V result;

    Item(K partition, List<Peer> replicas) {
      this.partition = partition;
      this.untried = new ArrayList<>(replicas);
    }
  }

  private HedgedRequests(
      Peers peers, LogSource source, Protocol<K, V> protocol, long remainingNanos) {
    this.peers = peers;
    this.source = source;
    this.protocol = protocol;
    // The last third of the deadline is left for the brokers.
    deadlineNanos = System.nanoTime() + Math.min(MAX_TIMEOUT.toNanos(), remainingNanos / 3 * 2);
  }

  /** Emits, in order, each partition's complete result, or else its last incomplete one, if any. */
  public static <K, V> Uni<List<Optional<V>>> run(
      Peers peers, LogSource source, List<K> partitions, Protocol<K, V> protocol, BrokerWait wait) {
    HedgedRequests<K, V> requests =
        new HedgedRequests<>(peers, source, protocol, wait.cancellation().remainingNanos());
    requests.add(partitions);
    return new BrokerWait(wait.cancellation(), wait.executor(), peers.waits)
        .await(requests.remaining(), requests::start, sent -> sent)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithNull()
        .eventually(
            () -> {
              requests.finished.complete(false);
            })
        .replaceWith(requests::results);
  }

  private Duration remaining() {
    return Duration.ofNanos(deadlineNanos - System.nanoTime());
  }

  private void add(List<K> partitions) {
    IdentityHashMap<List<Member>, List<Peer>> resolved = new IdentityHashMap<>();
    for (K partition : partitions) {
      items.add(
          new Item(
              partition,
              resolved.computeIfAbsent(
                  protocol.replicas(partition), members -> peers.others(source, members))));
    }
    unsettled.set(items.size());
  }

  private List<CompletableFuture<Boolean>> start() {
    dispatch(items);
    return List.of(finished);
  }

  /** Sends the unsettled partitions to their next replicas, and returns whether there were any. */
  private boolean dispatch(List<Item> candidates) {
    Map<Peer, List<Item>> batches = finished.isDone() ? Map.of() : assign(candidates);
    batches.forEach(this::send);
    if (unsettled.get() == 0) {
      finished.complete(true);
    }
    return !batches.isEmpty();
  }

  private synchronized Map<Peer, List<Item>> assign(List<Item> candidates) {
    Map<Peer, List<Item>> batches = new HashMap<>();
    for (Item item : candidates) {
      Peer peer = item.settled || item.complete ? null : choose(item.untried, batches.keySet());
      if (peer != null) {
        item.untried.remove(peer);
        item.outstanding++;
        batches.computeIfAbsent(peer, key -> new ArrayList<>()).add(item);
      } else if (!item.settled && (item.complete || item.outstanding == 0)) {
        item.settled = true;
        unsettled.decrementAndGet();
      }
    }
    return batches;
  }

  /** Prefers a responsive peer, and then one that receives a request anyway. */
  private static @Nullable Peer choose(List<Peer> replicas, Set<Peer> contacted) {
    Peer best = null;
    int bestCost = Integer.MAX_VALUE;
    for (Peer peer : replicas) {
      int cost = (peer.isSuspect() ? 2 : 0) + (contacted.contains(peer) ? 0 : 1);
      if (peer.isAvailable() && cost < bestCost) {
        best = peer;
        bestCost = cost;
      }
    }
    return best;
  }

  private void send(Peer peer, List<Item> batch) {
    CompletableFuture<List<V>> response =
        protocol.send(peer, batch.stream().map(item -> item.partition).toList(), remaining());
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

  private synchronized void store(List<Item> batch, List<V> results) {
    for (int i = 0; i < batch.size(); i++) {
      Item item = batch.get(i);
      item.outstanding--;
      if (!item.complete && results.size() == batch.size()) {
        item.result = results.get(i);
        item.complete = protocol.isComplete(results.get(i));
      }
    }
  }

  private synchronized List<Optional<V>> results() {
    List<Optional<V>> results = new ArrayList<>(items.size());
    int unserved = 0;
    for (Item item : items) {
      results.add(Optional.ofNullable(item.result));
      unserved += item.complete ? 0 : 1;
    }
    peers.listener().onUnserved(source.name(), unserved);
    return results;
  }
}
