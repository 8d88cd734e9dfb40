package io.whence.commit.local;

import io.whence.commit.CommitReply;
import io.whence.commit.format.RequestKey;
import io.whence.commit.rules.CommitFailures;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the IDs of recent commit requests in one {@code __consumer_offsets} partition, oldest
 * first, so that retries can be deduplicated. No entry is evicted before its deduplication window
 * ends; new requests are rejected when the limit is reached. Guarded by the partition's lock.
 */
final class RequestTable {
  private final long windowMs;
  private final Capacity capacity;
  private final Map<RequestKey, Entry> entriesOldestFirst = new LinkedHashMap<>();

  /**
   * The limit on the total number of entries, shared by the tables of all partitions. Thread-safe.
   */
  static final class Capacity {
    private final int limit;
    private final AtomicInteger used = new AtomicInteger();

    Capacity(int limit) {
      this.limit = limit;
    }

    int used() {
      return used.get();
    }

    boolean isFull() {
      return used.get() >= limit;
    }
  }

  static final class Entry {
    private long respondedMs;
    private final long fingerprint;
    private long responseOffset;
    private @Nullable CommitReply pendingReply;

    private Entry(
        long respondedMs,
        long fingerprint,
        long responseOffset,
        @Nullable CommitReply pendingReply) {
      this.respondedMs = respondedMs;
      this.fingerprint = fingerprint;
      this.responseOffset = responseOffset;
      this.pendingReply = pendingReply;
    }

    /** Returns the response if it is not yet durable. */
    Optional<CommitReply> pendingReply() {
      return Optional.ofNullable(pendingReply);
    }

    /** Returns the offset of the record that stores the response. */
    long responseOffset() {
      return responseOffset;
    }

    /**
     * Fails if the ID was used for a different request, as detected by comparing fingerprints
     * (hashes of the request contents). Valid only while the entry is pending.
     */
    void requireFingerprint(long expected, String group, String requestId) {
      if (fingerprint != expected) {
        throw CommitFailures.requestIdReused(group, requestId);
      }
    }
  }

  RequestTable(long windowMs, Capacity capacity) {
    this.windowMs = windowMs;
    this.capacity = capacity;
  }

  Optional<Entry> find(RequestKey key, long nowMs) {
    evictExpired(nowMs);
    return Optional.ofNullable(entriesOldestFirst.get(key));
  }

  /** Fails with {@code OVERLOADED} if the limit is reached. */
  void requireCapacity(long nowMs) {
    evictExpired(nowMs);
    if (capacity.isFull()) {
      throw CommitFailures.tooManyRequests(capacity.limit);
    }
  }

  /** Adds a request whose response is not yet durable. */
  void addPending(
      RequestKey key, long nowMs, long fingerprint, long responseOffset, CommitReply reply) {
    put(key, new Entry(nowMs, fingerprint, responseOffset, reply));
  }

  /** Adds a request that was found in the log. */
  void addStored(RequestKey key, long respondedMs, long responseOffset, long nowMs) {
    if (nowMs - respondedMs < windowMs) {
      put(key, new Entry(respondedMs, 0, responseOffset, null));
    }
  }

  private void put(RequestKey key, Entry entry) {
    if (entriesOldestFirst.put(key, entry) == null) {
      capacity.used.incrementAndGet();
    }
  }

  /** Records that the response is durable. */
  void markDurable(RequestKey key) {
    Entry entry = entriesOldestFirst.get(key);
    if (entry != null) {
      entry.pendingReply = null;
    }
  }

  /** Removes a request whose write failed. */
  void remove(RequestKey key) {
    if (entriesOldestFirst.remove(key) != null) {
      capacity.used.decrementAndGet();
    }
  }

  void evictExpired(long nowMs) {
    Iterator<Entry> oldestFirst = entriesOldestFirst.values().iterator();
    while (oldestFirst.hasNext()) {
      Entry entry = oldestFirst.next();
      // If the clock was set back, an entry can have a time in the future. Cap that time, so that
      // the entry does not block the eviction of the entries after it.
      entry.respondedMs = Math.min(entry.respondedMs, nowMs);
      if (entry.pendingReply != null || nowMs - entry.respondedMs < windowMs) {
        return;
      }
      oldestFirst.remove();
      capacity.used.decrementAndGet();
    }
  }
}
