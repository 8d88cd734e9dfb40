package io.whence.timeline;

/**
 * Searches a <em>page</em>: up to 4 KiB of {@linkplain Frame frames} with a summary of each. A page
 * has the same words in memory and in a file. Time ranges are inclusive and must not be negative.
 * Searches set only the offset and timestamp of a hit. Stateless.
 *
 * <pre>
 * int16 frame count, then each frame's int16 index in the page, padded to whole words
 * each frame's largest timestamp
 * each frame's smallest timestamp
 * each frame's int32 record count (high half) and count of records with a timestamp
 * the frames
 * </pre>
 */
final class Page {
  static final int BYTES = 4096;
  static final int WORDS = BYTES / Long.BYTES;

  private static final int FIELDS_PER_WORD = Long.SIZE / Short.SIZE;
  private static final int CACHE_LINE_WORDS = 8;

  private Page() {}

  /** Returns the index of the first summary word. */
  static int summariesStart(int frameCount) {
    return frameCount / FIELDS_PER_WORD + 1;
  }

  static int frameCount(long[] page) {
    return (char) page[0];
  }

  /** Returns the index of the header of the frame with a number. */
  static int frame(long[] page, int number) {
    int field = number + 1;
    return (char) (page[field / FIELDS_PER_WORD] >>> (field % FIELDS_PER_WORD * Short.SIZE));
  }

  static void setField(long[] page, int field, int value) {
    page[field / FIELDS_PER_WORD] |= (long) value << (field % FIELDS_PER_WORD * Short.SIZE);
  }

  static long maxMs(long[] page, int number) {
    return page[summariesStart(frameCount(page)) + number];
  }

  static long minMs(long[] page, int number) {
    return page[summariesStart(frameCount(page)) + frameCount(page) + number];
  }

  private static long counts(long[] page, int number) {
    return page[summariesStart(frameCount(page)) + 2 * frameCount(page) + number];
  }

  private static int recordCount(long[] page, int number) {
    return (int) (counts(page, number) >>> Integer.SIZE);
  }

  static int timestampedCount(long[] page, int number) {
    return (int) counts(page, number);
  }

  private static boolean overlaps(long[] page, int number, long fromMs, long lastMs) {
    return maxMs(page, number) >= fromMs && minMs(page, number) <= lastMs;
  }

  /**
   * Loads the summaries that a search for the first or last record needs. The return value only
   * keeps the JIT compiler from removing the reads.
   */
  static long prefetch(long[] page, boolean forFirst) {
    int start = forFirst ? CACHE_LINE_WORDS : 2 * CACHE_LINE_WORDS;
    int last = page.length - 1;
    return page[0]
        + page[Math.min(start, last)]
        + page[Math.min(start + CACHE_LINE_WORDS, last)]
        + (forFirst ? 0 : page[Math.min(start + 2 * CACHE_LINE_WORDS, last)]);
  }

  /** Returns the first frame with a record at or after a time. Such a frame must exist. */
  static int frameAtOrAfter(long[] page, long timestampMs) {
    int summaries = summariesStart(frameCount(page));
    int number = 0;
    while (page[summaries + number] < timestampMs) {
      number++;
    }
    return frame(page, number);
  }

  /** Returns the last frame with a record at or before a time. Such a frame must exist. */
  static int frameAtOrBefore(long[] page, long timestampMs) {
    int number = frameCount(page) - 1;
    while (minMs(page, number) > timestampMs
        || (timestampMs == Long.MAX_VALUE && maxMs(page, number) < 0)) {
      number--;
    }
    return frame(page, number);
  }

  static void readFirstAtOrAfter(long[] page, int frame, long timestampMs, TimelineHit hit) {
    int row = FrameSearch.firstAtOrAfter(page, frame, timestampMs);
    hit.set(Frame.firstOffset(page, frame, row), Frame.timestampMs(page, frame, row));
  }

  static void readLastAtOrBefore(long[] page, int frame, long timestampMs, TimelineHit hit) {
    readLast(page, frame, FrameSearch.lastAtOrBefore(page, frame, timestampMs), hit);
  }

  private static void readFrom(long[] page, int frame, int row, long offset, TimelineHit hit) {
    hit.set(
        Math.max(offset, Frame.firstOffset(page, frame, row)), Frame.timestampMs(page, frame, row));
  }

