package io.whence.timeline;

/**
 * Searches a {@link Page} of {@link Outliers}, whose rows are in time order. A search replaces a
 * hit only with a better one. Time ranges are inclusive and must not be negative. Stateless.
 */
final class OutlierPage {
  private OutlierPage() {}

  /** Finds the lowest offset from {@code startOffset} on whose timestamp is in a time range. */
  static void firstIn(long[] page, long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    for (int number = 0; number < Page.frameCount(page); number++) {
      int frame = Page.frame(page, number);
      int end = FrameSearch.rowsUpTo(page, frame, lastMs);
      for (int row = FrameSearch.rowsBefore(page, frame, fromMs); row < end; row++) {
        long offset = Math.max(startOffset, Frame.firstOffset(page, frame, row));
        if ((!hit.isFound() || offset < hit.offset())
            && offset <= Frame.lastOffset(page, frame, row)) {
          hit.set(offset, Frame.columnMs(page, frame, row));
        }
      }
    }
  }

  /** Finds the highest offset whose timestamp is in a time range. */
  static void lastIn(long[] page, long fromMs, long lastMs, TimelineHit hit) {
    for (int number = 0; number < Page.frameCount(page); number++) {
      int frame = Page.frame(page, number);
      int end = FrameSearch.rowsUpTo(page, frame, lastMs);
      for (int row = FrameSearch.rowsBefore(page, frame, fromMs); row < end; row++) {
        long offset = Frame.lastOffset(page, frame, row);
        if (!hit.isFound() || offset > hit.offset()) {
          hit.set(offset, Frame.columnMs(page, frame, row));
        }
      }
    }
  }
}
