package io.whence.model;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Logs failures that no client sees, because the caller falls back to a slower path. Such a failure
 * can recur for every request or segment, so each combination of message and exception class is
 * logged at most once a minute. Thread-safe.
 */
public final class RecoveredFailures {
  private static final Logger LOG = Logger.getLogger(RecoveredFailures.class);
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final RecoveredFailures SHARED = new RecoveredFailures(System::nanoTime);

  private record Kind(String message, Class<?> exception) {}

  private final Map<Kind, Long> loggedAtNanos = new ConcurrentHashMap<>();
  private final LongSupplier nanoClock;

  RecoveredFailures(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Logs a failure with its stack trace, unless it is a {@link WhenceException}. Those are
   * expected, and the fallback reports them if they persist.
   *
   * @param message a constant that names the operation and the fallback
   */
  public static void logIfUnexpected(String message, RuntimeException failure) {
    if (!(failure instanceof WhenceException) && SHARED.isDue(message, failure)) {
      LOG.warn(message, failure);
    }
  }

  /**
   * Logs a failed file operation.
   *
   * @param message a constant that names the operation and the consequence
   */
  public static void logFileError(String message, Object file, IOException failure) {
    if (SHARED.isDue(message, failure)) {
      LOG.warnf("%s; check free space and permissions: file=%s: %s", message, file, failure);
    }
  }

  boolean isDue(String message, Exception failure) {
    Kind kind = new Kind(message, failure.getClass());
    long now = nanoClock.getAsLong();
    Long last = loggedAtNanos.get(kind);
    return last == null
        ? loggedAtNanos.putIfAbsent(kind, now) == null
        : now - last >= INTERVAL_NANOS && loggedAtNanos.replace(kind, last, now);
  }
}
