package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * The {@link TimeRange} of each page in a list, searchable by time. Immutable.
 *
 * <p>The ranges are not sorted, but their running maxima are, and so are their running minima
 * counted from the end. The first page with a record at or after a time is therefore found by
 * searching the former, and the last page with a record at or before a time by searching the
 * latter. Times must not be negative.
 */
final class TimeRanges {
  static final TimeRanges EMPTY = new TimeRanges(new long[0], new long[0], new int[1]);

  private static final int OVERHEAD_BYTES = 112;

  /** A search of more pages than this starts at an interpolated one. */
  private static final int MAX_SCANNED_PAGES = 4;

  private final long[] minMs;
  private final long[] maxMs;

  /** The same arrays as above if those are sorted, as they usually are. */
  private final long[] minMsFrom;

  private final long[] maxMsUpTo;

  /** The number of records in all earlier pages, with one more element for the total. */
  private final int[] countsBefore;

  private final long firstMaxMs;
  private final double pagesPerMs;

  private TimeRanges(long[] minMs, long[] maxMs, int[] countsBefore) {
    int count = minMs.length;
    this.minMs = minMs;
    this.maxMs = maxMs;
    this.countsBefore = countsBefore;
    long[] minima = minMs.clone();
    long[] maxima = maxMs.clone();
    for (int i = 1; i < count; i++) {
      maxima[i] = Math.max(maxima[i], maxima[i - 1]);
      minima[count - 1 - i] = Math.min(minima[count - 1 - i], minima[count - i]);
    }
    minMsFrom = Arrays.equals(minima, minMs) ? minMs : minima;
    maxMsUpTo = Arrays.equals(maxima, maxMs) ? maxMs : maxima;
    firstMaxMs = count == 0 ? 0 : Math.max(0, maxima[0]);
    pagesPerMs =
        count == 0 ? 0 : (count - 1) / Math.max(1, (double) maxima[count - 1] - firstMaxMs);
  }

  static TimeRanges of(List<PageEntry> entries, Function<PageEntry, TimeRange> rangeOf) {
    if (entries.isEmpty()) {
      return EMPTY;
    }
    long[] minMs = new long[entries.size()];
    long[] maxMs = new long[entries.size()];
    int[] countsBefore = new int[entries.size() + 1];
    for (int i = 0; i < entries.size(); i++) {
      TimeRange range = rangeOf.apply(entries.get(i));
      minMs[i] = range.minMs();
      maxMs[i] = range.maxMs();
      countsBefore[i + 1] = countsBefore[i] + range.count();
    }
    return new TimeRanges(minMs, maxMs, countsBefore);
  }

  int size() {
    return minMs.length;
  }

  TimeRange get(int page) {
    return new TimeRange(minMs[page], maxMs[page], count(page, page + 1));
  }

  long minMs(int page) {
    return minMs[page];
  }

  long maxMs(int page) {
    return maxMs[page];
  }

  /** Returns the smallest timestamp of a page and all later ones. */
  long minMsFrom(int page) {
    return page < minMsFrom.length ? minMsFrom[page] : Long.MAX_VALUE;
  }

  /** Returns the smallest timestamp of the pages {@code [from, to)}. */
  long minMs(int from, int to) {
    long min = to == minMs.length ? minMsFrom(from) : Long.MAX_VALUE;
    for (int page = from; page < to && to < minMs.length; page++) {
      min = Math.min(min, minMs[page]);
    }
    return min;
  }

  /** Returns the largest timestamp of the pages {@code [from, to)}. */
  long maxMs(int from, int to) {
    if (from < to && (from == 0 || maxMsUpTo[from - 1] < maxMsUpTo[to - 1])) {
      return maxMsUpTo[to - 1];
    }
    long max = Long.MIN_VALUE;
    for (int page = from; page < to; page++) {
      max = Math.max(max, maxMs[page]);
    }
    return max;
  }

  /** Counts the records of the pages {@code [from, to)}. */
  int count(int from, int to) {
    return countsBefore[to] - countsBefore[from];
  }

  int[] countsBefore() {
    return countsBefore;
  }

  boolean overlaps(int page, long fromMs, long lastMs) {
    return maxMs[page] >= fromMs && minMs[page] <= lastMs;
  }

  /** Returns the first page with a record at or after a time, or the page count. */
  int firstAtOrAfter(long timestampMs) {
    return countLessThan(maxMsUpTo, timestampMs);
  }

  /** Returns the last page with a record at or before a time, or -1. */
  int lastAtOrBefore(long timestampMs) {
    if (timestampMs < Long.MAX_VALUE) {
      return countLessThan(minMsFrom, timestampMs + 1) - 1;
    }
    int page = maxMs.length - 1;
    while (page >= 0 && maxMs[page] < 0) {
      page--;
    }
    return page;
  }

  /** Counts the pages that have records on both sides of a time, up to a limit. */
  int countSpanning(long timestampMs, int limit) {
    int count = 0;
    for (int page = firstAtOrAfter(timestampMs);
        count < limit && minMsFrom(page) < timestampMs;
        page++) {
      count += overlaps(page, timestampMs, timestampMs - 1) ? 1 : 0;
    }
    return count;
  }

  /**
   * Loads the cache line in which a search starts. The return value only keeps the JIT compiler
   * from removing the read. There must be a page.
   */
  long prefetch(long timestampMs, boolean forFirst) {
    return (forFirst ? maxMsUpTo : minMsFrom)[interpolate(timestampMs, maxMs.length)];
  }

  private int interpolate(long timestampMs, int count) {
    int page = (int) ((double) (timestampMs - firstMaxMs) * pagesPerMs);
    return Math.max(0, Math.min(page, count - 1));
  }

  /** Runs an exponential search from an interpolated page, which touches little memory. */
  private int countLessThan(long[] sorted, long timestampMs) {
    int low = 0;
    int high = sorted.length;
    if (high > MAX_SCANNED_PAGES) {
      int start = interpolate(timestampMs, high);
      int step = 1;
      if (sorted[start] < timestampMs) {
        for (low = start + 1;
            low + step <= high && sorted[low + step - 1] < timestampMs;
            step *= 2) {
          low += step;
        }
        high = Math.min(high, low + step - 1);
      } else {
        for (high = start; high - step >= 0 && sorted[high - step] >= timestampMs; step *= 2) {
          high -= step;
        }
        low = Math.max(0, high - step + 1);
      }
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] < timestampMs) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  @SuppressWarnings("ReferenceEquality")
  long sizeInBytes() {
    int longColumns = 2 + (minMsFrom == minMs ? 0 : 1) + (maxMsUpTo == maxMs ? 0 : 1);
    return minMs.length == 0
        ? 0
        : OVERHEAD_BYTES + (long) minMs.length * (longColumns * Long.BYTES + Integer.BYTES);
  }

  int writtenBytes() {
    return ArrayBytes.of(minMs) + ArrayBytes.of(maxMs) + ArrayBytes.of(countsBefore);
  }

  void writeTo(ByteBuffer out) {
    ArrayBytes.put(out, minMs);
    ArrayBytes.put(out, maxMs);
    ArrayBytes.put(out, countsBefore);
  }

  static TimeRanges readFrom(ByteBuffer in, int count) {
    long[] minMs = ArrayBytes.getLongs(in, count);
    long[] maxMs = ArrayBytes.getLongs(in, count);
    int[] countsBefore = ArrayBytes.getInts(in, count + 1);
    return count == 0 ? EMPTY : new TimeRanges(minMs, maxMs, countsBefore);
  }
}
