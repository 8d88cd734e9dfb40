package io.whence.log.index;

import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.model.Cancellation;
import io.whence.model.WhenceException;
import io.whence.record.BatchFault;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import io.whence.timeline.TimelineWriter;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Scans a sealed segment's log and writes its timeline in parts of a bounded size. It fails with
 * {@code DAMAGED_LOG} if the log no longer matches the segment's summary. An instance serves one
 * scan.
 */
final class TimelineRebuild implements TimelineFile.Parts {
  private static final int PART_BYTES = 2 << 20;

  private final SegmentFile log;
  private final SegmentIndex summary;
  private final boolean isCommitted;
  private final long startOffset;
  private final AbortedSpans ownAborts;
  private final AbortedSpans crossingAborts;
  private final Cancellation cancellation;
  private final RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private final RecordTally written = new RecordTally();
  private SegmentTimelineBuilder part = new SegmentTimelineBuilder();
  private long position;

  /**
   * Prepares a scan.
   *
   * @param summary must have the segment's transaction events
   * @param scope null to include all data records
   */
  TimelineRebuild(
      SegmentFile log,
      SegmentIndex summary,
      @Nullable CommittedScope scope,
      Cancellation cancellation) {
    this.log = log;
    this.summary = summary;
    this.isCommitted = scope != null;
    this.startOffset = scope == null ? summary.baseOffset() : scope.startOffset();
    this.ownAborts = scope == null ? AbortedSpans.NONE : AbortedSpans.of(summary.transactions());
    this.crossingAborts = scope == null ? AbortedSpans.NONE : scope.crossingAborts();
    this.cancellation = cancellation;
  }

  @Override
  public void writeTo(TimelineWriter writer) throws IOException {
    BatchWindow batches = new BatchWindow(log, summary.sizeBytes(), summary.baseOffset());
    long nextOffset = summary.baseOffset();
    while (position < batches.size()) {
      cancellation.check();
      Optional<BatchFault> fault = batches.moveTo(position, nextOffset - 1);
      if (fault.isPresent()) {
        throw corruption(fault.get().expected(), fault.get().found());
      }
      RecordBatch batch = batches.batch();
      if (!batch.isControl() && !isAborted(batch)) {
        add(batch);
      }
      nextOffset = batch.nextOffset();
      position += batch.sizeInBytes();
      if (part.sizeInBytes() >= PART_BYTES) {
        writePart(writer);
      }
    }
    writePart(writer);
    if (nextOffset != summary.nextOffset() || !matchesStatistics()) {
      Damage damage = IndexFiles.logChanged(log, summary);
      // Committed records also depend on what was known about transactions without a marker.
      throw isCommitted ? damage.toException() : report(damage);
    }
    log.close(); // Most sealed segments are never read again.
  }

  private boolean isAborted(RecordBatch batch) {
    return batch.isTransactional()
        && (ownAborts.contains(batch.producerId(), batch.baseOffset())
            || crossingAborts.contains(batch.producerId(), batch.baseOffset()));
  }

  private void add(RecordBatch batch) {
    try {
      records.reset(batch);
      part.beginBatch(batch.baseOffset(), batch.timestampType(), batch.partitionLeaderEpoch());
      while (records.next()) {
        if (records.offset() >= startOffset) {
          part.addRecord(records.offset(), records.timestampMs());
        }
      }
    } catch (InvalidBatchException e) {
      throw corruption("records matching the header", String.valueOf(e.getMessage()));
    } finally {
      records.release();
    }
  }

  private void writePart(TimelineWriter writer) throws IOException {
    SegmentTimeline timeline = part.finish();
    timeline.tally(0, Long.MAX_VALUE, written);
    writer.add(timeline);
    part = new SegmentTimelineBuilder();
  }

  private boolean matchesStatistics() {
    TimestampHealth expected = summary.timestamps();
    return startOffset > summary.baseOffset()
        || (written.recordCount() == expected.recordCount()
            && written.minMs() == expected.minMs()
            && written.maxMs() == expected.maxTimestampMs().orElse(-1));
  }

  private WhenceException corruption(String expected, String found) {
    return report(new Damage(summary.offsets(), log.path().toString(), position, expected, found));
  }

  private WhenceException report(Damage damage) {
    log.reportCorruption(damage.position(), damage.expected(), damage.found());
    return damage.toException();
  }
}
