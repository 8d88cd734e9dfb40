package io.whence.source.kafka.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.WhenceException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records when Kafka last reported a topic's ID and partition count, and whether Kafka has since
 * reported the topic as deleted or recreated. Times are {@link System#nanoTime} values.
 * Thread-safe; reads take no lock.
 */
public final class TopicStatus {
  /**
   * Metadata changes reach the brokers at different times. A topic that was reported as deleted or
   * recreated therefore becomes valid again only if Kafka returns the original topic ID at least
   * this long after the last such report.
   */
  private static final long PROPAGATION_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long discoveredNanos;
  private final Set<CompletableFuture<Void>> waits = ConcurrentHashMap.newKeySet();
  private volatile long reportedNanos;
  private volatile @Nullable WhenceException invalidation;
  private volatile @Nullable WhenceException openFailure;

  @GuardedBy("this")
  private long invalidatedNanos;

  public TopicStatus(long reportedNanos) {
    this.discoveredNanos = reportedNanos;
    this.reportedNanos = reportedNanos;
  }

  public long ageMs(long nowNanos) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - reportedNanos));
  }

  /** Returns whether the topic is so new that some brokers may not have its metadata yet. */
  public boolean isNew(long nowNanos) {
    return nowNanos - discoveredNanos < PROPAGATION_NANOS;
  }

  /**
   * Returns the error that requests must fail with because the topic was deleted or recreated, or
   * null if the topic is still valid.
   */
  public @Nullable WhenceException invalidation() {
    return invalidation;
  }

  /**
   * Records that a metadata request sent at {@code sentNanos} returned an unchanged topic ID and
   * partition count.
   */
  public synchronized void confirm(long sentNanos) {
    if (sentNanos - reportedNanos > 0) {
      reportedNanos = sentNanos;
    }
    if (invalidation != null && sentNanos - invalidatedNanos >= PROPAGATION_NANOS) {
      invalidation = null;
    }
  }

  public void invalidate(WhenceException error, long nowNanos) {
    synchronized (this) {
      invalidatedNanos = nowNanos;
      invalidation = error;
    }
    waits.forEach(wait -> wait.complete(null));
  }

  /** Completes a call's wait early if the topic is, or turns out to be, deleted or recreated. */
  void endOnInvalidation(CompletableFuture<Void> wait) {
    waits.add(wait);
    var unused = wait.whenComplete((result, failure) -> waits.remove(wait));
    if (invalidation != null) {
      wait.complete(null);
    }
  }

  /** Returns why the last attempt to open the topic's replicas failed, or null if it succeeded. */
  public @Nullable WhenceException openFailure() {
    return openFailure;
  }

  public void setOpenFailure(@Nullable WhenceException failure) {
    openFailure = failure;
  }
}
