package io.whence.timeline;

import io.whence.timeline.PageDirectory.OutlierEntries;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches the pages of a timeline through their directory, whether they are in memory or in a
 * file. A search by offset, or for the first or last record on one side of a time, reads one page.
 * A search of a time range reads the pages whose core spans one of its ends, and the outlier pages
 * that do. Time ranges are inclusive and must not be negative. Immutable.
 */
final class Pages {
  static final Pages EMPTY = new Pages(PageDirectory.EMPTY, new long[0][]);

  /** The memory of an array's header and of the reference to it. */
  private static final int PAGE_OVERHEAD_BYTES = 20;

  private final PageDirectory directory;
  private final long @Nullable [][] loaded;
  private final @Nullable PageReader reader;
  private final long sizeInBytes;

  Pages(PageDirectory directory, long[][] loaded) {
    this.directory = directory;
    this.loaded = loaded;
    this.reader = null;
    long bytes = directory.sizeInBytes();
    for (long[] page : loaded) {
      bytes += sizeInBytes(page);
    }
    this.sizeInBytes = bytes;
  }

  Pages(PageDirectory directory, PageReader reader) {
    this.directory = directory;
    this.loaded = null;
    this.reader = reader;
    this.sizeInBytes = directory.sizeInBytes() + reader.sizeInBytes();
  }

  static int sizeInBytes(long[] page) {
    return PAGE_OVERHEAD_BYTES + ArrayBytes.of(page);
  }

  long sizeInBytes() {
    return sizeInBytes;
  }

  PageDirectory directory() {
    return directory;
  }

  /** Returns all pages, or null if they are in a file. */
  long @Nullable [][] loaded() {
    return loaded;
  }

  /** Returns a page, which is valid until this thread reads another. */
  private long[] page(int index) {
    return loaded != null ? loaded[index] : Objects.requireNonNull(reader).read(index);
  }

  private long[] outlierPage(int index) {
    return page(directory.pageCount() + index);
  }

  /** Returns the first page that may have a record at or above an offset, or the page count. */
  private int firstPageFrom(long offset) {
    return offset < directory.endOffset() ? directory.pageOf(offset) : directory.pageCount();
  }

  private boolean finish(TimelineHit hit) {
    return hit.isFound() && hit.setAttributes(directory.attributes());
  }

  boolean firstFrom(long offset, TimelineHit hit) {
    for (int index = firstPageFrom(offset); index < directory.pageCount(); index++) {
      if (Page.firstFrom(page(index), offset, hit)) {
        return finish(hit);
      }
    }
    return hit.clear();
  }

  boolean firstAtOrAfter(long startOffset, long timestampMs, TimelineHit hit) {
    TimeRanges times = directory.times();
    int first = Math.max(times.firstAtOrAfter(timestampMs), firstPageFrom(startOffset));
    for (int index = first; index < times.size(); index++) {
      if (times.maxMs(index) < timestampMs) {
        continue; // The match in an earlier page was below the start offset.
      }
      long[] page = page(index);
      if (startOffset <= directory.firstOffsets()[index]) {
        Page.readFirstAtOrAfter(page, Page.frameAtOrAfter(page, timestampMs), timestampMs, hit);
        return finish(hit);
      }
      if (Page.firstIn(page, startOffset, timestampMs, Long.MAX_VALUE, hit)) {
        return finish(hit);
      }
    }
    return hit.clear();
  }

  boolean lastAtOrBefore(long timestampMs, TimelineHit hit) {
    int index = directory.times().lastAtOrBefore(timestampMs);
    if (index < 0) {
      return hit.clear();
    }
    long[] page = page(index);
    Page.readLastAtOrBefore(page, Page.frameAtOrBefore(page, timestampMs), timestampMs, hit);
    return finish(hit);
  }

  /** Returns the largest timestamp at or above an offset, or a negative value if there is none. */
  long maxMsFrom(long startOffset) {
    TimeRanges times = directory.times();
    int first = firstPageFrom(startOffset);
    if (first == times.size() || startOffset <= directory.firstOffsets()[first]) {
      return times.maxMs(first, times.size());
    }
    long laterMs = times.maxMs(first + 1, times.size());
    return times.maxMs(first) <= laterMs
        ? laterMs
        : Math.max(laterMs, Page.maxMsFrom(page(first), startOffset));
  }

  boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    hit.clear();
    TimeRanges cores = directory.cores();
    int last = cores.lastAtOrBefore(lastMs);
    for (int i = Math.max(cores.firstAtOrAfter(fromMs), firstPageFrom(startOffset));
        i <= last;
        i++) {
      if (cores.overlaps(i, fromMs, lastMs)
          && Page.firstIn(page(i), startOffset, fromMs, lastMs, hit)) {
        break;
      }
    }
    OutlierEntries outliers = directory.outliers();
    last = outliers.times().lastAtOrBefore(lastMs);
    for (int i = outliers.times().firstAtOrAfter(fromMs); i <= last; i++) {
      if (outliers.times().overlaps(i, fromMs, lastMs)
          && outliers.endOffsets()[i] > startOffset
          && (!hit.isFound() || outliers.firstOffsets()[i] < hit.offset())) {
        OutlierPage.firstIn(outlierPage(i), startOffset, fromMs, lastMs, hit);
      }
    }
    return finish(hit);
  }

  boolean lastIn(long fromMs, long lastMs, TimelineHit hit) {
    hit.clear();
    OutlierEntries outliers = directory.outliers();
    int first = outliers.times().firstAtOrAfter(fromMs);
    for (int i = outliers.times().lastAtOrBefore(lastMs); i >= first; i--) {
      if (outliers.times().overlaps(i, fromMs, lastMs)
          && (!hit.isFound() || outliers.endOffsets()[i] > hit.offset() + 1)) {
        OutlierPage.lastIn(outlierPage(i), fromMs, lastMs, hit);
      }
    }
    // A match in the outlier's own page cannot be lower, because that page holds the outlier too.
    TimeRanges cores = directory.cores();
    first =
        Math.max(cores.firstAtOrAfter(fromMs), hit.isFound() ? directory.pageOf(hit.offset()) : 0);
    for (int i = cores.lastAtOrBefore(lastMs); i >= first; i--) {
      if (cores.overlaps(i, fromMs, lastMs) && Page.lastIn(page(i), fromMs, lastMs, hit)) {
        break;
      }
    }
    return finish(hit);
  }

  /** Counts the records below an offset. A page that uses all its offsets is not read. */
  long countBelow(long offset) {
    long[] firstOffsets = directory.firstOffsets();
    if (offset <= firstOffsets[0] || offset >= directory.endOffset()) {
      return offset <= firstOffsets[0] ? 0 : directory.recordCount();
    }
    if (directory.recordCount() == directory.endOffset() - firstOffsets[0]) {
      return offset - firstOffsets[0];
    }
    int index = directory.pageOf(offset);
    int[] before = directory.recordsBefore();
    boolean isDense =
        before[index + 1] - before[index] == firstOffsets[index + 1] - firstOffsets[index];
    return before[index]
        + (isDense || offset == firstOffsets[index]
            ? offset - firstOffsets[index]
            : Page.countBelow(page(index), offset));
  }

  /** Adds the records of a non-empty offset range to a tally without buckets. */
  void tally(long startOffset, long endOffset, RecordTally tally) {
    long[] firstOffsets = directory.firstOffsets();
    int from = firstPageFrom(startOffset);
    int to = firstPageFrom(endOffset);
    if (from < directory.pageCount() && startOffset > firstOffsets[from]) {
      Page.tally(page(from++), startOffset, endOffset, tally);
    }
    if (from <= to && to < directory.pageCount() && endOffset > firstOffsets[to]) {
      Page.tally(page(to), startOffset, endOffset, tally);
    }
    if (from < to) {
      TimeRanges times = directory.times();
      tally.addSummary(
          directory.recordsBefore()[to] - directory.recordsBefore()[from],
          times.count(from, to),
          times.minMs(from, to),
          times.maxMs(from, to));
    }
  }

  /** Adds to a tally's buckets the records at or above an offset that are in a time range. */
  void countByTime(long startOffset, long fromMs, long lastMs, RecordTally tally) {
    TimeRanges cores = directory.cores();
    int end = cores.lastAtOrBefore(lastMs) + 1;
    int index = Math.max(cores.firstAtOrAfter(fromMs), firstPageFrom(startOffset));
    while (index < end) {
      boolean isWhole = startOffset <= directory.firstOffsets()[index];
      long earliestMs = cores.minMsFrom(index);
      int bucketEnd =
          isWhole && earliestMs >= fromMs && cores.maxMs(index) <= lastMs
              ? Math.min(end, cores.firstAtOrAfter(tally.boundaryAfter(earliestMs)))
              : index;
      if (bucketEnd > index) {
        tally.add(earliestMs, cores.count(index, bucketEnd));
        index = bucketEnd;
        continue;
      }
      if (cores.overlaps(index, fromMs, lastMs) && !(isWhole && addSummary(cores, index, tally))) {
        long coreFromMs = Math.max(fromMs, cores.minMs(index));
        long coreLastMs = Math.min(lastMs, cores.maxMs(index));
        Page.countByTime(page(index), isWhole ? 0 : startOffset, coreFromMs, coreLastMs, tally);
      }
      index++;
    }
    countOutliers(startOffset, fromMs, lastMs, tally);
  }

  private void countOutliers(long startOffset, long fromMs, long lastMs, RecordTally tally) {
    OutlierEntries outliers = directory.outliers();
    int last = outliers.times().lastAtOrBefore(lastMs);
    for (int i = outliers.times().firstAtOrAfter(fromMs); i <= last; i++) {
      boolean isWhole = startOffset <= outliers.firstOffsets()[i];
      if (outliers.times().overlaps(i, fromMs, lastMs)
          && outliers.endOffsets()[i] > startOffset
          && !(isWhole && addSummary(outliers.times(), i, tally))) {
        Page.countByTime(outlierPage(i), isWhole ? 0 : startOffset, fromMs, lastMs, tally);
      }
    }
  }

  private static boolean addSummary(TimeRanges times, int index, RecordTally tally) {
    int count = times.count(index, index + 1);
    return tally.addSummary(count, count, times.minMs(index), times.maxMs(index));
  }

  /** Estimates how many pages the searches of a window decode, up to about a limit. */
  int countWindowPages(long startOffset, long fromMs, long toMs, int limit) {
    int count = directory.cores().countSpanning(fromMs, limit);
    count += directory.cores().countSpanning(toMs, limit);
    OutlierEntries outliers = directory.outliers();
    TimeRanges times = outliers.times();
    for (int i = times.firstAtOrAfter(fromMs); count < limit && times.minMsFrom(i) < toMs; i++) {
      boolean isWhole =
          startOffset <= outliers.firstOffsets()[i]
              && times.minMs(i) >= fromMs
              && times.maxMs(i) < toMs;
      count += times.overlaps(i, fromMs, toMs - 1) && !isWhole ? 1 : 0;
    }
    return count;
  }
}
