package io.whence.source.embedded;

import io.whence.log.LogWatch;
import io.whence.log.file.Disk;
import io.whence.log.file.StorageFailures;
import io.whence.log.index.TimelineBudget;
import io.whence.log.leader.AppendBatch;
import io.whence.log.leader.DataDirectory;
import io.whence.log.leader.PartitionLog;
import io.whence.log.preload.PreloadSource;
import io.whence.log.segment.DelayedDeleter;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.FirstFailure;
import io.whence.source.InternalTopic;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import io.whence.source.WritableLogSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The source for topics that this server stores itself and that clients write over gRPC.
 * Thread-safe.
 */
public final class EmbeddedSource implements WritableLogSource, PreloadSource, AutoCloseable {
  /**
   * The number of log bytes between index checkpoints. It limits how much of a log must be
   * rescanned after a crash.
   */
  private static final int CHECKPOINT_BYTES = 16 << 20;

  private final String name;
  private final DataDirectory data;
  private final Executor logLifecycleExecutor;
  private final EmbeddedTopics topics;
  private final Maintenance maintenance;
  private final DelayedDeleter deleter;

  /** The memory budget for timelines, which are the segments' timestamp-to-offset indexes. */
  private final TimelineBudget budget;

  private List<String> warnings = List.of();

  private EmbeddedSource(String name, DataDirectory data, EmbeddedOptions options, Disk disk) {
    this.name = name;
    this.data = data;
    this.logLifecycleExecutor = options.logLifecycleExecutor();
    this.budget = options.memory().timelines();
    this.deleter = new DelayedDeleter(options.scheduler(), options.deleteDelay());
    this.maintenance = new Maintenance(options, data, this::logs);
    LogEnvironment environment =
        new LogEnvironment(
            options.clock(),
            options.flusher(),
            deleter,
            CHECKPOINT_BYTES,
            /* appendBufferBytes= */ 0,
            options.events(),
            disk,
            options.memory());
    this.topics =
        new EmbeddedTopics(
            data, new TopicDirectories(data, environment, logLifecycleExecutor), options.events());
  }

  /**
   * Opens the data directory and all its logs, creating the directory if needed.
   *
   * @throws IOException if the directory is unusable; the message gives the path and the reason
   */
  public static EmbeddedSource open(String name, EmbeddedOptions options) throws IOException {
    return open(name, options, Disk.REAL);
  }

  /** Like {@link #open(String, EmbeddedOptions)}, with a custom disk for fault injection. */
  public static EmbeddedSource open(String name, EmbeddedOptions options, Disk disk)
      throws IOException {
    DataDirectory data = DataDirectory.open(options.data());
    EmbeddedSource source = new EmbeddedSource(name, data, options, disk);
    try {
      source.warnings = source.topics.load();
    } catch (IOException | RuntimeException e) {
      source.closeAfterFailedOpen(e);
      throw e;
    }
    source.maintenance.start();
    return source;
  }

