package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.Damage;
import io.whence.log.index.BatchWindow;
import io.whence.log.index.SegmentIndex;
import io.whence.model.Cancellation;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import io.whence.record.BatchFault;
import io.whence.record.RecordBatch;
import java.util.Optional;

/**
 * Iterates over the batches of a sealed segment (a segment that has been rolled and no longer
 * accepts appends), and validates each batch. Not thread-safe.
 */
final class SealedBatches {
  private final SegmentView view;
  private final BatchWindow window;
  private final Cancellation cancellation;
  private long position;
  private long nextPosition;
  private long previousLastOffset;

  SealedBatches(SegmentView view, Cancellation cancellation) {
    SegmentIndex index = view.index();
    this.view = view;
    this.window = new BatchWindow(view.file(), index.sizeBytes(), index.baseOffset());
    this.cancellation = cancellation;
    this.previousLastOffset = index.baseOffset() - 1;
  }

  /**
   * Advances to the next batch.
   *
   * @return false at the end of the segment
   * @throws WhenceException {@code DAMAGED_LOG} if the batch is corrupt
   */
  boolean next() {
    if (nextPosition == window.size()) {
      return false;
    }
    cancellation.check();
    position = nextPosition;
    Optional<BatchFault> fault = window.moveTo(position, previousLastOffset);
    if (fault.isPresent()) {
      throw reportCorruption(fault.get().expected(), fault.get().found());
    }
    previousLastOffset = window.batch().lastOffset();
    nextPosition += window.batch().sizeInBytes();
    return true;
  }

  /** Returns a view of the current batch, valid until {@link #next}. */
  RecordBatch batch() {
    return window.batch();
  }

  boolean isLast() {
    return nextPosition == window.size();
  }

  WhenceException reportCorruption(String expected, String found) {
    view.file().reportCorruption(position, expected, found);
    OffsetRange range = new OffsetRange(view.index().baseOffset(), view.index().nextOffset());
    String path = view.file().path().toString();
    return new Damage(range, path, position, expected, found).toException();
  }
}
