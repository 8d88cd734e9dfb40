package io.whence.log;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.StoredTimeline;
import io.whence.log.index.TimelineBudget;
import io.whence.log.index.TimelineFile;
import io.whence.log.index.TimelineSlot;
import io.whence.model.IsolationLevel;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores the timestamp index that READ_COMMITTED lookups use for a replica's sealed segment. It is
 * a {@link TimelineFile} named {@code <base offset>.committed}. Invariant: the file is used only
 * while the segment and its aborted transactions are unchanged. Thread-safe.
 *
 * <p>A segment's <i>committed view</i> has a {@linkplain SegmentTimeline timeline} that excludes
 * the records of aborted transactions, and its <i>uncommitted view</i> includes them.
 */
public final class CommittedFile extends StoredTimeline {
  private final long abortsHash;
  private final long timelineStart;

  private CommittedFile(LogSnapshot log, SegmentIndex index) {
    super(index.timestamps().recordCount());
    this.abortsHash = log.abortedTransactionsHash(index);
    this.timelineStart = Math.max(index.baseOffset(), log.firstOffset());
  }

  /**
   * Writes the timeline of a committed view, and returns a view whose timeline can be evicted. The
   * segment must be {@linkplain SegmentView#isStored stored}.
   */
  public static SegmentView write(LogSnapshot log, SegmentView view) {
    CommittedFile stored = new CommittedFile(log, view.index());
    SegmentTimeline timeline = stored.updateMemorySizes(view.timeline().orElseThrow());
    try {
      stored
          .file(view)
          .write(view.index(), blocks(view), timeline, stored.timelineStart, AtomicFile.Sync.NONE);
      stored.setStored(timeline.sizeInBytes(), timeline.lookupSizeInBytes());
    } catch (IOException e) {
      IndexFiles.logWriteFailure(view.file().path(), e);
    }
    return new SegmentView(view.file(), view.index(), new TimelineSlot(view.timeline(), stored));
  }

  /**
   * Returns a segment's committed view if the file matches the segment. The timeline is loaded only
   * if the budget allows it.
   */
  public static Optional<SegmentView> open(
      LogSnapshot log, SegmentView view, TimelineBudget budget) {
    CommittedFile stored = new CommittedFile(log, view.index());
    Optional<TimelineFile.Contents> contents =
        view.isStored()
            ? stored.read(view, summary -> budget.tryReserveAtOpen(summary.memoryBytes()))
            : Optional.empty();
    if (contents.isEmpty()) {
      return Optional.empty();
    }
    TimelineFile.Summary summary = contents.get().summary();
    Optional<SegmentTimeline> timeline = contents.get().timeline();
    if (timeline.isPresent() && !timeline.get().isComplete()) {
      return Optional.empty();
    }
    stored.setStored(summary.memoryBytes(), summary.lookupBytes());
    SegmentIndex index = view.index().withTimestamps(summary.index().timestamps());
    return Optional.of(new SegmentView(view.file(), index, new TimelineSlot(timeline, stored)));
  }

  /**
   * Reads the complete timeline of a committed view, or else scans the segment.
   *
   * @param log a snapshot that contains the view
   */
  public SegmentTimeline readTimeline(LogSnapshot log, SegmentView view) {
    return updateMemorySizes(
        read(view, summary -> true)
            .flatMap(TimelineFile.Contents::timeline)
            .filter(SegmentTimeline::isComplete)
            .orElseGet(() -> scan(log, view)));
  }

  /** Starts at the view's first offset, because snapshots with a lower log start share its slot. */
  private SegmentTimeline scan(LogSnapshot log, SegmentView view) {
    long end = view.index().nextOffset();
    LogSnapshot segment =
        new LogSnapshot(List.of(view), timelineStart, end, log.transactions(), List.of());
    return TimelineScan.of(segment, IsolationLevel.READ_COMMITTED, timelineStart, end)
        .timeline()
        .packed();
  }

  private Optional<TimelineFile.Contents> read(
      SegmentView view, TimelineFile.TimelineFilter filter) {
    return file(view)
        .read(filter)
        .filter(contents -> contents.summary().blocks().equals(blocks(view)))
        .filter(contents -> contents.summary().timelineStart() <= timelineStart);
  }

  private static BlocksSummary blocks(SegmentView view) {
    return ((StoredBlocks) view.index().blocks()).files().blocks();
  }

  private TimelineFile file(SegmentView view) {
    Path directory = Objects.requireNonNull(view.file().path().getParent(), "has a directory");
    Path path = SegmentNames.path(directory, view.index().baseOffset(), SegmentNames.COMMITTED);
    return new TimelineFile(path, new BlockIndexFile.Key(abortsHash, 0));
  }

  public static void delete(Path directory, long baseOffset) throws IOException {
    Files.deleteIfExists(SegmentNames.path(directory, baseOffset, SegmentNames.COMMITTED));
  }
}
