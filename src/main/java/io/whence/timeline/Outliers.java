package io.whence.timeline;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Copies the records that are far out of order to pages of their own, which are sorted by time. One
 * such <em>outlier</em> would otherwise widen its page's time range, and a window would have to
 * read every page that has one. Not thread-safe.
 *
 * <p>A record is an outlier if it is more than ten seconds older than most of the previous page, or
 * more than ten seconds newer than half of the next. If all records are shuffled, all are outliers.
 * The rule affects only the cost of a search, never its result.
 */
final class Outliers {
  private static final long MAX_JITTER_MS = 10_000;
  private static final int SAMPLES = 32;

  /** Outliers are sorted in groups of about this many rows, which limits the memory for it. */
  private static final int MAX_GROUP_ROWS = 100_000;

  /**
   * A group starts a new page at its largest gaps in time. A page that held both late records and
   * records from the far future would overlap every window in between.
   */
  private static final int MAX_GAPS = 4;

  private static final long MIN_GAP_MS = 3_600_000;

  private final PageList pages;
  private final PageList outlierPages;
  private Rows group = new Rows(0);

  /** The median of a page's timestamps and the one that exceeds seven eighths; -1 if none. */
  private record Quantiles(long medianMs, long upperMs) {
    static final Quantiles NONE = new Quantiles(-1, -1);

    boolean exist() {
      return medianMs >= 0;
    }
  }

  private Outliers(PageList pages, PageList outlierPages) {
    this.pages = pages;
    this.outlierPages = outlierPages;
  }

  /**
   * Sets the cores of the closed pages {@code [from, to)}, and replaces the outlier pages from that
   * offset on. No group of outliers may span the start of page {@code from}.
   */
  static void setAside(PageList pages, int from, int to, PageList outlierPages) {
    if (from < to) {
      long firstOffset = pages.entry(from).firstOffset();
      int kept = outlierPages.closedCount();
      while (kept > 0 && outlierPages.entry(kept - 1).firstOffset() >= firstOffset) {
        kept--;
      }
      outlierPages.truncate(kept);
      new Outliers(pages, outlierPages).setAside(from, to);
    }
  }

  private void setAside(int from, int to) {
    Quantiles previous = quantiles(from - 1);
    Quantiles own = quantiles(from);
    for (int index = from; index < to; index++) {
      Quantiles next = quantiles(index + 1);
      split(index, earliestMs(previous, own, next), latestMs(previous, own, next));
      if (group.count() >= MAX_GROUP_ROWS || index + 1 == to) {
        writeGroup();
      }
      previous = own;
      own = next;
    }
  }

  /** Without a previous page, extrapolates from the next one. */
  private static long earliestMs(Quantiles previous, Quantiles own, Quantiles next) {
    double referenceMs = 0;
    if (previous.exist()) {
      referenceMs = (double) previous.upperMs;
    } else if (own.exist() && next.exist()) {
      referenceMs = (double) own.upperMs - 2.0 * (double) Math.max(0, next.upperMs - own.upperMs);
    }
    return (long) Math.max(0, referenceMs - MAX_JITTER_MS);
  }

  private static long latestMs(Quantiles previous, Quantiles own, Quantiles next) {
    double referenceMs = Double.POSITIVE_INFINITY;
    if (next.exist()) {
      referenceMs = (double) next.medianMs;
    } else if (own.exist() && previous.exist()) {
      long stepMs = Math.max(0, own.medianMs - previous.medianMs);
      referenceMs = (double) own.medianMs + 2.0 * (double) stepMs;
    }
    return (long) (referenceMs + MAX_JITTER_MS); // The conversion saturates.
  }

  private Quantiles quantiles(int index) {
    if (index < 0 || index >= pages.closedCount()) {
      return Quantiles.NONE;
    }
    long[] page = pages.page(index);
    long[] sample = new long[SAMPLES];
    int count = 0;
    for (int i = 0; i < SAMPLES; i++) {
      int position = (2 * i + 1) * Page.frameCount(page);
      int frame = Page.frame(page, position / (2 * SAMPLES));
      int rows = Frame.rows(page, frame);
      // The shift keeps a periodic pattern, such as alternating producers, from hiding.
      int row = Math.min(rows - 1, position % (2 * SAMPLES) * rows / (2 * SAMPLES) + i % 7);
      sample[count] = Frame.timestampMs(page, frame, row);
      count += sample[count] >= 0 ? 1 : 0;
    }
    Arrays.sort(sample, 0, count);
    return count == 0 ? Quantiles.NONE : new Quantiles(sample[count / 2], sample[count * 7 / 8]);
  }

  /** Makes the records of {@code [fromMs, lastMs]} the page's core, and collects the others. */
  private void split(int index, long fromMs, long lastMs) {
    TimeRange times = pages.entry(index).times();
    if (times.minMs() >= fromMs && times.maxMs() <= lastMs) {
      pages.setCore(index, times);
      return;
    }
    long[] page = pages.page(index);
    TimeRange core = TimeRange.EMPTY;
    for (int number = 0; number < Page.frameCount(page); number++) {
      long minMs = Page.minMs(page, number);
      long maxMs = Page.maxMs(page, number);
      core =
          core.plus(
              minMs >= fromMs && maxMs <= lastMs
                  ? new TimeRange(minMs, maxMs, Page.timestampedCount(page, number))
                  : split(page, Page.frame(page, number), fromMs, lastMs));
    }
    pages.setCore(index, core);
  }

  private TimeRange split(long[] page, int frame, long fromMs, long lastMs) {
    long minMs = Long.MAX_VALUE;
    long maxMs = Long.MIN_VALUE;
    long count = 0;
    int exceptions = FrameExceptions.count(page, frame);
    int exception = 0;
    int exceptionRow = exceptions == 0 ? -1 : FrameExceptions.row(page, frame, 0);
    for (int row = 0; row < Frame.rows(page, frame); row++) {
      long ms;
      if (row == exceptionRow) {
        ms = FrameExceptions.timestampMs(page, frame, exception++);
        exceptionRow = exception == exceptions ? -1 : FrameExceptions.row(page, frame, exception);
      } else {
        ms = Frame.columnMs(page, frame, row);
      }
      if (ms >= fromMs && ms <= lastMs) {
        minMs = Math.min(minMs, ms);
        maxMs = Math.max(maxMs, ms);
        count += Frame.length(page, frame, row);
      } else if (ms >= 0) {
        group.add(ms, Frame.firstOffset(page, frame, row), Frame.length(page, frame, row));
      }
    }
    return new TimeRange(minMs, maxMs, (int) count);
  }

  private void writeGroup() {
    if (group.count() == 0) {
      return;
    }
    group.sortByTime();
    IntStream rowsAfterGaps =
        IntStream.range(1, group.count())
            .filter(row -> gapBefore(row) > MIN_GAP_MS)
            .boxed()
            .sorted(Comparator.comparingLong(this::gapBefore).reversed())
            .limit(MAX_GAPS)
            .mapToInt(row -> row);
    int from = 0;
    for (int to : IntStream.concat(rowsAfterGaps, IntStream.of(group.count())).sorted().toArray()) {
      outlierPages.add(group, from, to);
      outlierPages.closePage();
      from = to;
    }
    group = new Rows(0);
  }

  private long gapBefore(int row) {
    return group.timestampMs(row) - group.timestampMs(row - 1);
  }
}
