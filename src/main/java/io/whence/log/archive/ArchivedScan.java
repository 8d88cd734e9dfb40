package io.whence.log.archive;

import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.SegmentScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Scans entire segment files in a broker's log directory, and closes each file afterwards.
 * Stateless.
 */
final class ArchivedScan {
  /** Kafka's default index interval. It does not need to match the broker's setting. */
  static final int INDEX_INTERVAL_BYTES = 4096;

  private ArchivedScan() {}

  /**
   * Scans a segment from start to end.
   *
   * @param nextSegment the base offset of the next segment, if any
   * @param maxTimelineBytes the result has no timeline if that would be larger
   * @throws IOException if the file exceeds the maximum segment size
   */
  static SegmentScanner.Result of(
      SegmentFile file,
      long baseOffset,
      SegmentScanner.OnFault onFault,
      OptionalLong nextSegment,
      long maxTimelineBytes)
      throws IOException {
    try {
      long size = file.size();
      if (size > Integer.MAX_VALUE) {
        throw new IOException(file.path() + ": expected at most 2^31-1 bytes, found " + size);
      }
      SegmentIndexBuilder builder = new SegmentIndexBuilder(baseOffset, INDEX_INTERVAL_BYTES);
      builder.limitTimeline(maxTimelineBytes);
      return new SegmentScanner(file, size, builder, onFault, nextSegment)
          .scan(/* skipOlderFormats= */ true);
    } finally {
      // An archive can have more segments than the process has file descriptors.
      file.close();
    }
  }

  /** Returns the offset after the last whole batch of a {@code .log.swap} file. */
  static long nextOffset(Path swap) {
    long baseOffset =
        SegmentNames.baseOffset(
                String.valueOf(swap.getFileName()), SegmentNames.LOG + SegmentNames.SWAP)
            .orElseThrow();
    SegmentFile file = new SegmentFile(swap, false);
    try {
      return of(file, baseOffset, SegmentScanner.OnFault.STOP, OptionalLong.empty(), 0)
          .index()
          .nextOffset();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
