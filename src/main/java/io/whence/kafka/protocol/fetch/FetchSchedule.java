package io.whence.kafka.protocol.fetch;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when the next Fetch to one broker is due. It performs no I/O, and is not thread-safe.
 * Three delays can apply:
 *
 * <ul>
 *   <li>The <i>backoff</i> after a failure delays every Fetch.
 *   <li>The <i>pause</i> after a small response briefly delays the next regular Fetch.
 *   <li>The <i>idle interval</i> delays it further, while all partitions have caught up and no
 *       caller needs fresh replicas.
 * </ul>
 *
 * <p>If a lookup needs a partition's latest records during a pause or idle interval, an
 * <i>expedited</i> Fetch is sent immediately. It has no session and includes only such partitions.
 */
final class FetchSchedule {
  /** How often to check whether a caller has shortened the idle interval. */
  static final long DEMAND_POLL_MS = 25;

  private final LongSupplier idleIntervalMs;
  private long backoffUntilMs;
  private long pausedUntilMs;
  private OptionalLong idleSinceMs = OptionalLong.empty();
  private boolean expediteRequested;

  FetchSchedule(LongSupplier idleIntervalMs) {
    this.idleIntervalMs = idleIntervalMs;
  }

  void backOffUntil(long timeMs) {
    backoffUntilMs = timeMs;
  }

  long remainingBackoffMs(long nowMs) {
    return Math.max(0, backoffUntilMs - nowMs);
  }

  /** Starts a pause, and the idle interval if {@code mayIdle} allows it. */
  void onRegularResponse(long sentMs, long resumeMs, BooleanSupplier mayIdle) {
    pausedUntilMs = resumeMs;
    if (idleIntervalMs.getAsLong() > 0 && mayIdle.getAsBoolean()) {
      // The interval starts with the request, so it adds nothing to a long poll that timed out.
      idleSinceMs = OptionalLong.of(sentMs);
    } else {
      endIdleInterval();
    }
  }

  /** Can only shorten the pause, so that lookups cannot postpone the regular Fetch. */
  void onExpeditedResponse(long resumeMs) {
    pausedUntilMs = Math.min(pausedUntilMs, resumeMs);
  }

  void endIdleInterval() {
    idleSinceMs = OptionalLong.empty();
  }

  void requestExpeditedFetch() {
    expediteRequested = true;
  }

  boolean isExpediteRequested() {
    return expediteRequested;
  }

  /** Returns whether an expedited Fetch is due, and if so, consumes the request for it. */
  boolean takeExpeditedFetch(long nowMs) {
    if (!expediteRequested) {
      return false;
    }
    if (regularDelayMs(nowMs) == 0) {
      if (idleSinceMs.isEmpty()) {
        return false;
      }
      // One expedited Fetch may precede the slower regular one, but no more.
      endIdleInterval();
    }
    expediteRequested = false;
    return true;
  }

  /** Returns 0 once the pause and the idle interval are over, or else when to check again. */
  long regularDelayMs(long nowMs) {
    if (nowMs < pausedUntilMs) {
      return pausedUntilMs - nowMs;
    }
    if (idleSinceMs.isEmpty()) {
      return 0;
    }
    long remainingMs = idleSinceMs.getAsLong() + idleIntervalMs.getAsLong() - nowMs;
    return Math.max(0, Math.min(DEMAND_POLL_MS, remainingMs));
  }
}
