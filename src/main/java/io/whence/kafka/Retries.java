package io.whence.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Repeats a read for the partitions, topics or groups that failed with {@code LEADER_UNAVAILABLE},
 * according to the {@link RetryPolicy}. It never blocks. Thread-safe.
 */
public record Retries<K>(RetryPolicy policy, OutageTracker<K> outages) {
  /** Knows how long keys have been unavailable. Times are in milliseconds. */
  @FunctionalInterface
  public interface OutageTracker<K> {
    /** Records a failure, and returns whether the call should keep waiting. */
    boolean recordFailure(K key, long waitingSinceMs, long nowMs);

    /** Records that all attempted keys except the failed ones are available. */
    default void recordSuccesses(Collection<K> attempted, Set<K> failed) {}
  }

  /** Reads some keys within a timeout, and emits the errors of those that failed. */
  @FunctionalInterface
  public interface Attempt<K> {
    Uni<Map<K, WhenceException>> run(Collection<K> keys, Duration timeout);
  }

  /** Creates an instance that learns about outages from its own attempts. */
  public Retries(RetryPolicy policy) {
    this(policy, new Outages<>(policy));
  }

  /** Returns the time on the clock that the {@link OutageTracker} receives. */
  public static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * Emits the last error of each key for which no attempt succeeded.
   *
   * @param backOff waits before a retry, and emits false if the call may not retry
   */
  public Uni<Map<K, WhenceException>> run(
      Collection<K> keys,
      Cancellation cancellation,
      Function<Duration, Uni<Boolean>> backOff,
      Attempt<K> attempt) {
    Deadline deadline =
        Deadline.in(RetryPolicy.beforeDeadline(RetryPolicy.MAX_THROTTLED_WAIT, cancellation));
    return run(new Call<>(nowMs(), deadline, backOff, attempt, new HashMap<>()), keys, 0);
  }

  private record Call<K>(
      long startMs,
      Deadline deadline,
      Function<Duration, Uni<Boolean>> backOff,
      Attempt<K> attempt,
      Map<K, WhenceException> failures) {}

  private Uni<Map<K, WhenceException>> run(Call<K> call, Collection<K> keys, int retry) {
    return call.attempt()
        .run(keys, call.deadline().within(policy.requestTimeout()).remaining())
        .chain(
            failures -> {
              outages.recordSuccesses(keys, failures.keySet());
              call.failures().putAll(failures);
              return retry(call, unavailableKeys(call, failures), retry);
            });
  }

  private List<K> unavailableKeys(Call<K> call, Map<K, WhenceException> failures) {
    List<K> keys = new ArrayList<>();
    failures.forEach(
        (key, failure) -> {
          if (failure.reason() == ErrorReason.LEADER_UNAVAILABLE
              && outages.recordFailure(key, call.startMs(), nowMs())) {
            keys.add(key);
          }
        });
    return keys;
  }

  private Uni<Map<K, WhenceException>> retry(Call<K> call, List<K> keys, int retry) {
    Uni<Map<K, WhenceException>> lastFailures = Uni.createFrom().item(call.failures());
    long backoffMs = keys.isEmpty() ? 0 : RetryPolicy.backoffMs(retry);
    if (keys.isEmpty() || call.deadline().remainingMs() <= 2 * backoffMs) {
      return lastFailures;
    }
    return call.backOff()
        .apply(Duration.ofMillis(backoffMs))
        .chain(
            mayRetry -> {
              if (!mayRetry) {
                return lastFailures;
              }
              keys.forEach(call.failures()::remove);
              return run(call, keys, retry + 1);
            });
  }
}
