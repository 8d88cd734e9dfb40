package io.whence.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.HeapShare;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.remote.UnreadCache;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Measures consumer lag for one source (such as a Kafka cluster). The periodic polls and the
 * GetGroupLag calls share fetched timestamps, aborted ranges and the history. They keep separate
 * samples, so that callers cannot affect an alert. The state is limited to a fraction of the heap.
 * Thread-safe.
 */
public final class LagMonitor {
  private static final int MAX_PARTITIONS =
      capacity(HeapShare.LAG_SAMPLES.bytes(), LagForecaster.PARTITION_BYTES);

  private final InstantSource clock;
  private final AllowedDelays delays;
  private final UnreadCache cache;
  private final RetentionCache polledRetention = new RetentionCache();
  private final RetentionCache calledRetention = new RetentionCache();
  private final SegmentAges segmentAges = new SegmentAges();
  private final AbortedTails abortedTails;
  private final LagHistory history;
  private final int maxCalledPartitions;
  private volatile LagForecaster polls = new LagForecaster(MAX_PARTITIONS);
  private volatile LagForecaster calls;
  private long lastMs;

  public LagMonitor(InstantSource clock, AllowedDelays delays) {
    this(clock, delays, true);
  }

  LagMonitor(InstantSource clock, AllowedDelays delays, boolean isPolled) {
    this.clock = clock;
    this.delays = delays;
    // Without polls, the samples get half of the smaller share, and each cache a quarter.
    long unpolledBytes = HeapShare.LAG_CALLS.bytes() / 4;
    long timestampBytes = isPolled ? HeapShare.LAG_TIMESTAMPS.bytes() : unpolledBytes;
    long historyBytes = isPolled ? HeapShare.LAG_HISTORY.bytes() : unpolledBytes;
    cache =
        new UnreadCache(
            capacity(timestampBytes / 3 * 2, UnreadCache.ENTRY_BYTES),
            Math.min(32 << 20, timestampBytes / 3));
    history = new LagHistory(capacity(historyBytes, LagHistory.SERIES_BYTES));
    maxCalledPartitions =
        isPolled ? MAX_PARTITIONS : capacity(2 * unpolledBytes, LagForecaster.PARTITION_BYTES);
    calls = new LagForecaster(maxCalledPartitions);
    abortedTails = new AbortedTails(maxCalledPartitions);
  }

  private static int capacity(long bytes, int entryBytes) {
    return (int) Math.min(1_000_000, bytes / entryBytes);
  }

  /** Reads the clock. If it was set back, the samples are discarded. */
  public synchronized long nowMs() {
    long nowMs = clock.millis();
    if (lastMs - nowMs > LagConditions.MIN_STALL_MS) {
      polls = new LagForecaster(MAX_PARTITIONS);
      calls = new LagForecaster(maxCalledPartitions);
    }
    lastMs = nowMs;
    return nowMs;
  }

  /**
   * Starts measuring the lag in the given topics. The caller must already have checked that the
   * topics' metadata is up to date.
   *
   * @param timeMs when the committed offsets were read, according to {@link #nowMs}
   */
  public Uni<Measurement> measure(
      LogSource source, Collection<String> topics, LookupOptions options, long timeMs) {
    LagForecaster polled = polls;
    LagForecaster called = calls;
    return (options.background() ? polledRetention : calledRetention)
        .read(source, topics, timeMs, options.brokerWait())
        .map(
            retention ->
                new Measurement(
                    this, source, retention, options.isolation(), polled, called, timeMs));
  }

  /** See {@link LagForecaster#endPoll}. */
  boolean endPoll(long timeMs) {
    cache.endPoll();
    return polls.endPoll(timeMs);
  }

