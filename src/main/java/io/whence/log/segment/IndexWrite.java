package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Stores the indexes of a segment as they were when this object was created. It needs no lock, so
 * appends can continue meanwhile. Immutable.
 *
 * @param isFinal whether the segment is closed for appends
 */
public record IndexWrite(
    Path directory, int indexIntervalBytes, SegmentView view, boolean isFinal) {

  /** What {@link LogSegment#finishIndexWrite} applies. */
  public static final class Result {
    final IndexCheckpoint checkpoint;

    /** The view that was written, whose timeline is packed. */
    final SegmentView view;

    final boolean isFinal;

    private Result(IndexCheckpoint checkpoint, SegmentView view, boolean isFinal) {
      this.checkpoint = checkpoint;
      this.view = view;
      this.isFinal = isFinal;
    }
  }

  /**
   * Fsyncs the log, so that no index describes lost data, and writes the indexes. Those need no
   * fsync, because they are verified when they are read.
   */
  public Result run() throws IOException {
    view.file().forceWritten();
    if (isFinal) {
      KafkaIndexFiles.write(directory, view.index());
    }
    SegmentView packed =
        new SegmentView(view.file(), view.index(), view.timeline().map(SegmentTimeline::packed));
    IndexCheckpoint checkpoint =
        IndexCheckpoint.write(directory, indexIntervalBytes, packed, AtomicFile.Sync.NONE);
    if (isFinal) {
      AtomicFile.forceDirectory(directory);
      view.file().close(); // Most sealed segments are never read.
    }
    return new Result(checkpoint, packed, isFinal);
  }
}
