package io.whence.commit.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.CommitRules;
import io.whence.kafka.KafkaErrors;
import io.whence.model.Cancellation;
import io.whence.model.WhenceException;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of recent commit requests in memory, by group and request ID, so that a
 * retried request is not applied twice. {@link EarlierResults} determines what a retry runs. The
 * cache precedes the group's queue, so a retry gets its result even while later commits block the
 * queue.
 *
 * <p>Invariant: no result is evicted within the deduplication window; a full cache rejects new IDs
 * instead. Thread-safe.
 */
final class RequestIdCache {
  private final Object lock = new Object();
  private final KafkaGroupOptions.RequestCacheLimits cacheLimits;
  private final InstantSource clock;

  /** The cached requests, oldest first. */
  @GuardedBy("lock")
  private final Map<Key, CachedRequest> requests = new LinkedHashMap<>();

  RequestIdCache(KafkaGroupOptions.RequestCacheLimits limits, InstantSource clock) {
    this.cacheLimits = limits;
    this.clock = clock;
  }

  /** Runs a commit request. */
  @FunctionalInterface
  interface CommitRunner {
    /** Starts the request unless it is cancelled, and returns one result per entry. */
    CompletableFuture<List<CommitResult>> begin(CommitRequest request, Cancellation cancellation);
  }

  private record Key(String group, String requestId) {}

  /**
   * Runs a request, or returns the result of an earlier one with the same ID.
   *
   * @param cancellation this call's cancellation; an attempt that several calls wait for is
   *     cancelled only when all of them are cancelled
   * @param runner runs the request, or its retriable entries
   * @throws WhenceException {@code REQUEST_ID_REUSED} or {@code OVERLOADED}
   */
  CommitReply commit(CommitRequest request, Cancellation cancellation, CommitRunner runner) {
    Key key = new Key(request.group(), request.requestId());
    long fingerprint = CommitRules.fingerprint(request);
    CachedRequest cached;
    boolean isRetry;
    boolean startsAttempt;
    CompletableFuture<List<CommitResult>> results;
    synchronized (lock) {
      evictExpired();
      isRetry = requests.containsKey(key);
      if (!isRetry && requests.size() >= cacheLimits.limit()) {
        throw CommitFailures.tooManyRequests(cacheLimits.limit());
      }
      cached =
          requests.computeIfAbsent(key, k -> new CachedRequest(k, fingerprint, clock.millis()));
      if (cached.fingerprint != fingerprint) {
        throw CommitFailures.requestIdReused(request.group(), request.requestId());
      }
      startsAttempt = cached.join(cancellation);
      results = cached.results;
    }
    if (startsAttempt) {
      cached.begin(request, runner);
    }
    return CommitReply.deferred(results.copy(), isRetry);
  }

  /**
   * The results of one request ID, and the calls that wait for its running attempt. An attempt is
   * one execution of the request. The fields are modified only while the cache's lock is held.
   * Thread-safe.
   */
  private final class CachedRequest implements Cancellation {
    private final Key key;
    private final long fingerprint;
    private final long receivedMs;

    /** The calls that wait for the running attempt. */
    private final Queue<Cancellation> waitingCalls = new ConcurrentLinkedQueue<>();

    private volatile EarlierResults earlier = EarlierResults.NONE;

    /** The results of the running attempt, or of the last attempt if none is running. */
    private volatile CompletableFuture<List<CommitResult>> results = new CompletableFuture<>();

    private volatile boolean running;

    CachedRequest(Key key, long fingerprint, long receivedMs) {
      this.key = key;
      this.fingerprint = fingerprint;
      this.receivedMs = receivedMs;
    }

    /** Throws only if every waiting call is cancelled. */
    @Override
    public void check() {
      WhenceException cancelled = null;
      for (Cancellation call : waitingCalls) {
        try {
          call.check();
          return;
        } catch (WhenceException e) {
          cancelled = e;
        }
      }
      if (cancelled != null) {
        throw cancelled;
      }
    }

    /** Returns the time until the latest deadline of a waiting call. */
    @Override
    public long remainingNanos() {
      return waitingCalls.stream()
          .mapToLong(Cancellation::remainingNanos)
          .max()
          .orElse(Long.MAX_VALUE);
    }

    /**
     * Registers a call as waiting for the results, and returns whether that call must start a new
     * attempt. The caller must hold the cache's lock.
     */
    boolean join(Cancellation call) {
      boolean startsAttempt = !running && (earlier.isEmpty() || earlier.hasRetriable());
      if (startsAttempt) {
        running = true;
        results = new CompletableFuture<>();
      }
      if (running) {
        waitingCalls.add(call);
      }
      return startsAttempt;
    }

    /** Starts an attempt for the entries that have no final result. */
    void begin(CommitRequest request, CommitRunner runner) {
      try {
        CommitRequest unfinished = request.withEntries(earlier.unfinished(request.entries()));
        CompletableFuture<Boolean> unused = runner.begin(unfinished, this).handle(this::complete);
      } catch (RuntimeException | Error e) {
        complete(null, e);
        throw e;
      }
    }

    /** Completes the attempt. If it failed as a whole, the earlier results stay cached. */
    private boolean complete(
        @Nullable List<CommitResult> attemptResults, @Nullable Throwable failure) {
      CompletableFuture<List<CommitResult>> attempt;
      List<CommitResult> merged = List.of();
      synchronized (lock) {
        attempt = results;
        if (attemptResults != null) {
          merged = earlier.merge(attemptResults);
          earlier = new EarlierResults(merged);
        } else if (failure != null && KafkaErrors.cause(failure) instanceof WhenceException cause) {
          merged = earlier.failRetriable(cause);
        }
        // Update the state first, because a notified client may retry immediately.
        running = false;
        waitingCalls.clear();
        if (attemptResults == null ? earlier.isEmpty() : earlier.releasesId()) {
          requests.remove(key);
        }
      }
      if (attemptResults != null || !merged.isEmpty()) {
        return attempt.complete(merged);
      }
      return attempt.completeExceptionally(
          failure == null ? new IllegalStateException("neither results nor a failure") : failure);
    }
  }

  @GuardedBy("lock")
  private void evictExpired() {
    long nowMs = clock.millis();
    for (Iterator<CachedRequest> oldestFirst = requests.values().iterator();
        oldestFirst.hasNext(); ) {
      CachedRequest cached = oldestFirst.next();
      boolean expired = nowMs - cached.receivedMs >= cacheLimits.window().toMillis();
      if (!expired || cached.running) {
        return;
      }
      oldestFirst.remove();
    }
  }
}
