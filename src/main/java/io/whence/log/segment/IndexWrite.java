package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineFile;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores the indexes of a segment as they were when this object was created. It needs no lock, so
 * appends can continue meanwhile. Not thread-safe.
 */
public final class IndexWrite {
  private final Path directory;
  private final int indexIntervalBytes;
  private final SegmentView view;
  private final long timelineStart;
  private final boolean isFinal;
  private Optional<SegmentTimeline> timeline;
  private LogSegment.Checkpoint checkpoint = LogSegment.Checkpoint.NONE;

  /** {@code isFinal} is set if the segment is closed for appends. */
  IndexWrite(
      Path directory,
      int indexIntervalBytes,
      SegmentView view,
      long timelineStart,
      boolean isFinal) {
    this.directory = directory;
    this.indexIntervalBytes = indexIntervalBytes;
    this.view = view;
    this.timelineStart = timelineStart;
    this.isFinal = isFinal;
    this.timeline = view.timeline();
  }

  /**
   * Fsyncs the log, so that no index describes lost data, and writes the indexes. Those need no
   * fsync, because recovery verifies and rebuilds them.
   */
  public void run() throws IOException {
    view.file().forceWritten();
    if (isFinal) {
      KafkaIndexFiles.write(directory, view.index());
      timeline = timeline.map(SegmentTimeline::packed);
    }
    writeFiles(AtomicFile.Sync.NONE);
    if (isFinal) {
      AtomicFile.forceDirectory(directory);
      view.file().close(); // Most sealed segments are never read.
    }
  }

  /** See {@link LogSegment#writeCheckpoint}. */
  void writeFiles(AtomicFile.Sync sync) throws IOException {
    SegmentIndex index = view.index();
    if (!index.isIntact()) {
      checkpoint =
          new LogSegment.Checkpoint(index.sizeBytes(), Optional.empty(), false, timelineStart);
      return;
    }
    int crc =
        BlockIndexFile.forLocalSegment(directory, index.baseOffset(), indexIntervalBytes)
            .write(index, sync);
    BlocksSummary blocks = BlocksSummary.of(index.blocks().load(), crc);
    // Write the timeline after the block index. If a crash leaves an outdated timeline file, the
    // next startup brings the timeline up to date by reading the .log file.
    if (timeline.isPresent()) {
      TimelineFile.forLocalSegment(directory, index.baseOffset(), indexIntervalBytes)
          .write(index, blocks, timeline.get(), timelineStart, sync);
    }
    checkpoint =
        new LogSegment.Checkpoint(
            index.sizeBytes(), Optional.of(blocks), timeline.isPresent(), timelineStart);
  }

  boolean isFinal() {
    return isFinal;
  }

  Optional<SegmentTimeline> timeline() {
    return timeline;
  }

  LogSegment.Checkpoint checkpoint() {
    return checkpoint;
  }
}
