package io.whence.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches, for each committed offset, a summary of the records that the consumer group has not read
 * yet, so that lag lookups do not have to fetch those records again. One cache serves all groups of
 * a source. {@link UnreadSearch} validates an entry before it uses it. When the cache is full, it
 * evicts the least recently used entry. Thread-safe.
 */
public final class UnreadCache {
  /** An estimate of the heap that one entry needs. */
  public static final int ENTRY_BYTES = 200;

  /**
   * The number of consumer lag polls for which an unused entry is kept, in case its group's
   * coordinator is briefly unavailable.
   */
  private static final int MAX_UNUSED_POLLS = 4;

  private final int capacity;
  private final TimestampBlocks blocks;

  @GuardedBy("this")
  private final Map<Key, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this")
  private int pollCount;

  /**
   * Pairs the cache with the cleanup policy of the topic that a request reads.
   *
   * @param mayCompact false only if the topic's {@code cleanup.policy} is known not to include
   *     {@code compact}
   */
  public record View(UnreadCache cache, boolean mayCompact) {}

  /**
   * A cached summary of a group's first unread records ({@code prefix}), with the leader epoch and
   * cleanup policy that applied when those records were fetched.
   */
  record Entry(UnreadPrefix prefix, int leaderEpoch, boolean mayCompact) {}

  private record Key(Brokers.Target target, long offset) {}

  private static final class Slot {
    private final Entry entry;
    private int lastUsedPoll;

    Slot(Entry entry, int lastUsedPoll) {
      this.entry = entry;
      this.lastUsedPoll = lastUsedPoll;
    }
  }

  /**
   * Creates a cache.
   *
   * @param capacity the maximum number of committed offsets to cache
   * @param blockBytes the memory limit of the {@link TimestampBlocks} cache, which stores the
   *     timestamps of individual fetched records
   */
  public UnreadCache(int capacity, long blockBytes) {
    this.capacity = capacity;
    this.blocks = new TimestampBlocks(blockBytes);
  }

  TimestampBlocks blocks() {
    return blocks;
  }

  synchronized Optional<Entry> get(Brokers.Target target, long offset) {
    Slot slot = slots.get(new Key(target, offset));
    if (slot == null) {
      return Optional.empty();
    }
    slot.lastUsedPoll = pollCount;
    return Optional.of(slot.entry);
  }

  synchronized void put(Brokers.Target target, long offset, Entry entry) {
    slots.put(new Key(target, offset), new Slot(entry, pollCount));
    if (slots.size() > capacity) {
      slots.remove(slots.keySet().iterator().next());
    }
  }

  /**
   * Evicts the entries that recent polls did not use, because their groups have committed newer
   * offsets. Must be called after each lag poll.
   */
  public synchronized void endPoll() {
    pollCount++;
    Iterator<Slot> oldestFirst = slots.values().iterator();
    while (oldestFirst.hasNext()
        && pollCount - oldestFirst.next().lastUsedPoll > MAX_UNUSED_POLLS) {
      oldestFirst.remove();
    }
  }

  synchronized int size() {
    return slots.size();
  }
}
