package io.whence.log.preload;

import io.whence.log.SegmentInfo;
import io.whence.log.TimelineSearch;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.LogMemory;
import io.whence.log.index.PreloadEvents;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.timeline.TimelineHit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.io.TempDir;

/** Creates logs and preloads them. Thread safety: single-writer. */
abstract class PreloadFixture {
  /** A current time that is later than every record. */
  static final long NOW_MS = Long.MAX_VALUE;

  @TempDir Path directory;

  final List<String> events = Collections.synchronizedList(new ArrayList<>());
  final List<LeaderLogFixture> logs = new ArrayList<>();

  /** Records the preload events. */
  final class Listener implements PreloadEvents {
    @Override
    public void onProgress(String source, int loaded, int wanted, long bytes) {
      events.add("progressed " + source + " " + loaded + "/" + wanted);
    }

    @Override
    public void onLoaded(TopicPartition partition, long baseOffset) {
      events.add("loaded " + baseOffset);
    }

    @Override
    public void onEvicted(TopicPartition partition, long baseOffset) {
      events.add("dropped " + baseOffset);
    }

    @Override
    public void onLoadFailed(TopicPartition partition, long baseOffset, WhenceException failure) {
      events.add("failed " + baseOffset + " " + failure.reason());
    }

    @Override
    public void onIndexRebuilt(Path log) {
      events.add("rebuilt " + log.getFileName());
    }

    @Override
    public void onConverting(int remainingFiles) {
      events.add("converting " + remainingFiles);
    }
  }

  PreloadSource source() {
    return new PreloadSource() {
      @Override
      public String name() {
        return "s";
      }

      @Override
      public List<Log> preloadedLogs() {
        return logs.stream()
            .map(log -> new Log(LeaderLogFixture.PARTITION, log.snapshot()))
            .toList();
      }
    };
  }

  /** Creates and closes a log whose segments have ascending timestamps. */
  LeaderLogFixture closedLog(String name, int segments, long firstMs) {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory.resolve(name), "segment.bytes", 1024);
    for (int i = 0; testLog.baseOffsets().size() < segments; i++) {
      testLog.append(firstMs + 10L * i, firstMs + 10L * i + 5, firstMs + 10L * i + 3);
    }
    testLog.close();
    testLog.recoveryPoint = testLog.records.size();
    logs.add(testLog);
    return testLog;
  }

  Preload open(PreloadOptions options) throws InterruptedException {
    return open(options, NOW_MS);
  }

  Preload open(PreloadOptions options, long nowMs) throws InterruptedException {
    Preload preload = new Preload(options, new Listener(), Runnable::run);
    for (LeaderLogFixture log : logs) {
      log.memory = new LogMemory(new BlockIndexCache(0), preload);
      log.load();
    }
    preload.add(source());
    ExecutorService loader = Executors.newFixedThreadPool(2);
    try {
      preload.start(loader, 2, nowMs);
    } finally {
      loader.shutdownNow();
    }
    return preload;
  }

  static PreloadOptions loadAllOptions(long bytes) {
    return new PreloadOptions(bytes, PreloadOptions.Mode.ALL, 0);
  }

  static List<Long> loadedBases(LeaderLogFixture log) {
    return log.snapshot().segments().stream()
        .filter(SegmentInfo::preloaded)
        .map(SegmentInfo::baseOffset)
        .toList();
  }

  static long bytesInMemory(List<LeaderLogFixture> logs) {
    return logs.stream()
        .flatMap(log -> log.snapshot().segments().stream())
        .filter(SegmentInfo::preloaded)
        .mapToLong(SegmentInfo::timelineBytes)
        .sum();
  }

  long activeBlockIndexBytes() {
    return logs.stream()
        .flatMap(log -> log.snapshot().views().stream())
        .mapToLong(view -> view.index().pinnedBytes())
        .sum();
  }

  /** Returns the budget that leaves exactly this much for timelines. */
  long budgetForTimelines(long bytes) {
    return (bytes + activeBlockIndexBytes()) * 16 / 15;
  }

  void closeAll() {
    logs.forEach(LeaderLogFixture::close);
  }

  static TimelineSearch.Result search(LeaderLogFixture log, long ms) {
    return log.snapshot()
        .timelines(IsolationLevel.READ_UNCOMMITTED)
        .firstAtOrAfter(ms, new TimelineHit());
  }
}
