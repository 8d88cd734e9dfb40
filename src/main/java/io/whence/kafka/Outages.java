package io.whence.kafka;

import io.whence.model.HeapShare;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Remembers across calls since when partitions, topics or groups have been unavailable, so that
 * calls stop waiting once an outage has lasted for the {@link RetryPolicy#limit}. All times must
 * come from one clock. Thread-safe.
 */
public final class Outages<K> implements Retries.OutageTracker<K> {
  /** How long an outage that reached the limit is remembered without a further failure. */
  private static final long MEMORY_MS = 120_000;

  /** Every call may retry this long, because its first error can be due to outdated metadata. */
  private static final long MIN_RETRY_MS = 250;

  private final long limitMs;
  private final long requestTimeoutMs;
  private final Map<K, Outage> outages =
      HeapShare.TOPIC_METADATA
          .cache(1, (key, outage) -> 120 + (key instanceof String name ? name.length() : 0))
          .<K, Outage>build()
          .asMap();

  private record Outage(long startMs, long lastFailureMs) {}

  public Outages(RetryPolicy policy) {
    limitMs = policy.limit().toMillis();
    requestTimeoutMs = policy.requestTimeout().toMillis();
  }

  /** A short outage that no call has observed for a while may have ended, as an election does. */
  private Outage extend(Outage older, Outage newer) {
    boolean reachedLimit = older.lastFailureMs - older.startMs >= limitMs;
    return newer.startMs - older.lastFailureMs > (reachedLimit ? MEMORY_MS : requestTimeoutMs)
        ? newer
        : new Outage(older.startMs, newer.lastFailureMs);
  }

  @Override
  public boolean recordFailure(K key, long waitingSinceMs, long nowMs) {
    Outage outage = outages.merge(key, new Outage(waitingSinceMs, nowMs), this::extend);
    return nowMs - outage.startMs < limitMs || nowMs - waitingSinceMs < MIN_RETRY_MS;
  }

  public void recordSuccess(K key) {
    outages.remove(key);
  }

  @Override
  public void recordSuccesses(Collection<K> attempted, Set<K> failed) {
    attempted.stream().filter(key -> !failed.contains(key)).forEach(outages::remove);
  }

  /** Returns whether the last recorded attempt failed. */
  public boolean isFailing(K key) {
    return outages.containsKey(key);
  }

  /** Returns whether recent failures have lasted for the limit. */
  public boolean isOffline(K key, long nowMs) {
    Outage outage = outages.get(key);
    return outage != null
        && nowMs - outage.lastFailureMs <= MEMORY_MS
        && outage.lastFailureMs - outage.startMs >= limitMs;
  }
}
