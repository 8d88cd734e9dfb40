package io.whence.server;

import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.log.leader.AppendBatch;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.InternalTopic;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.source.TopicInfo;
import io.whence.source.WritableLogSource;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/** A real embedded source in which certain topic names inject faults. Thread-safe. */
final class FakeSource implements WritableLogSource, AutoCloseable {
  /** Snapshots and appends throw an unexpected exception. */
  static final String BROKEN = "broken";

  /** Snapshots fail with DAMAGED_LOG. */
  static final String DAMAGED = "damaged";

  /** Looking up the topic throws an unexpected exception, which fails the whole call. */
  static final String EXPLODING = "exploding";

  /** Looking up the topic fails the whole call with NOT_READY. */
  static final String UNAVAILABLE_TOPIC = "unavailable";

  /** Appends never complete. */
  static final String STUCK = "stuck";

  /** Trims block until {@link #TRIMS} opens. */
  static final String GATED_TRIMS = "gated-trims";

  static final FakeResolver.Gate TRIMS = new FakeResolver.Gate();

  static final AtomicInteger TRIMS_WAITING = new AtomicInteger();

  /** Snapshots of topic {@link FakeResolver#GATE}. */
  private static final Set<LogSnapshot> GATED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
  private final ExecutorService opener = Executors.newFixedThreadPool(8);
  private final EmbeddedSource real;

  FakeSource(Path data) throws IOException {
    real =
        EmbeddedSource.open(
            "embedded",
            new EmbeddedOptions(
                data,
                () -> Instant.ofEpochMilli(ServerTestProfile.NOW_MS),
                threads,
                opener,
                threads,
                Duration.ofHours(1),
                Duration.ZERO,
                LogEvents.NOOP,
                LogMemory.defaults()));
  }

  static boolean isGated(LogSnapshot log) {
    return GATED.contains(log);
  }

  @Override
  public String name() {
    return real.name();
  }

  @Override
  public SourceKind kind() {
    return real.kind();
  }

  @Override
  public boolean isReady() {
    return real.isReady();
  }

  @Override
  public List<String> warnings() {
    return List.of("made for tests");
  }

  @Override
  public List<TopicInfo> topics() {
    return real.topics();
  }

  @Override
  public TopicInfo topic(String topic) {
    if (topic.equals(EXPLODING)) {
      throw new IllegalStateException("a secret of the server");
    }
    if (topic.equals(UNAVAILABLE_TOPIC)) {
      throw WhenceException.of(ErrorReason.NOT_READY, "the source is unavailable");
    }
    return real.topic(topic);
  }

  @Override
  public PartitionLogs logs(String topic) {
    if (topic.equals(EXPLODING)) {
      throw new IllegalStateException("a secret of the server");
    }
    return new FakeLogs(topic, real.logs(topic));
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    return real.watch(partition, targetMs, onRecords);
  }

  @Override
  public long stalenessMs() {
    return real.stalenessMs();
  }

  @Override
  public TopicInfo createTopic(String topic, int partitionCount, Map<String, String> config) {
    return real.createTopic(topic, partitionCount, config);
  }

  @Override
  public TopicInfo deleteTopic(String topic, Optional<TopicId> expected) {
    return real.deleteTopic(topic, expected);
  }

  @Override
  public CompletionStage<OffsetRange> append(TopicPartition partition, AppendBatch batch) {
    if (partition.topic().equals(STUCK)) {
      return new CompletableFuture<>();
    }
    if (partition.topic().equals(BROKEN)) {
      return CompletableFuture.failedFuture(new IllegalStateException("a secret of the server"));
    }
    return real.append(partition, batch);
  }

  @Override
  public Optional<InternalTopic> internalTopic(String name) {
    return real.internalTopic(name);
  }

  @Override
  public InternalTopic createInternalTopic(
      String name, int partitionCount, Map<String, String> config) {
    return real.createInternalTopic(name, partitionCount, config);
  }

  @Override
  public long trim(TopicPartition partition, long beforeOffset) {
    if (partition.topic().equals(GATED_TRIMS)) {
      awaitGate();
    }
    return real.trim(partition, beforeOffset);
  }

  private static void awaitGate() {
    TRIMS_WAITING.incrementAndGet();
    while (!TRIMS.isOpen(50)) {
      Thread.onSpinWait();
    }
    TRIMS_WAITING.decrementAndGet();
  }

  @Override
  public void close() throws IOException {
    real.close();
    opener.shutdownNow();
    threads.shutdownNow();
  }

  /** Injects the faults of a topic's snapshots. */
  private record FakeLogs(String topic, PartitionLogs real) implements PartitionLogs {
    @Override
    public int count() {
      return real.count();
    }

    @Override
    public LogSnapshot snapshot(int partition) {
      LogSnapshot log = real.snapshot(partition);
      if (topic.equals(BROKEN)) {
        throw new IllegalStateException("a secret of the server");
      }
      if (topic.equals(DAMAGED)) {
        throw WhenceException.of(
            ErrorReason.DAMAGED_LOG, "can't be read", "path", "/d/0.log", "position", 17);
      }
      if (topic.equals(FakeResolver.GATE)) {
        GATED.add(log);
      }
      return log;
    }
  }
}
