package io.whence.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.remote.UnreadCache;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures consumer lag for one source (such as a Kafka cluster). It holds the state that the
 * periodic lag polls and the GetGroupLag calls share: record timestamps fetched from the brokers,
 * topic retention settings, and earlier lag samples for trends and history. The state is in memory
 * and limited to a fraction of the heap. Thread-safe.
 */
public final class LagMonitor {
  private static final long UNREAD_CACHE_BYTES = Runtime.getRuntime().maxMemory() / 8;
  private static final long TIMESTAMP_CACHE_BYTES =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);
  private static final long FORECAST_BYTES = Runtime.getRuntime().maxMemory() / 8;
  private static final long HISTORY_BYTES = Runtime.getRuntime().maxMemory() / 16;
  private static final int MAX_ENTRIES = 1_000_000;

  private final InstantSource clock;
  private final LagReader reader = new LagReader();

  /** Caches summaries of the records that each consumer group has not read yet. */
  private final UnreadCache cache =
      new UnreadCache(
          maxEntries(UNREAD_CACHE_BYTES, UnreadCache.ENTRY_BYTES), TIMESTAMP_CACHE_BYTES);

  private final RetentionCache retentionCache = new RetentionCache();
  private final SegmentAges segmentAges = new SegmentAges();
  private final AbortedTails abortedTails = new AbortedTails();
  private final LagForecaster forecaster =
      new LagForecaster(maxEntries(FORECAST_BYTES, LagForecaster.PARTITION_BYTES));
  private final LagHistory history =
      new LagHistory(maxEntries(HISTORY_BYTES, LagHistory.SERIES_BYTES));

  public LagMonitor(InstantSource clock) {
    this.clock = clock;
  }

  private static int maxEntries(long bytes, int entryBytes) {
    return (int) Math.min(MAX_ENTRIES, bytes / entryBytes);
  }

  public long nowMs() {
    return clock.millis();
  }

  /**
   * Starts measuring the lag in the given topics. The caller must already have checked that the
   * topics' metadata is up to date.
   *
   * @param timeMs when the committed offsets were read, according to {@link #nowMs}
   */
  public Uni<Measurement> measure(
      LogSource source,
      Collection<String> topics,
      IsolationLevel isolation,
      long timeMs,
      BrokerWait wait) {
    return retentionCache
        .read(source, topics, timeMs, wait)
        .map(retentionByTopic -> new Measurement(source, retentionByTopic, isolation, timeMs));
  }

  AbortedTails abortedTails() {
    return abortedTails;
  }

  void endPoll() {
    cache.endPoll();
  }

  /** Measures lag for a single poll or GetGroupLag call. Thread-safe. */
  public final class Measurement {
    private final LogSource source;
    private final Map<String, Retention> retentionByTopic;
    private final IsolationLevel isolation;
    private final long timeMs;

    private Measurement(
        LogSource source,
        Map<String, Retention> retentionByTopic,
        IsolationLevel isolation,
        long timeMs) {
      this.source = source;
      this.retentionByTopic = retentionByTopic;
      this.isolation = isolation;
      this.timeMs = timeMs;
    }

    long timeMs() {
      return timeMs;
    }

    /** See {@link LagReader#lag}. */
    public PartitionLag lag(
        String topic, Optional<CommittedOffset> committed, LogView log, long nowMs) {
      // Read the topic ID after the log, so that a recreation of the topic in between is detected.
      Optional<TopicId> topicId = source.topic(topic).topicId();
      var view = new UnreadCache.View(cache, retention(topic).mayCompact());
      long maxAgeMs = retention(topic).maxAgeMs();
      committed.ifPresent(
          offset -> SegmentAges.requestFromPeer(log, offset.nextOffset(), maxAgeMs));
      PartitionLag lag = reader.lag(committed, topicId, log, nowMs, view);
      return segmentAges.addTo(lag, topic, log, maxAgeMs);
    }

    /** Starts collecting a group's lag in a topic. */
    public TopicLagSum sum(String group, String topic) {
      var key = new LagForecaster.Key(group, topic, isolation);
      return new TopicLagSum(forecaster.sample(key, timeMs), retention(topic), abortedTails);
    }

    /**
     * Adds a group's total lag over all partitions of a topic to the history. Only lag measured
     * with read_uncommitted is recorded.
     */
    public void addToHistory(String group, String topic, LagSum sum) {
      if (isolation == IsolationLevel.READ_UNCOMMITTED) {
        history.add(group, topic, timeMs, sum);
      }
    }

    /** Returns the samples of the last hour, oldest first. */
    public List<LagHistory.Sample> history(String group, String topic) {
      return history.samplesOf(group, topic, timeMs);
    }

    private Retention retention(String topic) {
      Retention retention = retentionByTopic.getOrDefault(topic, Retention.UNKNOWN);
      // Kafka applies retention.ms to record timestamps, which an event-time source does not have.
      return source.eventTime().isPresent() ? retention.withoutMaxAge() : retention;
    }
  }
}
