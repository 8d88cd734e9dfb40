package io.whence.lag;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map whose entries expire an hour after their last use. A full map ignores new keys,
 * because a poll visits all keys in sequence, so that LRU eviction would remove every entry before
 * its next use. Thread-safe.
 */
final class ExpiringMap<K, V> {
  static final long EXPIRY_MS = 3_600_000;
  private static final long SWEEP_MS = 60_000;

  private final int capacity;
  private final Map<K, Entry<V>> entries = new HashMap<>();
  private long sweptAtMs;

  /** Updated in place, because new entries in every poll would fill the JVM's old generation. */
  private static final class Entry<V> {
    private final V value;
    private long usedAtMs;

    Entry(V value) {
      this.value = value;
    }
  }

  ExpiringMap(int capacity) {
    this.capacity = capacity;
  }

  /** Returns a value if it has been used since the given time. This does not count as a use. */
  synchronized @Nullable V get(K key, long sinceMs) {
    Entry<V> entry = entries.get(key);
    return entry == null || entry.usedAtMs < sinceMs ? null : entry.value;
  }

  /** Returns a key's value, or a new one that is stored if there is capacity. */
  synchronized V use(K key, long nowMs, Supplier<V> factory) {
    if (nowMs - sweptAtMs >= SWEEP_MS) {
      entries.values().removeIf(entry -> nowMs - entry.usedAtMs > EXPIRY_MS);
      sweptAtMs = nowMs;
    }
    Entry<V> entry = entries.get(key);
    if (entry == null) {
      entry = new Entry<>(factory.get());
      if (!isFull()) {
        entries.put(key, entry);
      }
    }
    entry.usedAtMs = Math.max(entry.usedAtMs, nowMs);
    return entry.value;
  }

  synchronized boolean isFull() {
    return entries.size() >= capacity;
  }

  /** Removes and returns the entries that were last used before the given time and that match. */
  synchronized Map<K, V> removeUnused(long sinceMs, BiPredicate<K, V> filter) {
    Map<K, V> removed = new HashMap<>();
    entries.forEach(
        (key, entry) -> {
          if (entry.usedAtMs < sinceMs && filter.test(key, entry.value)) {
            removed.put(key, entry.value);
          }
        });
    removed.keySet().forEach(entries::remove);
    return removed;
  }
}
