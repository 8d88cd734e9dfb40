package io.whence.source.kafka.index;

import io.whence.model.TopicId;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state of a topic's on-demand index: the time from which the topic should be indexed (its
 * <i>demand</i>), and when the index was last used. Thread-safe.
 */
final class TopicDemand {
  final String name;
  final TopicId id;
  final AtomicLong fromMs;
  final AtomicLong backfilledBytes;
  final long createdNanos = System.nanoTime();

  /** Whether an operator started the index, in which case it never expires. */
  volatile boolean pinned;

  /** The time of the last query on any node. */
  volatile long lastUsedMs;

  /**
   * Whether a query has arrived since {@link #lastUsedMs} was updated. With this flag, queries need
   * not read the clock.
   */
  volatile boolean queriedSinceUpdate;

  /**
   * The number of partitions, counted from partition 0, whose replicas may be opened. It grows
   * gradually, because the opening of replicas is rate-limited.
   */
  volatile int admittedPartitions;

  /** The fields that are stored on disk. A {@code lastUsedMs} of 0 marks a dropped index. */
  record StoredDemand(long fromMs, boolean pinned, long lastUsedMs, long backfilledBytes) {
    static final StoredDemand DROPPED = new StoredDemand(IndexDemand.LOG_END, false, 0, 0);
  }

  TopicDemand(String name, TopicId id, StoredDemand stored) {
    this.name = name;
    this.id = id;
    this.fromMs = new AtomicLong(stored.fromMs());
    this.backfilledBytes = new AtomicLong(stored.backfilledBytes());
    this.pinned = stored.pinned();
    this.lastUsedMs = stored.lastUsedMs();
  }

  StoredDemand toStored() {
    return new StoredDemand(fromMs.get(), pinned, lastUsedMs, backfilledBytes.get());
  }
}
