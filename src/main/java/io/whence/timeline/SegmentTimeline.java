package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A <i>timeline</i>: the offset and timestamp of every data record in a segment, compressed into
 * {@link Pages}. The timeline of an active segment also has a {@link RecordTail}. Results equal
 * those of a full scan. Times must not be negative. Immutable.
 *
 * <p>If the pages are in memory, a search takes no lock, reads no file and allocates nothing. If
 * they are {@linkplain TimelineReader#onDemand in a file}, it can throw {@link
 * UnreadablePageException}.
 */
public final class SegmentTimeline {
  /** An empty timeline. */
  public static final SegmentTimeline EMPTY = new SegmentTimeline(Pages.EMPTY, RecordTail.EMPTY);

  static final int OVERHEAD_BYTES = 112;

  /** A window that decodes more pages than this is too slow for an event loop. */
  private static final int MAX_PAGES_IN_CHEAP_WINDOW = 24;

  private final Pages pages;
  private final RecordTail tail;

  // The remaining fields duplicate values of the pages and the tail, to avoid cache misses.
  private final TimeRanges times;
  private final long @Nullable [][] loadedPages;
  private final long pagesMaxMs;
  private final long tailMinMs;
  private final boolean isOrdered;

  /** The timestamp type of all records in pages. Null if it or the leader epoch varies. */
  private final @Nullable TimestampType commonType;

  private final int commonEpoch;

  SegmentTimeline(Pages pages, RecordTail tail) {
    PageDirectory directory = pages.directory();
    this.pages = pages;
    this.tail = tail;
    this.times = directory.times();
    this.loadedPages = pages.loaded();
    this.pagesMaxMs = directory.maxMs();
    this.tailMinMs = tail.times().minMs();
    this.isOrdered = directory.isOrdered() && tail.times().isOrdered() && pagesMaxMs <= tailMinMs;
    RecordAttributes attributes = directory.attributes();
    this.commonType = attributes.isUniform() ? attributes.timestampType(0) : null;
    this.commonEpoch = attributes.isUniform() ? attributes.leaderEpoch(0) : -1;
  }

  Pages pages() {
    return pages;
  }

  RecordTail tail() {
    return tail;
  }

  public boolean isEmpty() {
    return times.size() == 0 && tail.rowCount() == 0;
  }

  /** Returns whether the records of a packed timeline are in {@code [startOffset, endOffset)}. */
  public boolean isWithin(long startOffset, long endOffset) {
    PageDirectory directory = pages.directory();
    return isEmpty()
        || (directory.firstOffsets()[0] >= startOffset && directory.endOffset() <= endOffset);
  }

  /** Returns whether every record has a timestamp, and the timestamps never decrease. */
  public boolean isOrdered() {
    return isOrdered;
  }

  /** Returns the largest timestamp, or -1 if no record has one. */
  public long maxMs() {
    return Math.max(-1, Math.max(pagesMaxMs, tail.times().maxMs()));
  }

  /** Finds the first record at or above an offset, whether or not it has a timestamp. */
  public boolean firstFrom(long offset, TimelineHit hit) {
    return pages.firstFrom(offset, hit) || tail.firstFrom(offset, hit);
  }

  /** Finds the first record at or above an offset that is at or after a time. */
  public boolean firstAtOrAfter(long startOffset, long timestampMs, TimelineHit hit) {
    return (timestampMs <= pagesMaxMs && pages.firstAtOrAfter(startOffset, timestampMs, hit))
        || tail.firstIn(startOffset, timestampMs, Long.MAX_VALUE, hit);
  }

  /** Finds the last record with a timestamp at or before a time. */
  public boolean lastAtOrBefore(long timestampMs, TimelineHit hit) {
    return (timestampMs >= tailMinMs && tail.lastIn(0, timestampMs, hit))
        || pages.lastAtOrBefore(timestampMs, hit);
  }

