package io.whence.log.follower;

import io.whence.log.CommittedViews;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentTable;
import io.whence.log.SegmentView;
import io.whence.log.TimelineScan;
import io.whence.log.TimelineSearch;
import io.whence.log.index.LogMemory;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineSlot;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the READ_COMMITTED {@linkplain SegmentTimeline timelines} of a replica that contains
 * transactions. A READ_COMMITTED timeline omits aborted records, and covers only <i>stable</i>
 * records, which are those below the last stable offset. A segment's <i>committed view</i> has the
 * READ_COMMITTED timeline, and its <i>uncommitted view</i> has the unfiltered one.
 *
 * <p>The timelines are extended as the last stable offset advances, so only newly stable records
 * are read. A fully stable segment without aborted records uses its ordinary, unfiltered timeline.
 * Not thread-safe; callers hold the log's lock.
 */
final class ReadCommittedTimelines {
  /** The views of stable segments that contain aborted records, by base offset. */
  private final NavigableMap<Long, SegmentView> viewsWithAborts = new TreeMap<>();

  private final LogMemory memory;

  /** The segment that contains the last stable offset. Its timeline is still being built. */
  private @Nullable GrowingSegment growingSegment;

  /** The offset up to which the timelines are built. */
  private long builtEndOffset;

  /** Saves an append from visiting every segment. Null after a committed view has changed. */
  private @Nullable CachedTable cachedTable;

  /** The committed views of the segments {@code [from, to)} of a log's table. */
  private record CachedTable(SegmentTable source, int from, int to, SegmentTable views) {}

  ReadCommittedTimelines(LogMemory memory) {
    this.memory = memory;
  }

  /** The timeline under construction for a segment that is only partly stable. */
  private static final class GrowingSegment {
    private final long baseOffset;
    private final SegmentTimelineBuilder timeline;
    private TimestampHealth timestampHealth = TimestampHealth.NONE;

    GrowingSegment(long baseOffset) {
      this.baseOffset = baseOffset;
      this.timeline = new SegmentTimelineBuilder();
    }

    GrowingSegment(SegmentIndex index, SegmentTimeline unfiltered) {
      this.baseOffset = index.baseOffset();
      this.timeline = new SegmentTimelineBuilder(unfiltered);
      this.timestampHealth = index.timestamps();
    }

    SegmentView view(SegmentView uncommittedView) {
      return new SegmentView(
          uncommittedView.file(),
          uncommittedView.index().withTimestamps(timestampHealth),
          Optional.of(timeline.build()));
    }
  }

  /** Initializes the timelines from the last snapshot taken before the first transaction. */
  void initialize(LogSnapshot log) {
    SegmentView last = log.segment(log.segmentCount() - 1);
    last.timeline()
        .ifPresent(
            timeline -> {
              growingSegment = new GrowingSegment(last.index(), timeline);
              builtEndOffset = log.highWatermark();
            });
  }

  /** Releases all timelines, because the log has no open or aborted transaction. */
  void clear() {
    viewsWithAborts.clear();
    cachedTable = null;
    growingSegment = null;
    builtEndOffset = 0;
  }

  /** Returns the memory of the timeline that is still being built. */
  long growingBytes() {
    return growingSegment == null ? 0 : growingSegment.timeline.build().sizeInBytes();
  }

  /** Returns the slot of a stable segment's own READ_COMMITTED timeline, if it has one. */
  Optional<TimelineSlot> slot(long baseOffset) {
    return Optional.ofNullable(viewsWithAborts.get(baseOffset)).map(SegmentView::slot);
  }

  private void putView(long baseOffset, SegmentView committedView) {
    viewsWithAborts.put(baseOffset, committedView);
    cachedTable = null;
  }

  /**
   * Adds the records that became stable since the last call, and returns a {@link TimelineSearch}
   * for looking up timestamps in all READ_COMMITTED timelines. Returns null if reading the log
   * fails.
   */
  @Nullable TimelineSearch advance(LogSnapshot log) {
    try {
      forgetDeletedSegments(log);
      indexStableRecords(log);
      return createSearch(log);
    } catch (WhenceException e) {
      // The timeline may be partly updated, so the next call rebuilds the whole segment.
      growingSegment = null;
      builtEndOffset = 0;
      return null; // Lookups fall back to reading the log and report the error.
    }
  }