  /** Measures lag for a single poll or GetGroupLag call. Thread-safe. */
  public record Measurement(
      LagMonitor monitor,
      LogSource source,
      Map<String, Retention> retentionByTopic,
      IsolationLevel isolation,
      LagForecaster polls,
      LagForecaster calls,
      long timeMs) {
    /** See {@link LagReader#lag}. */
    public PartitionLag lag(LagLookup lookup, LogView log, long nowMs) {
      String topic = lookup.partition().topic();
      Optional<CommittedOffset> committed = lookup.committed();
      // Read the topic ID after the log, so that a recreation of the topic in between is detected.
      Optional<TopicId> topicId = source.topic(topic).topicId();
      var view = new UnreadCache.View(monitor.cache, retention(topic).mayCompact());
      long maxAgeMs = retention(topic).maxAgeMs();
      committed.ifPresent(
          offset -> SegmentAges.requestFromPeer(log, offset.nextOffset(), maxAgeMs));
      PartitionLag lag = LagReader.lag(committed, topicId, log, nowMs, view);
      return monitor.segmentAges.addTo(lag, lookup.partition(), log, maxAgeMs);
    }

    /** Repeats lookups as a read committed consumer, so that later samples skip aborted records. */
    public Uni<Void> findAbortedTails(
        Collection<LagLookup> keys, PeerViews peers, BrokerWait wait) {
      LookupOptions options = LagSurvey.options(IsolationLevel.READ_COMMITTED, peers, wait);
      return readAll(PartitionLookups.openWithCachedMetadata(source, options), List.copyOf(keys))
          .invoke(
              lags -> {
                for (LagLookup key : keys) {
                  try {
                    monitor.abortedTails.add(key.partition(), lags.apply(key));
                  } catch (WhenceException e) {
                    wait.cancellation()
                        .check(); // The records keep waiting, so they are checked again.
                  }
                }
              })
          .replaceWithVoid();
    }

    Uni<Function<LagLookup, PartitionLag>> readAll(PartitionLookups lookups, List<LagLookup> keys) {
      return LagLookup.runAll(
          lookups,
          keys,
          FreshnessRule.<LagLookup, PartitionLag>always(),
          (key, partition) -> {
            // Force a new log snapshot, because the segment files of an earlier snapshot may be
            // deleted during a slow poll.
            lookups.reads().discard(key.partition());
            return lag(key, partition.view(), timeMs);
          },
          // Another node's index may start after the committed offset.
          failure -> source.cluster().isPresent() && lookups.reads().canFallBack(failure));
    }

    public long allowedDelayMs(String group) {
      return monitor.delays.of(group);
    }

    /** Starts collecting a group's lag in a topic for the metrics and alerts. */
    TopicPoll poll(String group, String topic, Assignments assignments) {
      return new TopicPoll(context(polls), subject(group, topic, assignments));
    }

    /** Starts collecting a group's lag in a topic for a response. */
    public TopicCall call(String group, String topic, Assignments assignments) {
      return new TopicCall(context(calls), subject(group, topic, assignments), polls);
    }

    private TopicSampler.Context context(LagForecaster samples) {
      return new TopicSampler.Context(samples, monitor.abortedTails, timeMs);
    }

    private TopicSampler.Subject subject(String group, String topic, Assignments assignments) {
      var key = new LagForecaster.Key(group, topic, isolation);
      return new TopicSampler.Subject(key, allowedDelayMs(group), retention(topic), assignments);
    }

    /** Records the total lag of a whole topic, if it is complete and read uncommitted. */
    public void addToHistory(String group, String topic, LagSum sum) {
      if (isolation == IsolationLevel.READ_UNCOMMITTED && sum.isComplete()) {
        monitor.history.add(group, topic, timeMs, sum);
      }
    }

    /** Returns the samples of the last hour, oldest first. */
    public List<LagHistory.Sample> history(String group, String topic) {
      return monitor.history.samplesOf(group, topic, timeMs);
    }

    private Retention retention(String topic) {
      Retention retention = retentionByTopic.getOrDefault(topic, Retention.UNKNOWN);
      // Kafka applies retention.ms to record timestamps, which an event-time source does not have.
      return source.eventTime().isPresent() ? retention.withoutTimestamps() : retention;
    }
  }
}
