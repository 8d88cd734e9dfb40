package io.whence.log.leader;

import io.whence.log.AbortedTransactions;
import io.whence.log.LogExtent;
import io.whence.log.LogSnapshot;
import io.whence.log.LogStartTrim;
import io.whence.log.SegmentView;
import io.whence.log.file.Damage;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSegments;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The segments of a log for which this server is the leader. Invariant: snapshots and the high
 * watermark cover only fsynced data, so published records are never truncated. Not thread-safe;
 * callers hold the log's lock.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index. <i>Trimming</i> a timeline
 * removes the records below the log start offset, and can require rereading some records from the
 * log.
 */
final class LeaderSegments extends LogSegments {
  /**
   * The maximum number of offsets to reread from the log when trimming the active segment's
   * timeline. The number is limited because the reread holds the log's lock and therefore blocks
   * appends.
   */
  private static final long MAX_ACTIVE_TRIM_OFFSETS = 4096;

  private final List<Damage> damages;

  /** The fsynced part of the active segment. */
  private SegmentView durableView;

  private boolean flushFailed;

  /**
   * Creates an instance from segments that are already durable. {@code damages} lists the corrupt
   * offset ranges, and must be ordered by offset.
   */
  LeaderSegments(List<LogSegment> segments, List<Damage> damages, long logStartOffset) {
    super(segments, logStartOffset);
    this.damages = new ArrayList<>(damages);
    sealed().forEach(LogSegment::closeForAppends);
    this.durableView = active().view();
    trimToLogStart(Long.MAX_VALUE); // No limit, because appends have not started yet.
  }

  long highWatermark() {
    return durableView.index().nextOffset();
  }

  /** Returns the base offset of the segment at an index. */
  long baseOffsetAt(int index) {
    return segments.get(index).baseOffset();
  }

  /** Returns all segments in offset order, including data that is not yet fsynced. */
  List<SegmentView> writtenViews() {
    return segments.stream().map(LogSegment::view).toList();
  }

  LogSnapshot snapshot() {
    return deletions.annotate(
        new LogSnapshot(
            sealedTable(),
            durableView,
            LogExtent.of(logStartOffset, highWatermark()),
            AbortedTransactions.NONE,
            damages,
            null));
  }

  /** Records that the data in the given view of the active segment has been fsynced. */
  void setDurable(SegmentView view) {
    // A concurrent roll may already have made more data durable.
    if (view.index().nextOffset() > highWatermark()) {
      durableView = view;
    }
  }

  /** Adds an empty segment after the active one, which must be fully fsynced. */
  void add(LogSegment next) {
    active().closeForAppends();
    segments.add(next);
    durableView = next.view();
    invalidateSealedTable();
  }

  /** Records a failed flush: the unflushed tail must be truncated before the next append. */
  void markFlushFailed() {
    flushFailed = true;
  }

  /** Truncates the tail left by a failed flush. */
  void truncateFailedTail() throws IOException {
    if (flushFailed) {
      segments.set(segments.size() - 1, active().truncateTo(durableView));
      flushFailed = false;
    }
  }

  @Override
  public List<LogSegment> raiseLogStartOffset(long newLogStartOffset) {
    List<LogSegment> removed = super.raiseLogStartOffset(newLogStartOffset);
    damages.removeIf(damage -> damage.range().endOffset() <= newLogStartOffset);
    if (segments.size() == 1) {
      trimToLogStart(MAX_ACTIVE_TRIM_OFFSETS); // Sealed segments are trimmed outside the lock.
    }
    return removed;
  }

  private void trimToLogStart(long maxOffsets) {
    LogSegment firstSegment = segments.get(0);
    if (logStartOffset > firstSegment.baseOffset()) {
      LogStartTrim.of(firstSegment.view(), logStartOffset, maxOffsets)
          .ifPresent(trimmedTimeline -> setFirstTimeline(firstSegment, trimmedTimeline));
    }
  }

  private void setFirstTimeline(LogSegment firstSegment, SegmentTimeline trimmedTimeline) {
    firstSegment.setTimeline(trimmedTimeline, logStartOffset);
    invalidateSealedTable();
    if (firstSegment == active()) {
      boolean allDurable = durableView.index().nextOffset() == firstSegment.nextOffset();
      durableView =
          allDurable
              ? firstSegment.view()
              // Publish no timeline until the next flush, because the trimmed timeline also covers
              // unflushed records.
              : new SegmentView(durableView.file(), durableView.index(), Optional.empty());
    }
  }

  /**
   * Trims the active segment's timeline to the log start offset.
   *
   * @param snapshotLogStartOffset the log start offset when the records were reread
   * @param exactFromOffset the offset from which the existing timeline can be reused
   * @param rereadRecords the records between the log start offset and {@code exactFromOffset}
   * @return false if the log start offset or the timeline changed concurrently, in which case
   *     nothing is trimmed and the caller can try again later
   */
  boolean trimActiveTimeline(
      long snapshotLogStartOffset, long exactFromOffset, SegmentTimeline rereadRecords) {
    LogSegment firstSegment = segments.get(0);
    SegmentTimeline currentTimeline = firstSegment.view().timeline().orElse(SegmentTimeline.EMPTY);
    boolean isUnchanged =
        firstSegment == active()
            && logStartOffset == snapshotLogStartOffset
            && currentTimeline.firstExactOffset(snapshotLogStartOffset) == exactFromOffset;
    if (isUnchanged) {
      setFirstTimeline(
          firstSegment,
          currentTimeline.startingAt(snapshotLogStartOffset, exactFromOffset, rereadRecords));
    }
    return isUnchanged;
  }

  /**
   * Replaces the timeline of the first sealed segment with a trimmed one.
   *
   * @param snapshotView the segment at the time when the trimmed timeline was computed
   * @param trimmedTimeline the timeline of that segment from the log start offset on
   * @return false if the segment or the log start offset changed concurrently
   */
  boolean replaceSealedTimeline(
      SegmentView snapshotView, long snapshotLogStartOffset, SegmentTimeline trimmedTimeline) {
    LogSegment firstSegment = segments.get(0);
    boolean isUnchanged =
        firstSegment != active()
            && logStartOffset == snapshotLogStartOffset
            // A slot holds the timeline. It differs if the segment or its timeline was replaced.
            && firstSegment.view().slot() == snapshotView.slot()
            // If the timeline is absent, it has been evicted from memory in the meantime.
            && snapshotView.timeline().isPresent();
    if (isUnchanged) {
      setFirstTimeline(firstSegment, trimmedTimeline);
    }
    return isUnchanged;
  }

  /**
   * Returns the sealed segments before the first corrupt one. Later segments must not be compacted,
   * because a tombstone there may delete a record in the corrupt range.
   */
  List<LogSegment> compactableSegments() {
    List<LogSegment> intact = new ArrayList<>();
    for (int i = 0; i + 1 < segments.size() && isIntact(i); i++) {
      intact.add(segments.get(i));
    }
    return intact;
  }

  private boolean isIntact(int i) {
    LogSegment segment = segments.get(i);
    long end = segments.get(i + 1).baseOffset();
    return !segment.isEmpty()
        && segment.nextOffset() == end
        && segment.view().index().isIntact()
        && damages.stream().noneMatch(d -> d.range().intersects(segment.baseOffset(), end));
  }
}