  /**
   * Returns the READ_COMMITTED view of a compacted segment, or empty if the segment has no aborted
   * records, is not yet stable or is unreadable.
   *
   * @param log the snapshot from before the compacted segment was installed
   */
  static Optional<SegmentView> committedViewOf(
      LogSnapshot log, SegmentView replacement, Cancellation cancellation) {
    SegmentIndex index = replacement.index();
    LogSnapshot singleSegmentLog =
        new LogSnapshot(
            List.of(replacement),
            log.firstOffset(),
            log.highWatermark(),
            log.transactions(),
            log.damages());
    if (index.nextOffset() > log.lastStableOffset()
        || !singleSegmentLog.mayHaveUncommittedRecords(index)) {
      return Optional.empty();
    }
    long start = Math.max(index.baseOffset(), log.firstOffset());
    try {
      TimelineScan scan =
          TimelineScan.of(
              singleSegmentLog,
              IsolationLevel.READ_COMMITTED,
              start,
              index.nextOffset(),
              new SegmentTimelineBuilder(),
              cancellation);
      return Optional.of(
          new SegmentView(
              replacement.file(),
              index.withTimestamps(scan.timestampHealth()),
              Optional.of(scan.timeline().packed())));
    } catch (WhenceException e) {
      return Optional.empty(); // The view is rebuilt when needed.
    }
  }

  /**
   * Replaces segments with their compacted replacement. If {@code committedView} is empty but the
   * replacement contains aborted records, the next call to {@link #advance} builds the view.
   */
  void replace(
      List<Long> replacedBaseOffsets,
      SegmentView replacement,
      Optional<SegmentView> committedView) {
    replacedBaseOffsets.forEach(viewsWithAborts::remove);
    SegmentIndex index = replacement.index();
    boolean wasGrowing =
        growingSegment != null && replacedBaseOffsets.contains(growingSegment.baseOffset);
    if (committedView.isPresent() && !wasGrowing) {
      putView(index.baseOffset(), committedView.get());
    } else if (wasGrowing || builtEndOffset > index.baseOffset()) {
      growingSegment = null; // The partial timeline refers to the replaced segments.
      builtEndOffset = Math.min(builtEndOffset, index.baseOffset());
    }
  }

  /** Stores the committed view of a segment whose other indexes have just been stored. */
  void onStored(CommittedViews files, SegmentView uncommittedView) {
    long base = uncommittedView.index().baseOffset();
    SegmentView committedView = viewsWithAborts.get(base);
    if (committedView != null && !committedView.isStored()) {
      putView(base, store(files, uncommittedView, committedView));
    }
  }

  private void indexStableRecords(LogSnapshot log) {
    long end = log.lastStableOffset();
    for (int i = firstUnbuiltSegmentIndex(log); i < log.segmentCount(); i++) {
      SegmentView view = log.segment(i);
      SegmentIndex index = view.index();
      if (index.baseOffset() >= end) {
        return;
      }
      boolean isFullyStable = i < log.segmentCount() - 1 && index.nextOffset() <= end;
      if (!isFullyStable) {
        indexStableRecords(log, view);
      } else if (!canSkipScan(log, view)) {
        boolean wasCounted = isGrowing(index) || !view.isStored();
        indexStableRecords(log, view);
        finishSegment(log, view);
        if (!wasCounted) {
          slot(index.baseOffset())
              .filter(slot -> !memory.timelines().tryReserveAtOpen(slot.sizeInBytes()))
              .ifPresent(TimelineSlot::evict);
        }
      } else {
        builtEndOffset = Math.max(builtEndOffset, index.nextOffset());
      }
    }
  }

  /**
   * Returns whether a fully stable segment can be used without scanning its records. This is the
   * case if it has no aborted records or its READ_COMMITTED timeline already exists. As a side
   * effect, opens that timeline's file.
   */
  private boolean canSkipScan(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    if (isGrowing(index)) {
      return false;
    }
    if (!log.mayHaveUncommittedRecords(index) || viewsWithAborts.containsKey(index.baseOffset())) {
      return true;
    }
    Optional<SegmentView> stored = CommittedViews.of(log).open(view);
    stored.ifPresent(committedView -> putView(index.baseOffset(), committedView));
    return stored.isPresent();
  }