  private static void readLast(long[] page, int frame, int row, TimelineHit hit) {
    hit.set(Frame.lastOffset(page, frame, row), Frame.timestampMs(page, frame, row));
  }

  /** Adds to a tally's buckets the records at or above an offset that are in a time range. */
  static void countByTime(
      long[] page, long startOffset, long fromMs, long lastMs, RecordTally tally) {
    for (int number = 0; number < frameCount(page); number++) {
      if (!overlaps(page, number, fromMs, lastMs)) {
        continue;
      }
      int frame = frame(page, number);
      boolean isWhole =
          startOffset <= Frame.offsetBound(page, frame)
              && minMs(page, number) >= fromMs
              && maxMs(page, number) <= lastMs;
      if (!isWhole || !addSummary(page, number, tally)) {
        FrameCounts.countByTime(page, frame, startOffset, fromMs, lastMs, tally);
      }
    }
  }

  private static boolean addSummary(long[] page, int number, RecordTally tally) {
    return tally.addSummary(
        recordCount(page, number),
        timestampedCount(page, number),
        minMs(page, number),
        maxMs(page, number));
  }

  // The remaining methods need a page in offset order.

  /** Returns the number of the last frame that starts at or below an offset, or else 0. */
  private static int frameOf(long[] page, long offset) {
    int low = 0;
    int high = offset <= Frame.offsetBound(page, frame(page, 0)) ? 0 : frameCount(page) - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (Frame.firstOffset(page, frame(page, middle), 0) <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Finds the first record at or above an offset. */
  static boolean firstFrom(long[] page, long offset, TimelineHit hit) {
    for (int number = frameOf(page, offset); number < frameCount(page); number++) {
      int frame = frame(page, number);
      int row = Frame.rowFrom(page, frame, offset);
      if (row < Frame.rows(page, frame)) {
        readFrom(page, frame, row, offset, hit);
        return true;
      }
    }
    return false;
  }

  /** Finds the first record at or above an offset that is in a time range. */
  static boolean firstIn(long[] page, long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    for (int number = frameOf(page, startOffset); number < frameCount(page); number++) {
      if (overlaps(page, number, fromMs, lastMs)) {
        int frame = frame(page, number);
        int row =
            FrameSearch.firstIn(
                page, frame, Frame.rowFrom(page, frame, startOffset), fromMs, lastMs);
        if (row >= 0) {
          readFrom(page, frame, row, startOffset, hit);
          return true;
        }
      }
    }
    return false;
  }

  static boolean lastIn(long[] page, long fromMs, long lastMs, TimelineHit hit) {
    for (int number = frameCount(page) - 1; number >= 0; number--) {
      int frame = frame(page, number);
      int row =
          overlaps(page, number, fromMs, lastMs)
              ? FrameSearch.lastIn(page, frame, fromMs, lastMs)
              : -1;
      if (row >= 0) {
        readLast(page, frame, row, hit);
        return true;
      }
    }
    return false;
  }

  /** Returns the largest timestamp at or above an offset, or a negative value if there is none. */
  static long maxMsFrom(long[] page, long offset) {
    int first = frameOf(page, offset);
    int frame = frame(page, first);
    long maxMs = -1;
    for (int row = Frame.rowFrom(page, frame, offset); row < Frame.rows(page, frame); row++) {
      maxMs = Math.max(maxMs, Frame.timestampMs(page, frame, row));
    }
    for (int number = first + 1; number < frameCount(page); number++) {
      maxMs = Math.max(maxMs, maxMs(page, number));
    }
    return maxMs;
  }

  static long countBelow(long[] page, long offset) {
    int last = frameOf(page, offset);
    long count = FrameCounts.countBelow(page, frame(page, last), offset);
    for (int number = 0; number < last; number++) {
      count += recordCount(page, number);
    }
    return count;
  }

  /** Adds the records of an offset range to a tally without buckets. */
  static void tally(long[] page, long startOffset, long endOffset, RecordTally tally) {
    int last = frameOf(page, endOffset - 1);
    for (int number = frameOf(page, startOffset); number <= last; number++) {
      int frame = frame(page, number);
      if (Frame.firstOffset(page, frame, 0) >= startOffset
          && Frame.lastOffset(page, frame, Frame.rows(page, frame) - 1) < endOffset) {
        addSummary(page, number, tally);
      } else {
        FrameCounts.tally(page, frame, startOffset, endOffset, tally);
      }
    }
  }
}