  private void closeAfterFailedOpen(Exception cause) {
    try (data) {
      for (PartitionLog log : logs()) {
        log.closeForDeletion();
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  @Override
  public List<Log> preloadedLogs() {
    return logs().stream().map(log -> new Log(log.partition(), log.snapshot())).toList();
  }

  private List<PartitionLog> logs() {
    return topics.logs();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SourceKind kind() {
    return SourceKind.EMBEDDED;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public List<String> warnings() {
    List<String> allWarnings = new ArrayList<>(warnings);
    budget.warning().ifPresent(allWarnings::add);
    return List.copyOf(allWarnings);
  }

  @Override
  public List<TopicInfo> topics() {
    return topics.all().stream().map(EmbeddedTopic::info).toList();
  }

  @Override
  public TopicInfo topic(String topic) {
    return requireTopic(topic).info();
  }

  @Override
  public PartitionLogs logs(String topic) {
    return requireTopic(topic);
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    return log(partition).watch(targetMs, onRecords);
  }

  /** Returns the number of open watches on existing topics. */
  public int watchCount() {
    return logs().stream().mapToInt(PartitionLog::watchCount).sum();
  }

  @Override
  public long stalenessMs() {
    return 0;
  }

  @Override
  public TopicInfo createTopic(String topic, int partitionCount, Map<String, String> config) {
    rejectInternal(topic);
    try {
      return topics.create(topic, partitionCount, config).info();
    } catch (IOException e) {
      throw failure("create topic '" + topic + "'", e);
    }
  }

  @Override
  public TopicInfo deleteTopic(String topic, Optional<TopicId> expectedId) {
    rejectInternal(topic);
    try {
      return topics.delete(() -> requireTopic(topic), expectedId).info();
    } catch (IOException e) {
      throw failure("delete topic '" + topic + "'", e);
    }
  }

  @Override
  public CompletionStage<OffsetRange> append(TopicPartition partition, AppendBatch batch) {
    rejectInternal(partition.topic());
    return log(partition).append(batch);
  }

  @Override
  public long trim(TopicPartition partition, long beforeOffset) {
    rejectInternal(partition.topic());
    try {
      return log(partition).trim(beforeOffset, data);
    } catch (IOException e) {
      throw failure("trim " + partition, e);
    }
  }

  @Override
  public Optional<InternalTopic> internalTopic(String topicName) {
    requireInternal(topicName);
    return topics.find(topicName).map(EmbeddedInternalTopic::new);
  }

  @Override
  public InternalTopic createInternalTopic(
      String topicName, int partitionCount, Map<String, String> config) {
    requireInternal(topicName);
    try {
      return new EmbeddedInternalTopic(topics.findOrCreate(topicName, partitionCount, config));
    } catch (IOException e) {
      throw failure("create topic '" + topicName + "'", e);
    }
  }

  /**
   * Flushes all logs and releases the directory lock.
   *
   * @throws IOException the first failure, if some data may not be durable
   */
  @Override
  public void close() throws IOException {
    maintenance.stop();
    topics.close();
    try (data) {
      Map<TopicPartition, Long> highWatermarks = closeLogs();
      deleter.deletePending();
      data.markCleanShutdown(highWatermarks);
    }
  }

  private Map<TopicPartition, Long> closeLogs() throws IOException {
    Map<TopicPartition, Long> highWatermarks = new TreeMap<>(Maintenance.BY_TOPIC_AND_PARTITION);
    FirstFailure.runInParallel(logs(), logLifecycleExecutor, PartitionLog::close);
    for (PartitionLog log : logs()) {
      highWatermarks.put(log.partition(), log.snapshot().highWatermark());
    }
    return highWatermarks;
  }

  private PartitionLog log(TopicPartition partition) {
    return requireTopic(partition.topic()).log(partition.partition());
  }

  private EmbeddedTopic requireTopic(String topic) {
    return topics
        .find(topic)
        .orElseThrow(
            () ->
                WhenceException.of(
                    ErrorReason.UNKNOWN_TOPIC,
                    "topic '"
                        + topic
                        + "' does not exist in source '"
                        + name
                        + "'; list the topics to check the name",
                    "source",
                    name,
                    "topic",
                    topic));
  }

  private WhenceException failure(String action, IOException cause) {
    return StorageFailures.of(cause, action, data.path());
  }

  private static void rejectInternal(String topic) {
    if (TopicName.isInternal(topic)) {
      throw WhenceException.of(
          ErrorReason.INTERNAL_TOPIC,
          "topic: '" + topic + "' is internal and read-only for clients; " + remedyFor(topic),
          "topic",
          topic);
    }
  }

  private static String remedyFor(String topic) {
    return topic.equals(TopicName.GROUP_OFFSETS)
        ? "use CommitOffset, DeleteOffset or another GroupOffsetsService RPC"
        : "choose another name";
  }

  private static void requireInternal(String topic) {
    if (!TopicName.isInternal(topic)) {
      throw new IllegalArgumentException("'" + topic + "' is not the name of an internal topic");
    }
  }
}
