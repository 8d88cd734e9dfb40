package io.whence.lookup;

import com.google.common.collect.Comparators;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.RemoteLog;
import io.whence.remote.RemoteReads;
import io.whence.remote.ResponsePending;
import io.whence.remote.Round;
import io.whence.remote.ScanLimits;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a request's lookups in rounds. A lookup that needs a response from a broker or a peer
 * (another Whence node) is suspended. Each round sends the queued requests together and retries the
 * suspended lookups, until none remain. Not thread-safe.
 */
final class LookupRounds {
  private static final Duration BACKOFF = Duration.ofMillis(25);
  private static final Duration CROWDED_WAIT = Duration.ofSeconds(1);
  private static final WhenceException TIMED_OUT =
      WhenceException.of(
          ErrorReason.LEADER_UNAVAILABLE,
          "no response arrived in time; check the broker and retry");

  private final ScanLimits limits;
  private final BrokerWait wait;
  private final PeerViews peers;
  private @Nullable RemoteReads reads;

  LookupRounds(ScanLimits limits, BrokerWait wait, PeerViews peers) {
    this.peers = peers;
    this.limits = limits;
    this.wait = wait;
  }

  PeerViews peers() {
    return peers;
  }

  RemoteLog open(Brokers brokers, Brokers.Target target, @Nullable LogBounds bounds) {
    if (reads == null) {
      reads = new RemoteReads(limits, brokers.limits(), wait.cancellation(), wait.memory());
    }
    return reads.open(brokers, target, bounds);
  }

  <K, T> Uni<Function<K, T>> run(Collection<K> keys, Function<K, T> lookup) {
    Batch<K, T> batch = new Batch<>(lookup, keys.size());
    for (K key : keys) {
      if (!batch.contains(key)) {
        batch.attempt(key);
      }
    }
    Function<K, T> results = batch::result;
    if (batch.suspended.isEmpty()) {
      return Uni.createFrom().item(results);
    }
    return Multi.createBy()
        .repeating()
        .uni(
            () ->
                peers
                    .exchange(wait)
                    .map(responses -> responses.replaceWith(batch::resume))
                    .orElseGet(() -> exchangeWithBrokers(batch)))
        .until(done -> done)
        .collect()
        .last()
        .replaceWith(results);
  }

  /** Holds the fetch memory until the lookups have read the responses. */
  private Uni<Boolean> exchangeWithBrokers(Batch<?, ?> batch) {
    RemoteReads remote = Objects.requireNonNull(reads, "no remote log was opened");
    Round round = remote.nextRound().orElse(null);
    if (round == null) {
      return wait.pause(BACKOFF).replaceWith(batch::resume);
    }
    // A round waits out an election while it holds a permit.
    Duration timeout =
        wait.isCrowded() ? Comparators.min(round.timeout(), CROWDED_WAIT) : round.timeout();
    return wait.await(timeout, round::send, responses -> responses)
        .replaceWith(TIMED_OUT)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(WhenceException.class::cast)
        .invoke(round::complete)
        .replaceWith(batch::resume)
        .eventually(() -> remote.release(round));
  }

  private final class Batch<K, T> {
    private final Function<K, T> lookup;
    private final Map<K, T> results;
    private final Map<K, RuntimeException> failures = new HashMap<>();
    private final Map<K, ResponsePending> suspended = new LinkedHashMap<>();

    Batch(Function<K, T> lookup, int size) {
      this.results = new HashMap<>(2 * size);
      this.lookup = lookup;
    }

    boolean contains(K key) {
      return results.containsKey(key) || failures.containsKey(key) || suspended.containsKey(key);
    }

    void attempt(K key) {
      wait.cancellation().check();
      suspended.remove(key);
      try {
        results.put(key, lookup.apply(key));
      } catch (ResponsePending e) {
        suspended.put(key, e);
      } catch (RuntimeException e) {
        failures.put(key, e);
      }
    }

    /**
     * Repeats the lookups whose responses have arrived, and returns whether all lookups have
     * finished.
     */
    boolean resume() {
      suspended.entrySet().stream()
          .filter(entry -> entry.getValue().isReady())
          .map(Map.Entry::getKey)
          .toList()
          .forEach(this::attempt);
      return suspended.isEmpty();
    }

    T result(K key) {
      RuntimeException failure = failures.get(key);
      if (failure != null) {
        throw failure;
      }
      return Objects.requireNonNull(results.get(key), "the key is not in this batch");
    }
  }
}
