package io.whence.log.leader;

import io.whence.log.AbortedTransactions;
import io.whence.log.LogExtent;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.Damage;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSegments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments of a log for which this server is the leader. Invariant: snapshots and the high
 * watermark cover only fsynced data, so published records are never truncated. Not thread-safe;
 * callers hold the log's lock.
 */
final class LeaderSegments extends LogSegments {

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

    return removed;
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
