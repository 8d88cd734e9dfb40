package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineFile;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes the index files that have been written for a segment.
 *
 * @param sizeBytes the number of bytes of the .log file that they cover
 * @param blocks empty if there is no block index file, as for a corrupt segment
 * @param timeline empty if there is no timeline file for the same bytes
 */
record IndexCheckpoint(
    int sizeBytes, Optional<BlocksSummary> blocks, Optional<TimelineFile.Summary> timeline) {
  static final IndexCheckpoint NONE = new IndexCheckpoint(0, Optional.empty(), Optional.empty());

  /**
   * Writes the index files of a segment whose .log file is fsynced. Nothing is written for a
   * corrupt segment, because the next startup must scan it to report the corruption again.
   */
  static IndexCheckpoint write(
      Path directory, int indexIntervalBytes, SegmentView segment, AtomicFile.Sync sync)
      throws IOException {
    SegmentIndex index = segment.index();
    if (!index.isIntact()) {
      return new IndexCheckpoint(index.sizeBytes(), Optional.empty(), Optional.empty());
    }
    long base = index.baseOffset();
    int crc =
        BlockIndexFile.forLocalSegment(directory, base, indexIntervalBytes).write(index, sync);
    BlocksSummary blocks = BlocksSummary.of(index.blocks().load(), crc);
    SegmentTimeline timeline = segment.slot().timeline();
    Optional<TimelineFile.Summary> written =
        timeline == null
            ? Optional.empty()
            : Optional.of(
                TimelineFile.forLocalSegment(directory, base, indexIntervalBytes)
                    .write(index, blocks, timeline, base, sync));
    return new IndexCheckpoint(index.sizeBytes(), Optional.of(blocks), written);
  }
}
