package io.whence.source.kafka.index;

import io.whence.model.TopicId;
import io.whence.source.kafka.index.TopicDemand.StoredDemand;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which topics should be indexed and from which time, according to the settings and past
 * queries. Thread-safe; only {@link #partitionCount} does I/O.
 *
 * <p>A topic's <i>demand</i> is the requested start time of its index. Queries for earlier
 * timestamps move that time back. An index is <i>pinned</i> if an operator started it; a pinned
 * index never expires.
 */
public final class IndexDemand {
  /** The start time of an index that covers only new records. */
  public static final long LOG_END = Long.MAX_VALUE;

  static final int ALL_PARTITIONS = Integer.MAX_VALUE;

  /**
   * The index starts this long before a queried time, because many lookups also need the preceding
   * record.
   */
  private static final long MARGIN_MS = 60_000;

  private final DemandFiles files;
  private final StartPoint start;
  private final IndexLimits limits;
  private final InstantSource clock;
  private final Map<TopicId, TopicDemand> topics = new ConcurrentHashMap<>();

  /**
   * The topics whose index was dropped but whose files have not been deleted yet. Their demand must
   * not be restored from those files.
   */
  private final Map<TopicId, DroppedIndex> dropped = new ConcurrentHashMap<>();

  record DroppedIndex(String name, long atNanos) {}

  public IndexDemand(Path directory, StartPoint start, IndexLimits limits, InstantSource clock) {
    this.files = new DemandFiles(directory);
    this.start = start;
    this.limits = limits;
    this.clock = clock;
  }

  public boolean isOnDemand() {
    return start instanceof StartPoint.OnDemand;
  }

  /** Returns whether a topic is indexed or queued for indexing. */
  public boolean includes(TopicId topic) {
    return start.isEager() || topics.containsKey(topic);
  }

  /** Returns whether a topic's requested start time is already at or before a queried time. */
  boolean covers(TopicId topic, long fromMs) {
    TopicDemand demand = topics.get(topic);
    return demand != null && demand.fromMs.get() <= Math.max(0, fromMs);
  }

  /**
   * Requests that a topic's index cover a queried time, and updates the topic's time of last use.
   */
  TopicDemand request(FollowedTopic topic, long fromMs) {
    TopicDemand demand = findOrAdd(topic);
    demand.lastUsedMs = clock.millis();
    if (demand.fromMs.get() > Math.max(0, fromMs)) {
      demand.fromMs.accumulateAndGet(Math.max(MARGIN_MS, fromMs) - MARGIN_MS, Math::min);
    }
    return demand;
  }

  /**
   * Returns the time to pass to {@link #request} so that a topic's index gets the same start time
   * on another node.
   */
  static long queriedMs(TopicDemand demand) {
    return Math.min(demand.fromMs.get(), LOG_END - MARGIN_MS) + MARGIN_MS;
  }

  private TopicDemand findOrAdd(FollowedTopic topic) {
    return topics.computeIfAbsent(
        topic.id(),
        id ->
            new TopicDemand(topic.name(), id, new StoredDemand(LOG_END, false, clock.millis(), 0)));
  }

  @Nullable TopicDemand find(TopicId topic) {
    return topics.get(topic);
  }

  Collection<TopicDemand> all() {
    return topics.values();
  }

  void drop(String name, TopicId topic) {
    dropped.put(topic, new DroppedIndex(name, System.nanoTime()));
    topics.remove(topic);
  }

  Map<TopicId, DroppedIndex> dropped() {
    return dropped;
  }

  /**
   * Returns the index start time of each given topic that has a demand. The result is sent to the
   * other Whence nodes. A pinned topic has a second entry under {@link #pinKey}.
   */
  public Map<TopicId, Long> export(Collection<FollowedTopic> followedTopics) {
    Map<TopicId, Long> exported = new HashMap<>();
    for (FollowedTopic topic : followedTopics) {
      TopicDemand demand = topics.get(topic.id());
      if (demand != null) {
        exported.put(topic.id(), demand.fromMs.get());
        if (demand.pinned) {
          exported.put(pinKey(topic.id()), demand.fromMs.get());
        }
      }
    }
    return exported;
  }

  /**
   * Returns the key that marks a topic as pinned in {@link #export}. The key is not a real topic
   * ID, so nodes of older releases forward the entry and otherwise ignore it.
   */
  private static TopicId pinKey(TopicId topic) {
    UUID id = topic.uuid();
    return new TopicId(new UUID(~id.getMostSignificantBits(), ~id.getLeastSignificantBits()));
  }

  /** Merges the index start times and pins that other nodes {@link #export exported}. */
  public void merge(Collection<FollowedTopic> followedTopics, Map<TopicId, Long> exported) {
    for (FollowedTopic topic : followedTopics) {
      Long fromMs = exported.get(topic.id());
      if (fromMs != null) {
        TopicDemand demand = findOrAdd(topic);
        demand.fromMs.accumulateAndGet(fromMs, Math::min);
        if (exported.containsKey(pinKey(topic.id()))) {
          demand.pinned = true;
        }
        // This node may be taking over partitions from another node, so it opens all replicas
        // without rate limiting.
        demand.admittedPartitions = ALL_PARTITIONS;
      }
    }
  }

  /**
   * Returns the number of partitions, counted from partition 0, that need replicas. It first
   * restores the topic's demand from disk, if an earlier run stored one.
   */
  public int partitionCount(String name, TopicId topic) {
    if (!isOnDemand()) {
      return start.isEager() ? ALL_PARTITIONS : 0;
    }
    if (!topics.containsKey(topic) && !dropped.containsKey(topic)) {
      files.read(topic, clock.millis()).ifPresent(stored -> restore(name, topic, stored));
    }
    TopicDemand demand = topics.get(topic);
    return demand == null ? 0 : demand.admittedPartitions;
  }

  private void restore(String name, TopicId topic, StoredDemand stored) {
    // A last-use time of 0 marks a dropped index.
    if (stored.lastUsedMs() == 0) {
      dropped.putIfAbsent(topic, new DroppedIndex(name, System.nanoTime()));
      return;
    }
    TopicDemand demand = new TopicDemand(name, topic, stored);
    demand.admittedPartitions = isIdle(demand) ? 0 : ALL_PARTITIONS;
    topics.putIfAbsent(topic, demand);
  }

  /** Returns when a topic's index will be dropped if no further query arrives. */
  OptionalLong expiresMs(TopicDemand demand) {
    Duration idle = limits.onDemand().idle();
    return demand.pinned || idle.isZero()
        ? OptionalLong.empty()
        : OptionalLong.of(
            (demand.queriedSinceUpdate ? clock.millis() : demand.lastUsedMs) + idle.toMillis());
  }

  boolean isIdle(TopicDemand demand) {
    return expiresMs(demand).orElse(Long.MAX_VALUE) <= clock.millis();
  }

  /** Counts backfilled bytes towards a topic's limit. */
  void addBackfilledBytes(TopicId topic, long bytes) {
    TopicDemand demand = topics.get(topic);
    if (demand != null) {
      demand.backfilledBytes.addAndGet(bytes);
    }
  }

  /** Returns whether an unpinned topic has reached the {@code max-backfill} limit. */
  boolean isBackfillLimitReached(TopicId topic) {
    TopicDemand demand = topics.get(topic);
    return demand != null
        && !demand.pinned
        && demand.backfilledBytes.get() >= limits.onDemand().maxBackfillBytes();
  }

  /** The part of a topic's demand that decides its backfill. */
  record BackfillTarget(TopicId topic, long requestedMs, boolean limitReached) {}

  List<BackfillTarget> backfillTargets() {
    return topics.keySet().stream()
        .map(topic -> new BackfillTarget(topic, requestedMs(topic), isBackfillLimitReached(topic)))
        .toList();
  }

  long requestedMs(TopicId topic) {
    TopicDemand demand = topics.get(topic);
    return demand == null ? LOG_END : demand.fromMs.get();
  }

  /**
   * Returns the time from which a topic should be indexed now: 0 for all records, or {@link
   * #LOG_END}.
   */
  public long fromMs(TopicId topic) {
    if (start instanceof StartPoint.Ago ago) {
      return Math.max(cutoffMs(), clock.millis() - ago.span().toMillis());
    }
    return Math.max(cutoffMs(), start instanceof StartPoint.Earliest ? 0 : requestedMs(topic));
  }

  /**
   * Returns whether an on-demand index can be extended back to {@code fromMs}, which must be within
   * the retention period.
   */
  public boolean canExtendTo(long fromMs) {
    return isOnDemand() && Math.max(0, fromMs) >= cutoffMs();
  }

  Optional<Duration> retention() {
    return limits.retention();
  }

  /** Returns the time before which records have expired, or 0 if no retention is configured. */
  public long cutoffMs() {
    return retention().map(age -> Math.max(0, clock.millis() - age.toMillis())).orElse(0L);
  }

  IndexLimits.OnDemand limits() {
    return limits.onDemand();
  }

  DemandFiles files() {
    return files;
  }

  long nowMs() {
    return clock.millis();
  }
}
