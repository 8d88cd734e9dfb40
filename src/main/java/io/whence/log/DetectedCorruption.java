package io.whence.log;

import io.whence.log.file.Damage;
import java.util.OptionalLong;

/** Reports the corruption found in a log during recovery or by later reads. Stateless. */
public final class DetectedCorruption {
  private DetectedCorruption() {}

  /** Returns the base offset of the first segment in which a read has found corruption. */
  public static OptionalLong firstOffset(LogSnapshot log) {
    for (SegmentView segment : log.views()) {
      if (segment.file().isCorruptionReported()) {
        return OptionalLong.of(segment.index().baseOffset());
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Returns the number of corrupt ranges found during log recovery, plus the number of segments in
   * which a later read has found corruption. Offsets below the log start are ignored.
   */
  public static int count(LogSnapshot log) {
    long start = log.logStartOffset();
    int count = 0;
    for (Damage corruptRange : log.damages()) {
      count += corruptRange.range().intersects(start, Long.MAX_VALUE) ? 1 : 0;
    }
    for (SegmentView segment : log.views()) {
      boolean visible = segment.index().nextOffset() > start;
      count += visible && segment.file().isCorruptionReported() ? 1 : 0;
    }
    return count;
  }
}
