package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Builds a segment's {@linkplain SegmentTimeline timeline} incrementally. New records collect in
 * the {@linkplain RecordTail tail} until they fill a frame, which is then added to the last page.
 * The builder is not thread-safe, but the timelines that it builds are immutable.
 */
public final class SegmentTimelineBuilder {
  private static final int INITIAL_TAIL_CAPACITY = 8;

  /**
   * {@link Outliers} are set aside for every 8 pages, and again for every 64 and 512, so that a
   * window searches few groups of them.
   */
  private static final int GROUPING_FACTOR = 8;

  private static final int MAX_GROUPED_PAGES = 512;

  private final PageList pages = new PageList();
  private final PageList outlierPages = new PageList();

  /** The pages of the timeline that this builder continues. Their outliers stay as they are. */
  private int inheritedPageCount;

  /** The number of leading pages whose outliers have been set aside. */
  private int groupedPageCount;

  private boolean arePagesOrdered = true;
  private long pagesMaxMs = Long.MIN_VALUE;
  private RecordAttributes attributes = RecordAttributes.NONE;

  /** Outdated while {@code pagesChanged} is set. */
  private Pages builtPages = Pages.EMPTY;

  private boolean pagesChanged;

  // The tail. Its arrays start empty to save memory, because most logs are idle.
  private long[] offsets = RecordTail.EMPTY.offsets();
  private long[] timestampsMs = RecordTail.EMPTY.timestampsMs();
  private int[] recordsBefore = RecordTail.EMPTY.recordsBefore();
  private int rowCount;
  private int recordCount;
  private long nextOffset;
  private long tailMinMs = Long.MAX_VALUE;
  private long tailMaxMs = Long.MIN_VALUE;
  private boolean isTailOrdered = true;

  public SegmentTimelineBuilder() {}

  /** Creates a builder that appends to a timeline whose pages are in memory. */
  public SegmentTimelineBuilder(SegmentTimeline timeline) {
    builtPages = timeline.pages();
    PageDirectory directory = builtPages.directory();
    long[][] loaded = Objects.requireNonNull(builtPages.loaded(), "the pages are in a file");
    List<PageEntry> entries = directory.entries();
    for (int i = 0; i < loaded.length; i++) {
      (i < directory.pageCount() ? pages : outlierPages).add(loaded[i], entries.get(i));
    }
    inheritedPageCount = directory.pageCount();
    groupedPageCount = inheritedPageCount;
    arePagesOrdered = directory.isOrdered();
    pagesMaxMs = directory.maxMs();
    RecordTail tail = timeline.tail();
    attributes = tail.rowCount() == 0 ? directory.attributes() : tail.attributes();
    for (int row = 0; row < tail.rowCount(); row++) {
      addRow(tail.offsets()[row], tail.timestampsMs()[row], tail.length(row));
    }
  }

  /** Sets the timestamp type and leader epoch of the records that follow. */
  public void beginBatch(long baseOffset, TimestampType type, int leaderEpoch) {
    attributes = attributes.plus(baseOffset, type, leaderEpoch);
  }

  /** Appends a record. A negative timestamp means that the record has no timestamp. */
  public void addRecord(long offset, long timestampMs) {
    if (rowCount > 0 && timestampMs == timestampsMs[rowCount - 1] && offset == nextOffset) {
      recordCount++;
      nextOffset++;
    } else {
      addRow(offset, timestampMs, 1);
    }
  }

  private void addRow(long offset, long timestampMs, int length) {
    if (rowCount == FrameEncoder.MAX_RUNS) {
      packTail();
      groupOutliers();
      // Earlier timelines still use the old arrays.
      offsets = new long[FrameEncoder.MAX_RUNS];
      timestampsMs = new long[FrameEncoder.MAX_RUNS];
      recordsBefore = new int[FrameEncoder.MAX_RUNS];
    } else if (rowCount == offsets.length) {
      int capacity = Math.max(INITIAL_TAIL_CAPACITY, 2 * rowCount);
      offsets = Arrays.copyOf(offsets, capacity);
      timestampsMs = Arrays.copyOf(timestampsMs, capacity);
      recordsBefore = Arrays.copyOf(recordsBefore, capacity);
    }
    isTailOrdered &= timestampMs >= 0 && timestampMs >= tailMaxMs;
    if (timestampMs >= 0) {
      tailMinMs = Math.min(tailMinMs, timestampMs);
      tailMaxMs = Math.max(tailMaxMs, timestampMs);
    }
    offsets[rowCount] = offset;
    timestampsMs[rowCount] = timestampMs;
    recordsBefore[rowCount++] = recordCount;
    recordCount += length;
    nextOffset = offset + length;
  }

  private RecordTail tail() {
    RecordTail.Times times = new RecordTail.Times(tailMinMs, tailMaxMs, isTailOrdered);
    return new RecordTail(
        offsets, timestampsMs, recordsBefore, rowCount, recordCount, times, attributes);
  }

  private void packTail() {
    RecordTail tail = tail();
    Rows rows = new Rows(rowCount);
    for (int row = 0; row < rowCount; row++) {
      rows.add(timestampsMs[row], offsets[row], tail.length(row));
    }
    pages.add(rows, 0, rowCount);
    pagesChanged = true;
    arePagesOrdered &= isTailOrdered && tailMinMs >= pagesMaxMs;
    pagesMaxMs = Math.max(pagesMaxMs, tailMaxMs);
    rowCount = 0;
    recordCount = 0;
    tailMinMs = Long.MAX_VALUE;
    tailMaxMs = Long.MIN_VALUE;
    isTailOrdered = true;
  }

  /** A page is grouped once the next one is closed, because that one decides what is early. */
  private void groupOutliers() {
    if (pages.closedCount() > groupedPageCount + GROUPING_FACTOR) {
      groupedPageCount += GROUPING_FACTOR;
      int size = GROUPING_FACTOR;
      while (size < MAX_GROUPED_PAGES
          && (groupedPageCount - inheritedPageCount) % (size * GROUPING_FACTOR) == 0) {
        size *= GROUPING_FACTOR;
      }
      setAsideOutliers(groupedPageCount - size, groupedPageCount);
    }
  }

  private void setAsideOutliers(int fromPage, int toPage) {
    if (!arePagesOrdered) {
      Outliers.setAside(pages, fromPage, toPage, outlierPages);
    }
  }

  public SegmentTimeline build() {
    return new SegmentTimeline(buildPages(), tail());
  }

  /** Returns a timeline without a tail. The builder must not be used afterwards. */
  public SegmentTimeline finish() {
    if (rowCount > 0) {
      packTail();
    }
    pages.closePage();
    setAsideOutliers(0, pages.closedCount());
    pagesChanged = true;
    return new SegmentTimeline(buildPages(), RecordTail.EMPTY);
  }

  private Pages buildPages() {
    if (pagesChanged) {
      List<long[]> first = pages.pages();
      long[][] all = first.toArray(new long[first.size() + outlierPages.closedCount()][]);
      for (int i = 0; i < outlierPages.closedCount(); i++) {
        all[first.size() + i] = outlierPages.page(i);
      }
      builtPages =
          new Pages(
              PageDirectory.of(
                  pages.entries(), outlierPages.entries(), attributes, arePagesOrdered),
              all);
      pagesChanged = false;
    }
    return builtPages;
  }

  /** Estimates the memory of the timeline, without building it. */
  public long sizeInBytes() {
    return (long) Page.BYTES * (pages.closedCount() + outlierPages.closedCount());
  }
}
