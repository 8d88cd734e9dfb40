package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.FaultyDisk;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.LogMemory;
import io.whence.log.index.PreloadEvents;
import io.whence.log.preload.Preload;
import io.whence.log.preload.PreloadOptions;
import io.whence.log.preload.PreloadSource;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** Replicas that share a memory budget. One thread opens and closes them. */
public final class BudgetedReplicas implements PreloadSource, AutoCloseable {
  public static final int APPEND_BUFFER_BYTES = 600;

  public final FaultyDisk disk = new FaultyDisk();
  public final List<String> warnings = new CopyOnWriteArrayList<>();
  public final ManualClock clock = new ManualClock(0);
  public final Preload preload;
  public final LogMemory memory;
  private final Path root;
  private final Map<Integer, FollowedLog> logs = new ConcurrentSkipListMap<>();

  public BudgetedReplicas(Path root, long budgetBytes, Executor background) {
    this(root, new PreloadOptions(budgetBytes, PreloadOptions.Mode.ALL, 0), background);
  }

  public BudgetedReplicas(Path root, PreloadOptions options, Executor background) {
    this(root, options, new BlockIndexCache(1 << 20), background);
  }

  public BudgetedReplicas(
      Path root, PreloadOptions options, BlockIndexCache cache, Executor background) {
    this.root = root;
    preload = new Preload(options, cache, new Warnings(), background);
    memory = preload.memory();
    preload.add(this);
  }

  private final class Warnings implements PreloadEvents, LogEvents {
    @Override
    public void warned(TopicPartition partition, String warning) {
      warnings.add(warning);
    }

    @Override
    public void onLoadFailed(TopicPartition partition, long baseOffset, WhenceException failure) {
      warnings.add(failure.toString());
    }

    @Override
    public void onIndexRebuilt(Path log) {
      warnings.add("rebuilt " + log);
    }

    @Override
    public void onTooManySegments(int partitionCount, long summaryLimitBytes) {
      warnings.add("shrunk");
    }
  }

  public FollowedLog open(int partition) throws IOException {
    return open(partition, 8 << 20);
  }

  public FollowedLog open(int partition, int segmentBytes) throws IOException {
    LogEnvironment environment =
        new LogEnvironment(
            clock,
            Runnable::run,
            deletion -> {},
            16 << 20,
            APPEND_BUFFER_BYTES,
            new Warnings(),
            disk,
            memory);
    LogConfig config = LogConfig.of(Map.of("segment.bytes", String.valueOf(segmentBytes)));
    TopicPartition name = new TopicPartition("t", partition);
    logs.put(
        partition,
        FollowedLog.open(root.resolve(name.toString()), name, config, environment, "prod", 0));
    return log(partition);
  }

  public FollowedLog log(int partition) {
    return logs.get(partition);
  }

  /** Adds up the indexes that the snapshots refer to, without consulting the budget's counters. */
  public long indexBytes() {
    long bytes = 0;
    for (FollowedLog log : logs.values()) {
      LogSnapshot snapshot = log.snapshot();
      for (SegmentView view : snapshot.views()) {
        assertThat(view.isStored() ? view.index().transactions() : List.of()).isEmpty();
        bytes += view.index().pinnedBytes() + view.slot().sizeInBytes();
      }
      bytes +=
          snapshot.storedCommittedViews().stream()
              .mapToLong(view -> view.slot().sizeInBytes())
              .sum();
    }
    return bytes;
  }

  public void runPasses() {
    while (preload.runPass(Long.MAX_VALUE)) {}
  }

  @Override
  public String name() {
    return "prod";
  }

  @Override
  public List<Log> preloadedLogs() {
    return logs.values().stream()
        .map(log -> new Log(log.partition(), log.snapshot(), log::shrink))
        .toList();
  }

  @Override
  public void close() throws IOException {
    for (FollowedLog log : logs.values()) {
      log.close();
    }
  }
}
