package io.whence.auth;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache that is emptied when full, so that a hit needs no lock or bookkeeping. Thread safety:
 * thread-safe.
 */
public final class BoundedCache<K, V> {
  private final Map<K, V> entries = new ConcurrentHashMap<>();
  private final int capacity;

  public BoundedCache(int capacity) {
    this.capacity = capacity;
  }

  @Nullable V find(K key) {
    return entries.get(key);
  }

  public V get(K key, Supplier<V> loader) {
    V cached = entries.get(key);
    if (cached != null) {
      return cached;
    }
    V loaded = loader.get();
    if (entries.size() >= capacity) {
      entries.clear();
    }
    return Objects.requireNonNullElse(entries.putIfAbsent(key, loaded), loaded);
  }
}
