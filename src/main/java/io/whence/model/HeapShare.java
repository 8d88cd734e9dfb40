package io.whence.model;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.Weigher;

/**
 * Defines every limit that depends on the size of the server's heap. The sizing section of
 * docs/OPERATING.md has the same table.
 *
 * <p>What callers can fill is a share of the <i>spare heap</i>, which is the heap less 64 MiB, so
 * that a small server keeps room for its own objects.
 */
public enum HeapShare {
  TIME_INDEXES(Group.INDEX, 25),
  INDEX_CACHE(Group.INDEX, 6.25),
  SEGMENT_SUMMARIES(Group.INDEX, 100.0 / 12),

  CALLS(Group.CALLERS, 25),
  LOOKUP_BUFFERS(Group.CALLERS, 2),
  LOOKUP_FETCHES(Group.CALLERS, 5),
  REPLICA_FETCHES(Group.CALLERS, 4),
  REQUEST_IDS(Group.CALLERS, 5),
  PLANS(Group.CALLERS, 5),
  LAG_CALLS(Group.CALLERS, 4),
  SCHEMAS(Group.CALLERS, 2),
  GROUP_ROUTES(Group.CALLERS, 2),
  ESTIMATES(Group.CALLERS, 1),
  TOPIC_METADATA(Group.CALLERS, 0.5),
  PRINCIPALS(Group.CALLERS, 1),

  LAG_SAMPLES(Group.FEATURES, 100.0 / 6),
  LAG_TIMESTAMPS(Group.FEATURES, 18.75),
  LAG_HISTORY(Group.FEATURES, 6.25),
  RETAINED_REQUEST_IDS(Group.FEATURES, 20),
  PINNED_SNAPSHOTS(Group.FEATURES, 4),
  /** Small, because a parsed request is several times larger than its body. */
  HTTP_BODIES(Group.FEATURES, 3.125),

  UNREAD_RESPONSES(Group.CAPS, 12.5),
  BATCH(Group.CAPS, 12.5),
  RECORD(Group.CAPS, 3.125);

  private static final long RESERVED_BYTES = 64L << 20;
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** How a share counts towards the heap. */
  enum Group {
    /** Shares of the whole heap, which records fill. */
    INDEX,
    /** Shares of the spare heap. They fit beside the index even if all are full. */
    CALLERS,
    /** Shares of the whole heap that only some deployments use, and that come on top. */
    FEATURES,
    /** Limits on network buffers and on single short-lived objects. */
    CAPS
  }

  final Group group;
  final double percent;

  HeapShare(Group group, double percent) {
    this.group = group;
    this.percent = percent;
  }

  public long bytes() {
    return bytes(HEAP_BYTES);
  }

  public long bytes(long heapBytes) {
    long base =
        group == Group.CALLERS ? Math.max(heapBytes / 4, heapBytes - RESERVED_BYTES) : heapBytes;
    return (long) ((double) base * percent / 100);
  }

  /** Returns the part of {@link #CALLS} for one export's fetches or one page of records. */
  public static int scanBytes() {
    return (int) Math.min(16 << 20, CALLS.bytes() / 4);
  }

  /** Returns how many entries of a fixed size fit, up to {@code max}. */
  public int capacity(int entryBytes, int max) {
    return (int) Math.max(1, Math.min(max, bytes() / entryBytes));
  }

  /** Starts building one of {@code cacheCount} caches that divide this share equally. */
  public <K, V> CacheBuilder<K, V> cache(int cacheCount, Weigher<K, V> entryBytes) {
    long maxBytes = bytes() / cacheCount;
    // Guava never keeps an entry above its limit, which would then be loaded again for every use.
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .maximumWeight(maxBytes)
        .weigher((K key, V value) -> (int) Math.min(maxBytes / 2, entryBytes.weigh(key, value)));
  }
}
