package io.whence.lookup;

import io.whence.log.LogSnapshot;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A reusable open-addressing hash table that holds one request's log snapshots, keyed by topic and
 * partition. Its size depends on the number of partitions requested, not on the topics' partition
 * counts. Not thread-safe.
 */
public final class SnapshotTable {
  private static final int MAX_RETAINED_SLOTS = 1 << 16;

  /** The Fibonacci hashing multiplier, which spreads consecutive keys across the table. */
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private static final int TOPIC_HASH_MULTIPLIER = (int) (HASH_MULTIPLIER >>> 32);

  private long[] keys = new long[0];
  private @Nullable LogSnapshot[] values = new LogSnapshot[0];

  private long[] stalenessMs = new long[0];

  /** The current table size: a power of two, at least twice the number of entries. */
  private int slots;

  private int size;

  /** Empties the table and sizes it to hold {@code count} snapshots without allocating. */
  void reset(int count) {
    clear();
    slots = Integer.highestOneBit(Math.max(1, count)) << 2;
    if (slots > keys.length) {
      stalenessMs = new long[slots];
      keys = new long[slots];
      values = new LogSnapshot[slots];
    }
  }

  /** Drops all snapshots, so that they can be garbage collected. */
  public void clear() {
    if (keys.length > MAX_RETAINED_SLOTS) {
      stalenessMs = new long[0];
      keys = new long[0];
      values = new LogSnapshot[0];
    } else {
      Arrays.fill(keys, 0, slots, 0);
      Arrays.fill(values, 0, slots, null);
    }
    slots = 0;
    size = 0;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the slot for {@link #get} and {@link #set}. {@code topic} is a non-negative index. */
  int slot(int topic, int partition) {
    return slot(key(topic, partition));
  }

  /** Uses double hashing. Consecutive partitions get consecutive slots unless they collide. */
  private int slot(long key) {
    int slot = ((int) key + (int) (key >>> 32) * TOPIC_HASH_MULTIPLIER) & (slots - 1);
    while (keys[slot] != key && keys[slot] != 0) {
      slot = (slot + ((int) ((key * HASH_MULTIPLIER) >>> 32) | 1)) & (slots - 1);
    }
    return slot;
  }

  /** Returns the snapshot in a slot; null if there is none yet. */
  @Nullable LogSnapshot get(int slot) {
    return values[slot];
  }

  long stalenessMs(int slot) {
    return stalenessMs[slot];
  }

  /**
   * Stores a snapshot's staleness (the time since its replica was last known to be in sync with the
   * leader). Call this method before {@link #set}, which may resize the table and change the slot.
   */
  void setStalenessMs(int slot, long ms) {
    stalenessMs[slot] = ms;
  }

  /**
   * Stores a snapshot, or removes it if null. The table may be resized, so slot numbers obtained
   * earlier become invalid.
   */
  void set(int slot, int topic, int partition, @Nullable LogSnapshot snapshot) {
    boolean added = keys[slot] == 0;
    keys[slot] = key(topic, partition);
    values[slot] = snapshot;
    if (added && ++size * 2 > slots) {
      grow();
    }
  }

  private void grow() {
    long[] oldKeys = keys;
    @Nullable LogSnapshot[] oldValues = values;
    long[] oldStaleness = stalenessMs;
    slots *= 2;
    stalenessMs = new long[slots];
    keys = new long[slots];
    values = new LogSnapshot[slots];
    for (int i = 0; i < slots / 2; i++) {
      if (oldKeys[i] != 0) {
        int slot = slot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        values[slot] = oldValues[i];
        stalenessMs[slot] = oldStaleness[i];
      }
    }
  }

  /** Returns a key that is never 0, because 0 marks a free slot. */
  private static long key(int topic, int partition) {
    return (topic + 1L) << 32 | partition;
  }
}