  private int firstUnbuiltSegmentIndex(LogSnapshot log) {
    long builtEnd = Math.max(builtEndOffset, log.firstOffset());
    long growingBase = growingSegment == null ? Long.MAX_VALUE : growingSegment.baseOffset;
    int i = log.segmentCount();
    while (i > 0
        && (log.segment(i - 1).index().nextOffset() > builtEnd
            || log.segment(i - 1).index().baseOffset() >= growingBase)) {
      i--;
    }
    return i;
  }

  private boolean isGrowing(SegmentIndex index) {
    return growingSegment != null && growingSegment.baseOffset == index.baseOffset();
  }

  private void indexStableRecords(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    if (!isGrowing(index)) {
      startSegment(log, view);
    }
    GrowingSegment segment = growingSegment;
    long to = Math.min(index.nextOffset(), log.lastStableOffset());
    if (segment != null && to > builtEndOffset) {
      TimelineScan scan =
          TimelineScan.of(log, IsolationLevel.READ_COMMITTED, builtEndOffset, to, segment.timeline);
      segment.timestampHealth = segment.timestampHealth.plus(scan.timestampHealth());
      builtEndOffset = to;
    }
  }

  private void startSegment(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    Optional<SegmentTimeline> timeline = view.timeline();
    if (timeline.isPresent() && !log.mayHaveUncommittedRecords(index)) {
      growingSegment = new GrowingSegment(index, timeline.get());
      builtEndOffset = index.nextOffset();
    } else {
      growingSegment = new GrowingSegment(index.baseOffset());
      builtEndOffset = Math.max(index.baseOffset(), log.firstOffset());
    }
  }

  private void finishSegment(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    GrowingSegment segment = growingSegment;
    if (segment != null && segment.baseOffset == index.baseOffset()) {
      growingSegment = null;
      if (log.mayHaveUncommittedRecords(index)) {
        SegmentView committedView = withPackedTimeline(segment.view(view));
        putView(
            index.baseOffset(),
            view.isStored() ? store(CommittedViews.of(log), view, committedView) : committedView);
      }
    }
    builtEndOffset = Math.max(builtEndOffset, index.nextOffset());
  }

  private SegmentView store(CommittedViews files, SegmentView view, SegmentView committedView) {
    memory.sealer().onStored(committedView.slot().sizeInBytes());
    return files.store(view, committedView);
  }

  private static SegmentView withPackedTimeline(SegmentView view) {
    return new SegmentView(view.file(), view.index(), view.timeline().map(SegmentTimeline::packed));
  }

  private TimelineSearch createSearch(LogSnapshot log) {
    int first = 0;
    int last = log.segmentCount() - 1;
    while (first <= last && log.segment(first).index().nextOffset() <= log.firstOffset()) {
      first++;
    }
    while (last >= first && log.segment(last).index().baseOffset() >= log.lastStableOffset()) {
      last--;
    }
    return last < first
        ? TimelineSearch.of(List.of(), log.firstOffset())
        : new TimelineSearch(
            stableTable(log, first, last),
            selectCommittedView(log.segment(last)),
            log.firstOffset());
  }

  /** Returns the committed views of the segments {@code [from, to)}, which are fully stable. */
  private SegmentTable stableTable(LogSnapshot log, int from, int to) {
    if (viewsWithAborts.isEmpty() && from == 0 && to == log.segmentCount() - 1) {
      cachedTable = null;
      return log.sealedTable();
    }
    CachedTable cached = cachedTable;
    if (cached == null
        || cached.source != log.sealedTable()
        || cached.from != from
        || cached.to != to) {
      List<SegmentView> views =
          log.views().subList(from, to).stream().map(this::selectCommittedView).toList();
      cached = new CachedTable(log.sealedTable(), from, to, new SegmentTable(views));
      cachedTable = cached;
    }
    return cached.views;
  }

  private SegmentView selectCommittedView(SegmentView view) {
    GrowingSegment segment = growingSegment;
    return segment != null && segment.baseOffset == view.index().baseOffset()
        ? segment.view(view)
        : viewsWithAborts.getOrDefault(view.index().baseOffset(), view);
  }

  private void forgetDeletedSegments(LogSnapshot log) {
    long firstBaseOffset = log.segment(0).index().baseOffset();
    viewsWithAborts.headMap(firstBaseOffset).clear();
    if (growingSegment != null && growingSegment.baseOffset < firstBaseOffset) {
      growingSegment = null;
    }
  }
}
