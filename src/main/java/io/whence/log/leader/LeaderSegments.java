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
 * The segments of a log that this server leads. Invariant: snapshots and the high watermark cover
 * only fsynced data (I1), so published records are never truncated. Thread safety: single-writer;
 * guarded by the log's lock.
 */
final class LeaderSegments extends LogSegments {
  /** Limits the offsets read to trim the active timeline, because appends wait meanwhile. */
  private static final long MAX_ACTIVE_CUT_OFFSETS = 4096;

  private final List<Damage> damages;

  /** The fsynced part of the active segment. */
  private SegmentView durable;

  private boolean flushFailed;

  /** Takes over segments that are already durable; {@code damages} is ordered by offset. */
  LeaderSegments(List<LogSegment> segments, List<Damage> damages, long logStartOffset) {
    super(segments, logStartOffset);
    this.damages = new ArrayList<>(damages);
    sealed().forEach(LogSegment::settle);
    this.durable = active().view();
    trimToLogStart(Long.MAX_VALUE); // No append is waiting yet.
  }

  long highWatermark() {
    return durable.index().nextOffset();
  }

  /** Returns the base offset of the segment after the first {@code count}. */
  long startAfter(int count) {
    return segments.get(count).baseOffset();
  }

  /** Returns all segments by base offset, including data that is not yet fsynced. */
  List<SegmentView> writtenViews() {
    return segments.stream().map(LogSegment::view).toList();
  }

  LogSnapshot snapshot() {

    return new LogSnapshot(
        sealedTable(),
        durable,
        LogExtent.of(logStartOffset, highWatermark()),
        AbortedTransactions.NONE,
        damages,
        null);
  }

  /** Records that a view has been fsynced. */
  void setDurable(SegmentView view) {
    // A concurrent roll may already have made more data durable.
    if (view.index().nextOffset() > highWatermark()) {
      durable = view;
    }
  }

  /** Adds an empty segment after the active one, which must be fully fsynced. */
  void add(LogSegment next) {
    active().settle();
    segments.add(next);
    durable = next.view();
    invalidateTable();
  }

  /** Records a failed flush: the unflushed tail must be truncated before the next append. */
  void markFlushFailed() {
    flushFailed = true;
  }

  /** Truncates the tail left by a failed flush (I2). */
  void truncateFailedTail() throws IOException {
    if (flushFailed) {
      segments.set(segments.size() - 1, active().truncateTo(durable));
      flushFailed = false;
    }
  }

  @Override
  public List<LogSegment> raiseStart(long newLogStartOffset) {
    List<LogSegment> below = super.raiseStart(newLogStartOffset);
    damages.removeIf(damage -> damage.range().endOffset() <= newLogStartOffset);
    if (segments.size() == 1) {
      trimToLogStart(MAX_ACTIVE_CUT_OFFSETS); // Sealed segments are trimmed outside the lock.
    }
    return below;
  }

  private void trimToLogStart(long maxOffsets) {
    LogSegment head = segments.get(0);
    if (logStartOffset > head.baseOffset()) {
      LogStartTrim.of(head.view(), logStartOffset, maxOffsets)
          .ifPresent(rest -> setHeadTimeline(head, rest));
    }
  }

  private void setHeadTimeline(LogSegment head, SegmentTimeline rest) {
    head.setTimeline(rest, logStartOffset);
    invalidateTable();
    if (head == active()) {
      boolean allDurable = durable.index().nextOffset() == head.nextOffset();
      durable =
          allDurable
              ? head.view()
              // No timeline until the next flush: the new one also covers unflushed records.
              : new SegmentView(durable.file(), durable.index(), Optional.empty());
    }
  }

  /**
   * Trims the active segment's timeline to the log start.
   *
   * @param hidden the records between the log start and {@code knownFrom}
   * @return false if the start of the log changed concurrently; a later call retries
   */
  boolean cutGrowingHead(long seenLogStartOffset, long knownFrom, SegmentTimeline hidden) {
    LogSegment head = segments.get(0);
    SegmentTimeline grown = head.view().timeline().orElse(SegmentTimeline.EMPTY);
    boolean isSame =
        head == active()
            && logStartOffset == seenLogStartOffset
            && grown.knownFrom(seenLogStartOffset) == knownFrom;
    if (isSame) {
      setHeadTimeline(head, grown.startingAt(seenLogStartOffset, knownFrom, hidden));
    }
    return isSame;
  }

  /**
   * Trims the timeline of the first sealed segment to the log start.
   *
   * @param rest the timeline of {@code seen} from the log start on
   * @return false if the segment or the log start changed concurrently
   */
  boolean replaceHead(SegmentView seen, long seenLogStartOffset, SegmentTimeline rest) {
    LogSegment head = segments.get(0);
    boolean isSame =
        head != active()
            && logStartOffset == seenLogStartOffset
            && head.view().slot() == seen.slot()
            && seen.timeline().isPresent(); // Otherwise it was evicted.
    if (isSame) {
      setHeadTimeline(head, rest);
    }
    return isSame;
  }

  /**
   * Returns the sealed segments before the first corrupt one. Later segments must not be compacted,
   * because a tombstone there may delete a record in the corrupt range.
   */
  List<LogSegment> intactSealed() {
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
        && segment.view().index().isWhole()
        && damages.stream().noneMatch(d -> d.range().intersects(segment.baseOffset(), end));
  }
}
