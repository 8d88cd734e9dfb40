package io.whence.lag;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map whose entries expire an hour after their last update. A full map ignores new keys
 * instead of evicting old ones. The periodic consumer lag poll visits all keys in sequence, so if
 * there were more keys than the map can hold, LRU eviction would remove every entry before its next
 * use. Not thread-safe.
 */
final class ExpiringMap<K, V> {
  static final long EXPIRY_MS = 3_600_000;

  private final int capacity;

  /** The entries are in access order, so that expired ones come first. */
  private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * An entry is updated in place, because allocating new ones in every poll would fill the JVM's
   * old generation.
   */
  private static final class Entry<V> {
    private V value;
    private long updatedMs;

    Entry(V value, long updatedMs) {
      this.value = value;
      this.updatedMs = updatedMs;
    }
  }

  ExpiringMap(int capacity) {
    this.capacity = capacity;
  }

  @Nullable V get(K key, long nowMs) {
    Entry<V> entry = entries.get(key);
    return entry == null || nowMs - entry.updatedMs > EXPIRY_MS ? null : entry.value;
  }

  void put(K key, V value, long nowMs) {
    Entry<V> entry = entries.get(key);
    if (entry != null) {
      entry.value = value;
      entry.updatedMs = nowMs;
      return;
    }
    Iterator<Entry<V>> oldestFirst = entries.values().iterator();
    while (oldestFirst.hasNext() && nowMs - oldestFirst.next().updatedMs > EXPIRY_MS) {
      oldestFirst.remove();
    }
    if (entries.size() < capacity) {
      entries.put(key, new Entry<>(value, nowMs));
    }
  }
}
