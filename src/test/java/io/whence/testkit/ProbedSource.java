package io.whence.testkit;

import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.log.leader.AppendBatch;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.source.Indexing;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** An embedded source that reports each snapshot to a callback. Thread-safe. */
public final class ProbedSource implements LogSource, Indexing, AutoCloseable {
  private volatile boolean unindexed;
  private volatile boolean backfillBlocked;
  private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
  private final EmbeddedSource delegate;
  private final Map<String, TopicInfo> backingTopics = new ConcurrentHashMap<>();
  private volatile Consumer<TopicPartition> probe = partition -> {};
  private volatile boolean follower;

  public ProbedSource(Path directory, long nowMs) throws IOException {
    delegate =
        EmbeddedSource.open(
            "local",
            new EmbeddedOptions(
                directory,
                () -> Instant.ofEpochMilli(nowMs),
                Runnable::run,
                Runnable::run,
                scheduler,
                Duration.ofDays(1),
                Duration.ofDays(1),
                LogEvents.NOOP,
                LogMemory.defaults()));
  }

  /** Sets the callback that runs before each snapshot. */
  public void probe(Consumer<TopicPartition> beforeSnapshot) {
    probe = beforeSnapshot;
  }

  /** Makes the source report that its logs are replicas. */
  public void follow() {
    follower = true;
  }

  @Override
  public boolean isFollower() {
    return follower;
  }

  /** Adds a virtual topic whose partitions map round-robin to those of {@code backingTopic}. */
  public void widen(String topic, String backingTopic, int partitionCount) {
    backingTopics.put(topic, new TopicInfo(backingTopic, null, partitionCount, Map.of()));
  }

  private TopicPartition backingPartition(TopicPartition partition) {
    TopicInfo backingTopic = backingTopics.get(partition.topic());
    return backingTopic == null
        ? partition
        : new TopicPartition(
            backingTopic.name(),
            partition.partition() % delegate.topic(backingTopic.name()).partitionCount());
  }

  public void createTopic(String topic, int partitionCount) {
    delegate.createTopic(topic, partitionCount, Map.of());
  }

  public void deleteTopic(String topic) {
    delegate.deleteTopic(topic, Optional.empty());
  }

  public void trim(String topic, int partition, long beforeOffset) {
    delegate.trim(new TopicPartition(topic, partition), beforeOffset);
  }

  public OffsetRange append(String topic, int partition, long... timestampsMs) {
    List<SourceRecord> records =
        Arrays.stream(timestampsMs)
            .mapToObj(ms -> new SourceRecord(ms, null, new byte[20], List.of()))
            .toList();
    return delegate
        .append(
            new TopicPartition(topic, partition), new AppendBatch(records, CompressionCodec.NONE))
        .toCompletableFuture()
        .join();
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public SourceKind kind() {
    return delegate.kind();
  }

  @Override
  public boolean isReady() {
    return delegate.isReady();
  }

  @Override
  public List<String> warnings() {
    return delegate.warnings();
  }

  @Override
  public List<TopicInfo> topics() {
    return delegate.topics();
  }

  @Override
  public TopicInfo topic(String topic) {
    TopicInfo backingTopic = backingTopics.get(topic);
    return backingTopic == null
        ? delegate.topic(topic)
        : new TopicInfo(topic, null, backingTopic.partitionCount(), Map.of());
  }

  @Override
  public PartitionLogs logs(String topic) {
    PartitionLogs logs = delegate.logs(backingPartition(new TopicPartition(topic, 0)).topic());
    return new PartitionLogs() {
      @Override
      public int count() {
        return topic(topic).partitionCount();
      }

      @Override
      public LogSnapshot snapshot(int partition) {
        TopicPartition requested = new TopicPartition(topic, partition);
        probe.accept(requested);
        return unindexed
            ? LogSnapshot.unindexed("local", 0, 1, 1)
            : logs.snapshot(backingPartition(requested).partition());
      }
    };
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    return delegate.watch(backingPartition(partition), targetMs, onRecords);
  }

  /** Returns the number of open log watches. */
  public int watchCount() {
    return delegate.watchCount();
  }

  @Override
  public long stalenessMs() {
    return delegate.stalenessMs();
  }

  @Override
  public void close() throws IOException {
    delegate.close();
    scheduler.shutdownNow();
  }

  /** Replaces every log with one whose only offset is not indexed. */
  public void dropIndex(boolean permanently) {
    unindexed = true;
    backfillBlocked = permanently;
  }

  @Override
  public boolean isBackfillBlocked(TopicPartition partition) {
    return backfillBlocked;
  }

  @Override
  public Indexing indexing() {
    return this;
  }
}
