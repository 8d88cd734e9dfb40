package io.whence.log;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;

import io.whence.log.archive.ArchiveLoadOptions;
import io.whence.log.archive.ArchivedLog;
import io.whence.log.archive.ArchivedSegments;
import io.whence.log.file.LogEvents;
import io.whence.log.file.SegmentFile;
import io.whence.log.index.LogMemory;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.SegmentScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Loads partition directories for tests of other packages, with settings that the production
 * sources do not expose. Thread safety: thread-safe.
 */
public final class TestLogs {
  private TestLogs() {}

  /** A log and its open files. */
  public record Loaded(LogSnapshot log) implements AutoCloseable {
    @Override
    public void close() {
      try {
        for (SegmentView view : log.views()) {
          view.file().close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Loads a directory as the archive of a cleanly stopped broker. */
  public static Loaded loadArchive(Path directory, long logStartOffset) {
    ArchiveLoadOptions rules =
        new ArchiveLoadOptions(
            true, logStartOffset, null, null, 0, false, null, LogMemory.defaults(), LogEvents.NOOP);
    try {
      ArchivedLog.Loaded loaded = ArchivedLog.load(directory, rules);
      // Generated logs have compaction gaps between segments, which only cause a warning.
      if (!loaded.warnings().stream()
              .allMatch(text -> text.contains("unless the topic was compacted"))
          || !loaded.log().damages().isEmpty()) {
        throw new AssertionError(loaded.warnings() + " " + loaded.log().damages());
      }
      return new Loaded(loaded.log());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loads a directory with the given index interval. */
  public static Loaded load(Path directory, int indexIntervalBytes, long logStartOffset) {
    List<SegmentView> views = scanAll(directory, indexIntervalBytes);
    SegmentIndex last = views.get(views.size() - 1).index();
    return snapshot(views, logStartOffset, last.nextOffset());
  }

  /**
   * Loads a directory like an embedded log whose records from the high watermark on are not yet
   * fsynced.
   */
  public static Loaded load(
      Path directory, int indexIntervalBytes, long logStartOffset, long highWatermark) {
    return snapshot(scanAll(directory, indexIntervalBytes), logStartOffset, highWatermark);
  }

  /** Reads the offsets of all records under read uncommitted. */
  public static List<Long> offsets(LogSnapshot log) {
    return log
        .read(log.logStartOffset(), Integer.MAX_VALUE, Long.MAX_VALUE, READ_UNCOMMITTED, NONE)
        .stream()
        .map(record -> record.stamp().offset())
        .toList();
  }

  private static List<SegmentView> scanAll(Path directory, int indexIntervalBytes) {
    List<SegmentView> views = new ArrayList<>();
    try {
      TreeMap<Long, Path> files = ArchivedSegments.list(directory, path -> 0L);
      for (Map.Entry<Long, Path> file : files.entrySet()) {
        views.add(scan(file.getValue(), file.getKey(), indexIntervalBytes));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return views;
  }

  private static Loaded snapshot(List<SegmentView> views, long logStartOffset, long highWatermark) {
    AbortedTransactions transactions =
        AbortedTransactions.of(
            views.stream().map(SegmentView::index).toList(), Map.of(), List.of());

    return new Loaded(
        new DeletionTracker()
            .annotate(
                new LogSnapshot(views, logStartOffset, highWatermark, transactions, List.of()))
            .withCommittedTimelines(LogMemory.defaults().timelines()));
  }

  private static SegmentView scan(Path path, long baseOffset, int indexIntervalBytes)
      throws IOException {
    SegmentFile file = new SegmentFile(path, false);
    SegmentScanner.Result result =
        new SegmentScanner(
                file,
                file.size(),
                new SegmentIndexBuilder(baseOffset, indexIntervalBytes),
                SegmentScanner.OnFault.STOP,
                OptionalLong.empty())
            .scan();
    if (result.tail().isPresent()) {
      throw new AssertionError(result.tail().get().toString());
    }
    file.close(); // The file reopens on demand, so thousands of segments can be loaded.
    return new SegmentView(file, result.index(), result.timeline());
  }
}
