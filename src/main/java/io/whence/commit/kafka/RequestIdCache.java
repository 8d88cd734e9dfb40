package io.whence.commit.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.format.CommitCodec;
import io.whence.commit.format.RequestKey;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.CommitRules;
import io.whence.kafka.KafkaErrors;
import io.whence.model.Cancellation;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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
 * <p>When memory is short, the oldest results are evicted early. Invariant: no result is evicted
 * within the minimum window; a full cache rejects new IDs instead. Thread-safe.
 */
final class RequestIdCache {
  /** The heap of an entry, apart from its packed results. */
  private static final int ENTRY_BYTES = 144;

  private final Object lock = new Object();
  private final KafkaGroupOptions.RequestCacheLimits cacheLimits;
  private final InstantSource clock;

  /** The cached requests, oldest first. */
  @GuardedBy("lock")
  private final Map<RequestKey, CachedRequest> requests = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long bytes;

  /** When the last evicted request was received. */
  private volatile OptionalLong evictedUpToMs = OptionalLong.empty();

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

  /** The state of one request ID. Guarded by the cache's lock. */
  private static final class CachedRequest {
    private final long fingerprint;
    private final long receivedMs;
    private byte[] packedResults = CommitCodec.pack(List.of());
    private @Nullable Attempt running;

    CachedRequest(long fingerprint, long receivedMs) {
      this.fingerprint = fingerprint;
      this.receivedMs = receivedMs;
    }

    long heapBytes() {
      return (long) ENTRY_BYTES + packedResults.length;
    }
  }

  /**
   * Runs a request, or returns the result of an earlier one with the same ID.
   *
   * @param cancellation this call's cancellation; an attempt that several calls wait for is
   *     cancelled only when all of them are cancelled
   * @param runner runs the request, or its retriable entries
   * @throws WhenceException {@code REQUEST_ID_REUSED} or {@code OVERLOADED}
   */
  CommitReply commit(CommitRequest request, Cancellation cancellation, CommitRunner runner) {
    RequestKey key = RequestKey.of(request.group(), request.requestId());
    long fingerprint = CommitRules.fingerprint(request);
    boolean isRetry;
    boolean startsAttempt;
    Attempt attempt;
    synchronized (lock) {
      evict();
      CachedRequest cached = requests.get(key);
      isRetry = cached != null;
      if (cached == null) {
        cached = add(key, fingerprint);
      } else if (cached.fingerprint != fingerprint) {
        throw CommitFailures.requestIdReused(request.group(), request.requestId());
      }
      attempt = cached.running;
      startsAttempt = attempt == null;
      if (attempt == null) {
        EarlierResults earlier = new EarlierResults(CommitCodec.unpack(cached.packedResults));
        if (!earlier.isEmpty() && !earlier.hasRetriable()) {
          return CommitReply.deferred(CompletableFuture.completedFuture(earlier.entries()), true);
        }
        attempt = new Attempt(key, cached, earlier);
        cached.running = attempt;
      }
      attempt.waitingCalls.add(cancellation);
    }
    if (startsAttempt) {
      attempt.begin(request, runner);
    }
    return CommitReply.deferred(attempt.results.copy(), isRetry);
  }

  /** Returns how far back every request ID is still known. */
  Duration window() {
    long windowMs = cacheLimits.window().toMillis();
    long nowMs = clock.millis();
    return Duration.ofMillis(Math.min(windowMs, nowMs - evictedUpToMs.orElse(nowMs - windowMs)));
  }

  @GuardedBy("lock")
  private CachedRequest add(RequestKey key, long fingerprint) {
    if (requests.size() >= cacheLimits.limit()) {
      throw CommitFailures.tooManyRequests(cacheLimits.limit());
    }
    if (bytes >= cacheLimits.maxBytes()) {
      throw CommitFailures.requestMemoryFull(cacheLimits.minWindow());
    }
    CachedRequest cached = new CachedRequest(fingerprint, clock.millis());
    requests.put(key, cached);
    bytes += cached.heapBytes();
    return cached;
  }

  /** One execution of a request, and the calls that wait for it. Thread-safe. */
  private final class Attempt implements Cancellation {
    private final RequestKey key;
    private final CachedRequest cached;
    private final EarlierResults earlier;
    private final Queue<Cancellation> waitingCalls = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<List<CommitResult>> results = new CompletableFuture<>();

    Attempt(RequestKey key, CachedRequest cached, EarlierResults earlier) {
      this.key = key;
      this.cached = cached;
      this.earlier = earlier;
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
      List<CommitResult> merged = List.of();
      // Update the cache first, because a notified client may retry immediately.
      if (attemptResults != null) {
        merged = earlier.merge(attemptResults);
        store(merged, !new EarlierResults(merged).releasesId());
      } else {
        store(earlier.entries(), !earlier.isEmpty());
        if (failure != null && KafkaErrors.cause(failure) instanceof WhenceException cause) {
          merged = earlier.failRetriable(cause);
        }
      }
      if (attemptResults != null || !merged.isEmpty()) {
        return results.complete(merged);
      }
      return results.completeExceptionally(
          failure == null ? new IllegalStateException("neither results nor a failure") : failure);
    }

    private void store(List<CommitResult> entries, boolean keepsId) {
      byte[] packed = CommitCodec.pack(entries);
      synchronized (lock) {
        cached.running = null;
        waitingCalls.clear();
        bytes -= cached.heapBytes();
        if (keepsId) {
          cached.packedResults = packed;
          bytes += cached.heapBytes();
        } else {
          requests.remove(key);
        }
      }
    }
  }

  @GuardedBy("lock")
  private void evict() {
    long nowMs = clock.millis();
    for (Iterator<CachedRequest> oldestFirst = requests.values().iterator();
        oldestFirst.hasNext(); ) {
      CachedRequest cached = oldestFirst.next();
      Duration window =
          bytes >= cacheLimits.maxBytes() ? cacheLimits.minWindow() : cacheLimits.window();
      if (nowMs - cached.receivedMs < window.toMillis()) {
        return;
      }
      if (cached.running == null) {
        oldestFirst.remove();
        bytes -= cached.heapBytes();
        evictedUpToMs = OptionalLong.of(cached.receivedMs);
      }
    }
  }
}
