package io.whence.log.archive;

import io.whence.log.file.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Uses a broker's index files to detect records that are missing from a .log file. A file that was
 * emptied, or truncated at a batch boundary, otherwise looks compacted. Whence does not use the
 * broker's indexes for any other purpose. Read-only and stateless.
 */
final class BrokerIndexCheck {
  private static final int OFFSET_ENTRY_BYTES = 8;
  private static final int OFFSET_IN_OFFSET_ENTRY = 0;
  private static final int TIME_ENTRY_BYTES = 12;
  private static final int OFFSET_IN_TIME_ENTRY = 8;

  private BrokerIndexCheck() {}

  /**
   * Returns the highest offset within a gap that one of the segment's indexes refers to.
   *
   * @param gap the offsets that may be missing from the .log file
   */
  static OptionalLong lastOffsetIn(OffsetGap gap, Path log) {
    long inIndex =
        highestIndexedOffset(
            gap, log, SegmentNames.OFFSET_INDEX, OFFSET_ENTRY_BYTES, OFFSET_IN_OFFSET_ENTRY);
    long inTimeIndex =
        highestIndexedOffset(
            gap, log, SegmentNames.TIME_INDEX, TIME_ENTRY_BYTES, OFFSET_IN_TIME_ENTRY);
    long last = Math.max(inIndex, inTimeIndex);
    return last < 0 ? OptionalLong.empty() : OptionalLong.of(last);
  }

  /** The missing offsets {@code [startOffset, endOffset)} of the segment at {@code baseOffset}. */
  record OffsetGap(long baseOffset, long startOffset, long endOffset) {}

  private static long highestIndexedOffset(
      OffsetGap gap, Path log, String suffix, int entryBytes, int offsetFieldPosition) {
    String name = String.valueOf(log.getFileName());
    Path file =
        log.resolveSibling(name.substring(0, name.length() - SegmentNames.LOG.length()) + suffix);
    ByteBuffer entries;
    try {
      if (!Files.isRegularFile(file)) {
        return -1;
      }
      entries = ByteBuffer.wrap(Files.readAllBytes(file));
    } catch (IOException e) {
      return -1; // An unreadable index cannot show that records are missing.
    }
    long highest = -1;
    for (int position = 0; position + entryBytes <= entries.limit(); position += entryBytes) {
      int relative = entries.getInt(position + offsetFieldPosition);
      // After an unclean shutdown, preallocated index files end in zeros.
      boolean unused = entries.getLong(position) == 0;
      long offset = gap.baseOffset() + relative;
      if (!unused && offset >= gap.startOffset() && offset < gap.endOffset()) {
        highest = Math.max(highest, offset);
      }
    }
    return highest;
  }
}
