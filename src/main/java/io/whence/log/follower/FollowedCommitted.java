package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.TimelineScan;
import io.whence.log.TimelineSearch;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import io.whence.timeline.TimelineHit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the read committed timelines of a replica with transactions. They grow with the last
 * stable offset, so only newly stable records are read again. Segments without aborted or unstable
 * records share their ordinary timeline. Thread safety: single-writer; guarded by the log's lock.
 */
final class FollowedCommitted {
  /** The views of stable segments that contain aborted records, by base offset. */
  private final Map<Long, SegmentView> withAborts = new HashMap<>();

  /** The segment that contains the last stable offset. */
  private @Nullable GrowingSegment growing;

  /** The offset up to which the timelines are built. */
  private long builtTo;

  /** A segment whose stable part is still growing. */
  private static final class GrowingSegment {
    private final long baseOffset;
    private SegmentTimelineBuilder timeline = new SegmentTimelineBuilder();
    private TimestampHealth timestampHealth = TimestampHealth.NONE;

    GrowingSegment(long baseOffset) {
      this.baseOffset = baseOffset;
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

  /** Starts from the last snapshot before the first transaction. */
  void begin(LogSnapshot log) {
    SegmentView last = log.segment(log.segmentCount() - 1);
    last.timeline()
        .ifPresent(
            timeline -> {
              growing = new GrowingSegment(last.index(), timeline);
              builtTo = log.highWatermark();
            });
  }

  /** Adds the records that became stable since the last call. Returns null if a read fails. */
  @Nullable TimelineSearch advance(LogSnapshot log) {
    try {
      trimToLogStart(log);
      readStable(log);
      return search(log);
    } catch (WhenceException e) {
      // The timeline may be partly updated, so the next call rebuilds the whole segment.
      growing = null;
      builtTo = 0;
      return null; // Lookups fall back to the log and report the failure.
    }
  }

  /**
   * Returns the read committed view of a compacted segment. It is empty if the segment has no
   * aborted records, is not yet stable or is unreadable.
   *
   * @param log the snapshot before the replacement
   */
  static Optional<SegmentView> committedViewOf(
      LogSnapshot log, SegmentView replacement, Cancellation cancellation) {
    SegmentIndex index = replacement.index();
    LogSnapshot alone =
        new LogSnapshot(
            List.of(replacement),
            log.firstOffset(),
            log.highWatermark(),
            log.transactions(),
            log.damages());
    if (index.nextOffset() > log.lastStableOffset() || !alone.hidesSome(index)) {
      return Optional.empty();
    }
    long start = Math.max(index.baseOffset(), log.firstOffset());
    try {
      TimelineScan scan =
          TimelineScan.of(
              alone,
              IsolationLevel.READ_COMMITTED,
              start,
              index.nextOffset(),
              new SegmentTimelineBuilder(),
              cancellation);
      return Optional.of(
          new SegmentView(
              replacement.file(),
              index.withTimestamps(scan.timestampHealth()),
              Optional.of(scan.timeline().compacted())));
    } catch (WhenceException e) {
      return Optional.empty(); // It is rebuilt when needed.
    }
  }

  /**
   * Replaces segments with a compacted one. If {@code committedView} is empty but needed, the next
   * {@link #advance} builds it.
   */
  void replace(List<Long> oldBases, SegmentView replacement, Optional<SegmentView> committedView) {
    oldBases.forEach(withAborts::remove);
    SegmentIndex index = replacement.index();
    boolean wasGrowing = growing != null && oldBases.contains(growing.baseOffset);
    if (committedView.isPresent() && !wasGrowing) {
      withAborts.put(index.baseOffset(), committedView.get());
    } else if (builtTo > index.baseOffset()) {
      growing = null; // It was built from the replaced segments.
      builtTo = index.baseOffset();
    }
  }

  /** Switches a view to the segment's stored block index, and writes its timeline. */
  void settled(LogSnapshot log, SegmentView uncommittedView) {
    long base = uncommittedView.index().baseOffset();
    SegmentView previousView = withAborts.get(base);
    if (previousView != null) {
      SegmentIndex index =
          uncommittedView.index().withTimestamps(previousView.index().timestamps());
      SegmentView committedView =
          new SegmentView(uncommittedView.file(), index, previousView.timeline());
      withAborts.put(base, committedView);
      store(log, committedView);
    }
  }

  private void readStable(LogSnapshot log) {
    long end = log.lastStableOffset();
    for (int i = firstUnbuilt(log); i < log.segmentCount(); i++) {
      SegmentView view = log.segment(i);
      SegmentIndex index = view.index();
      if (index.baseOffset() >= end) {
        return;
      }
      boolean isWhole = i < log.segmentCount() - 1 && index.nextOffset() <= end;
      if (!isWhole) {
        readStable(log, view);
      } else if (!needsNoScan(log, view)) {
        readStable(log, view);
        finish(log, view);
      } else {
        builtTo = Math.max(builtTo, index.nextOffset());
      }
    }
  }

  /** Returns whether a stable segment needs no scan. */
  private boolean needsNoScan(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    if (isGrowing(index)) {
      return false;
    }
    if (!log.hidesSome(index) || withAborts.containsKey(index.baseOffset())) {
      return true;
    }
    Optional<SegmentView> stored = CommittedFile.read(log, view);
    if (stored.isPresent()) {
      withAborts.put(index.baseOffset(), stored.get());
      trimToLogStart(log, index.baseOffset()); // The log start may have risen since it was stored.
    }
    return stored.isPresent();
  }

  private int firstUnbuilt(LogSnapshot log) {
    int i = 0;
    while (i < log.segmentCount()
        && log.segment(i).index().nextOffset() <= Math.max(builtTo, log.logStartOffset())
        && !isGrowing(log.segment(i).index())) {
      i++;
    }
    return i;
  }

  private boolean isGrowing(SegmentIndex index) {
    return growing != null && growing.baseOffset == index.baseOffset();
  }

  private void readStable(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    if (!isGrowing(index)) {
      enter(log, view);
    }
    GrowingSegment segment = growing;
    long to = Math.min(index.nextOffset(), log.lastStableOffset());
    if (segment != null && to > builtTo) {
      TimelineScan scan =
          TimelineScan.of(log, IsolationLevel.READ_COMMITTED, builtTo, to, segment.timeline);
      segment.timestampHealth = segment.timestampHealth.plus(scan.timestampHealth());
      builtTo = to;
    }
  }

  private void enter(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    Optional<SegmentTimeline> timeline = view.timeline();
    if (timeline.isPresent() && !log.hidesSome(index)) {
      growing = new GrowingSegment(index, timeline.get());
      builtTo = index.nextOffset();
    } else {
      growing = new GrowingSegment(index.baseOffset());
      builtTo = Math.max(index.baseOffset(), log.logStartOffset());
    }
  }

  private void finish(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    GrowingSegment segment = growing;
    if (segment != null && segment.baseOffset == index.baseOffset()) {
      growing = null;
      if (log.hidesSome(index)) {
        SegmentView committedView = packed(segment.view(view));
        withAborts.put(index.baseOffset(), committedView);
        store(log, committedView);
      }
    }
    builtTo = Math.max(builtTo, index.nextOffset());
  }

  private static void store(LogSnapshot log, SegmentView committedView) {
    try {
      CommittedFile.write(log, committedView);
    } catch (IOException e) {
      // The disk may be full. The next startup rebuilds the timeline from the log.
    }
  }

  private static SegmentView packed(SegmentView view) {
    return new SegmentView(
        view.file(), view.index(), view.timeline().map(SegmentTimeline::compacted));
  }

  private TimelineSearch search(LogSnapshot log) {
    List<SegmentView> views = new ArrayList<>();
    for (SegmentView view : log.views()) {
      SegmentIndex index = view.index();
      if (index.nextOffset() > log.logStartOffset()
          && index.baseOffset() < log.lastStableOffset()) {
        views.add(committed(view));
      }
    }
    return TimelineSearch.of(views, log.logStartOffset());
  }

  private SegmentView committed(SegmentView view) {
    GrowingSegment segment = growing;
    return segment != null && segment.baseOffset == view.index().baseOffset()
        ? segment.view(view)
        : withAborts.getOrDefault(view.index().baseOffset(), view);
  }

  /** Trims the first segment's timeline to the log start. */
  private void trimToLogStart(LogSnapshot log) {
    long start = log.logStartOffset();
    long firstBase = log.segment(0).index().baseOffset();
    withAborts.keySet().removeIf(base -> base < firstBase);
    for (SegmentView view : log.views()) {
      if (view.index().nextOffset() > start) {
        trimToLogStart(log, view.index().baseOffset());
        return;
      }
    }
  }

  private void trimToLogStart(LogSnapshot log, long baseOffset) {
    SegmentView own = withAborts.get(baseOffset);
    if (own != null) {
      own.timeline()
          .flatMap(timeline -> trim(log, timeline))
          .map(rest -> new SegmentView(own.file(), own.index(), Optional.of(rest.compacted())))
          .ifPresent(view -> withAborts.put(baseOffset, view)); // Older snapshots keep theirs.
    }
    GrowingSegment segment = growing;
    if (segment != null && segment.baseOffset == baseOffset) {
      trim(log, segment.timeline.build())
          .ifPresent(rest -> segment.timeline = new SegmentTimelineBuilder(rest));
      builtTo = Math.max(builtTo, log.logStartOffset());
    }
  }

  /** Returns the trimmed timeline, or empty if it has no records below the log start. */
  private static Optional<SegmentTimeline> trim(LogSnapshot log, SegmentTimeline timeline) {
    long start = log.logStartOffset();
    TimelineHit first = new TimelineHit();
    if (!timeline.first(first) || first.offset() >= start) {
      return Optional.empty();
    }
    long knownFrom = timeline.knownFrom(start);
    SegmentTimeline head =
        TimelineScan.of(log, IsolationLevel.READ_COMMITTED, start, knownFrom).timeline();
    return Optional.of(timeline.startingAt(start, knownFrom, head));
  }
}