  /** Finds the first record that has the largest timestamp of those at or above an offset. */
  public boolean firstWithMaxTimestamp(long startOffset, TimelineHit hit) {
    long largestMs = Math.max(pages.maxMsFrom(startOffset), tail.maxMsFrom(startOffset));
    return largestMs >= 0 ? firstAtOrAfter(startOffset, largestMs, hit) : hit.clear();
  }

  /** Finds the first record at or above an offset whose timestamp is in {@code [fromMs, toMs)}. */
  public boolean firstIn(long startOffset, long fromMs, long toMs, TimelineHit hit) {
    return fromMs < toMs
        ? pages.firstIn(startOffset, fromMs, toMs - 1, hit)
            || tail.firstIn(startOffset, fromMs, toMs - 1, hit)
        : hit.clear();
  }

  /** Finds the last record whose timestamp is in {@code [fromMs, toMs)}. */
  public boolean lastIn(long fromMs, long toMs, TimelineHit hit) {
    return fromMs < toMs
        ? tail.lastIn(fromMs, toMs - 1, hit) || pages.lastIn(fromMs, toMs - 1, hit)
        : hit.clear();
  }

  /** Counts the records in {@code [startOffset, endOffset)}. */
  public long count(long startOffset, long endOffset) {
    long count = pages.countBelow(endOffset) - pages.countBelow(startOffset);
    return endOffset <= pages.directory().endOffset()
        ? count
        : count + tail.countBelow(endOffset) - tail.countBelow(startOffset);
  }

  /** Adds the records in {@code [startOffset, endOffset)} to a tally without buckets. */
  public void tally(long startOffset, long endOffset, RecordTally tally) {
    if (startOffset < endOffset) {
      pages.tally(startOffset, endOffset, tally);
      tail.tally(startOffset, endOffset, tally);
    }
  }

  /** Adds the records at or above an offset to a tally's buckets. Its totals become undefined. */
  public void countByTime(long startOffset, RecordTally tally) {
    long fromMs = Math.max(0, tally.fromMs());
    if (fromMs < tally.toMs()) {
      pages.countByTime(startOffset, fromMs, tally.toMs() - 1, tally);
      if (tailMinMs < tally.toMs()) {
        tail.countByTime(startOffset, fromMs, tally.toMs() - 1, tally);
      }
    }
  }

  /** Returns whether the searches of a window are quick enough for an event loop. */
  public boolean isCheapWindow(long startOffset, long fromMs, long toMs) {
    return isOrdered
        || pages.countWindowPages(startOffset, fromMs, toMs, MAX_PAGES_IN_CHEAP_WINDOW + 1)
            <= MAX_PAGES_IN_CHEAP_WINDOW;
  }

  /**
   * Returns the same records without a tail, and with their outliers in as few pages as possible.
   */
  @SuppressWarnings("ReferenceEquality") // Only a packed timeline has this very tail.
  public SegmentTimeline packed() {
    return tail == RecordTail.EMPTY ? this : new SegmentTimelineBuilder(this).finish();
  }

  public long sizeInBytes() {
    return OVERHEAD_BYTES + pages.sizeInBytes() + tail.sizeInBytes();
  }

  // TimelineBatch runs the steps of a search through the remaining methods.

  /** Returns the pages' time ranges, or null if the first match cannot be in a page. */
  @Nullable TimeRanges timesIfAtOrAfter(long timestampMs) {
    return timestampMs <= pagesMaxMs ? times : null;
  }

  /** Returns the pages' time ranges, or null if the last match cannot be in a page. */
  @Nullable TimeRanges timesIfAtOrBefore(long timestampMs) {
    return timestampMs < tailMinMs && pagesMaxMs >= 0 ? times : null;
  }

  long[] loadedPage(int index) {
    return Objects.requireNonNull(loadedPages, "the pages are in a file")[index];
  }

  boolean setPageAttributes(TimelineHit hit) {
    return commonType == null
        ? hit.setAttributes(pages.directory().attributes())
        : hit.setAttributes(commonType, commonEpoch);
  }
}
