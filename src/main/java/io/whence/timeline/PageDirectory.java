package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lists the offsets, times and record counts of a timeline's pages, so that a search reads only the
 * pages that hold its result. The first {@link #pageCount} pages hold every record in offset order.
 * The pages of {@link Outliers} follow them. Immutable.
 *
 * <pre>
 * int32 page count, int32 outlier page count, int8 1 if the records are ordered
 * each page's int64 first offset, and the end offset
 * the int32 record count before each page, and the total
 * the {@link TimeRanges} of the pages
 * if there are outliers: the TimeRanges of the pages' cores and of the outlier pages,
 *     and each outlier page's int64 first offset and end offset
 * the {@link RecordAttributes}
 * </pre>
 *
 * @param firstOffsets has one more element, which is the offset after the last record
 * @param recordsBefore has one more element, which is the total
 * @param isOrdered whether every record has a timestamp, and the timestamps never decrease
 */
@SuppressWarnings("ArrayRecordComponent")
record PageDirectory(
    long[] firstOffsets,
    int[] recordsBefore,
    TimeRanges times,
    TimeRanges cores,
    OutlierEntries outliers,
    RecordAttributes attributes,
    boolean isOrdered) {
  static final PageDirectory EMPTY = of(List.of(), List.of(), RecordAttributes.NONE, true);

  private static final int OVERHEAD_BYTES = 64;

  /** The times of the outlier pages, and the range of each one's offsets. */
  @SuppressWarnings("ArrayRecordComponent")
  record OutlierEntries(TimeRanges times, long[] firstOffsets, long[] endOffsets) {
    static final OutlierEntries NONE =
        new OutlierEntries(TimeRanges.EMPTY, new long[0], new long[0]);
  }

  PageDirectory {
    if (Arrays.equals(recordsBefore, times.countsBefore())) {
      recordsBefore = times.countsBefore(); // Saves memory if every record has a timestamp.
    }
  }

  static PageDirectory of(
      List<PageEntry> pages,
      List<PageEntry> outliers,
      RecordAttributes attributes,
      boolean isOrdered) {
    long[] firstOffsets = new long[pages.size() + 1];
    int[] recordsBefore = new int[pages.size() + 1];
    for (int i = 0; i < pages.size(); i++) {
      PageEntry page = pages.get(i);
      firstOffsets[i] = page.firstOffset();
      firstOffsets[i + 1] = page.endOffset();
      recordsBefore[i + 1] = recordsBefore[i] + page.recordCount();
    }
    TimeRanges times = TimeRanges.of(pages, PageEntry::times);
    if (outliers.isEmpty()) {
      return new PageDirectory(
          firstOffsets, recordsBefore, times, times, OutlierEntries.NONE, attributes, isOrdered);
    }
    OutlierEntries entries =
        new OutlierEntries(
            TimeRanges.of(outliers, PageEntry::times),
            outliers.stream().mapToLong(PageEntry::firstOffset).toArray(),
            outliers.stream().mapToLong(PageEntry::endOffset).toArray());
    TimeRanges cores = TimeRanges.of(pages, PageEntry::core);
    return new PageDirectory(
        firstOffsets, recordsBefore, times, cores, entries, attributes, isOrdered);
  }

  /** Counts the pages that are in offset order. */
  int pageCount() {
    return firstOffsets.length - 1;
  }

  int outlierPageCount() {
    return outliers.firstOffsets.length;
  }

  long endOffset() {
    return firstOffsets[pageCount()];
  }

  int recordCount() {
    return recordsBefore[pageCount()];
  }

  long maxMs() {
    return times.maxMs(0, pageCount());
  }

  /** Returns the last page that starts at or below an offset, or else 0. */
  int pageOf(long offset) {
    if (offset <= firstOffsets[0]) {
      return 0;
    }
    int index = Arrays.binarySearch(firstOffsets, 0, pageCount(), offset);
    return index >= 0 ? index : Math.max(0, -index - 2);
  }

  /** Returns the entries of all pages, including the outlier pages. */
  List<PageEntry> entries() {
    List<PageEntry> entries = new ArrayList<>();
    for (int i = 0; i < pageCount(); i++) {
      int records = recordsBefore[i + 1] - recordsBefore[i];
      entries.add(
          new PageEntry(firstOffsets[i], firstOffsets[i + 1], records, times.get(i), cores.get(i)));
    }
    for (int i = 0; i < outlierPageCount(); i++) {
      TimeRange range = outliers.times.get(i);
      entries.add(
          new PageEntry(
              outliers.firstOffsets[i], outliers.endOffsets[i], range.count(), range, range));
    }
    return entries;
  }

  @SuppressWarnings("ReferenceEquality")
  long sizeInBytes() {
    long outlierBytes =
        outlierPageCount() == 0
            ? 0
            : cores.sizeInBytes()
                + outliers.times.sizeInBytes()
                + 2L * ArrayBytes.of(outliers.firstOffsets);
    return OVERHEAD_BYTES
        + ArrayBytes.of(firstOffsets)
        + (recordsBefore == times.countsBefore() ? 0 : ArrayBytes.of(recordsBefore))
        + times.sizeInBytes()
        + outlierBytes
        + attributes.sizeInBytes();
  }

  int writtenBytes() {
    int outlierBytes =
        outlierPageCount() == 0
            ? 0
            : cores.writtenBytes()
                + outliers.times.writtenBytes()
                + 2 * ArrayBytes.of(outliers.firstOffsets);
    return 2 * Integer.BYTES
        + 1
        + ArrayBytes.of(firstOffsets)
        + ArrayBytes.of(recordsBefore)
        + times.writtenBytes()
        + outlierBytes
        + attributes.writtenBytes();
  }

  void writeTo(ByteBuffer out) {
    out.putInt(pageCount()).putInt(outlierPageCount()).put((byte) (isOrdered ? 1 : 0));
    ArrayBytes.put(out, firstOffsets);
    ArrayBytes.put(out, recordsBefore);
    times.writeTo(out);
    if (outlierPageCount() > 0) {
      cores.writeTo(out);
      outliers.times.writeTo(out);
      ArrayBytes.put(out, outliers.firstOffsets);
      ArrayBytes.put(out, outliers.endOffsets);
    }
    attributes.writeTo(out);
  }

  static PageDirectory readFrom(ByteBuffer in) {
    int count = in.getInt();
    int outlierCount = in.getInt();
    boolean isOrdered = in.get() == 1;
    long[] firstOffsets = ArrayBytes.getLongs(in, count + 1);
    int[] recordsBefore = ArrayBytes.getInts(in, count + 1);
    TimeRanges times = TimeRanges.readFrom(in, count);
    TimeRanges cores = outlierCount == 0 ? times : TimeRanges.readFrom(in, count);
    OutlierEntries outliers =
        outlierCount == 0
            ? OutlierEntries.NONE
            : new OutlierEntries(
                TimeRanges.readFrom(in, outlierCount),
                ArrayBytes.getLongs(in, outlierCount),
                ArrayBytes.getLongs(in, outlierCount));
    RecordAttributes attributes = RecordAttributes.readFrom(in);
    return new PageDirectory(
        firstOffsets, recordsBefore, times, cores, outliers, attributes, isOrdered);
  }
}
