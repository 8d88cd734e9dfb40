package io.whence.log.index;

import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.model.OffsetRange;
import io.whence.record.BatchFault;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.timeline.SegmentTimeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Scans a .log file and indexes every readable batch. Not thread-safe. */
public final class SegmentScanner {
  /** How to handle bytes that are not a valid batch. */
  public enum OnFault {
    /** Stop, as Kafka's recovery does. */
    STOP,
    /** Continue at the next valid batch. */
    SKIP
  }

  /**
   * The result of a scan.
   *
   * @param timeline the segment's exact timestamp-to-offset index; empty if the scan resumed
   *     partway through the segment without the timeline of the earlier records
   * @param damages the corrupt ranges between readable batches
   * @param tail describes the unreadable bytes after the last readable batch, if there are any. Its
   *     offset range is empty and starts at {@code index.nextOffset()}.
   */
  public record Result(
      SegmentIndex index,
      Optional<SegmentTimeline> timeline,
      List<Damage> damages,
      Optional<Damage> tail) {}

  private final SegmentFile file;
  private final SegmentIndexBuilder builder;
  private final BatchWindow window;
  private final OnFault onFault;
  private final OptionalLong nextSegmentBaseOffset;
  private final List<Damage> damages = new ArrayList<>();
  private final BatchInspector inspector = new BatchInspector();

  /**
   * Prepares a scan that starts after the bytes that {@code builder} has already indexed.
   *
   * @param size the byte position at which to stop
   * @param nextSegmentBaseOffset the base offset of the next segment, if any
   */
  public SegmentScanner(
      SegmentFile file,
      long size,
      SegmentIndexBuilder builder,
      OnFault onFault,
      OptionalLong nextSegmentBaseOffset) {
    this.file = file;
    this.nextSegmentBaseOffset = nextSegmentBaseOffset;
    this.builder = builder;
    this.onFault = onFault;
    this.window = new BatchWindow(file, size, builder.baseOffset());
  }

  /** Scans a segment that must be entirely in message format v2. */
  public Result scan() {
    return scan(false);
  }

  /**
   * Scans a segment.
   *
   * @param skipOlderFormats whether to report v0 and v1 messages as unreadable offsets and
   *     continue. A log that ends with such messages still fails with {@code UNSUPPORTED_FORMAT}.
   */
  public Result scan(boolean skipOlderFormats) {
    while (builder.sizeBytes() < window.size()) {
      Optional<BatchFault> fault = moveToNextBatch();
      if (fault.isEmpty()) {
        addBatch(window.batch());
        continue;
      }
      OptionalInt magic = window.legacyMagic(builder.sizeBytes());
      if (magic.isPresent()) {
        if (!skipOlderFormats) {
          throw legacyFormatError(magic.getAsInt(), builder.nextOffset()).toException();
        }
        skipLegacyMessages(magic.getAsInt());
        continue;
      }
      if (onFault == OnFault.STOP || !skipTo(fault.get(), nextBatchPosition())) {
        return result(Optional.of(damage(fault.get(), builder.nextOffset())));
      }
    }
    return result(Optional.empty());
  }

  private Optional<BatchFault> moveToNextBatch() {
    int position = builder.sizeBytes();
    long previousLastOffset = builder.nextOffset() - 1;
    Optional<BatchFault> fault = window.moveTo(position, previousLastOffset);
    RecordBatch batch = window.batch();
    if (fault.isPresent()
        || onFault == OnFault.STOP
        || batch.baseOffset() == builder.nextOffset()) {
      return fault;
    }
    // The batch CRC does not cover the base offset. A corrupt base offset that is too high looks
    // like a compaction gap, but can be detected because the batch then overlaps the next one.
    long baseOffset = batch.baseOffset();
    long lastOffset = batch.lastOffset();
    long end = position + batch.sizeInBytes();
    OptionalLong nextBaseOffset =
        end < window.size()
            ? window.peekBaseOffset(end, previousLastOffset)
            : nextSegmentBaseOffset;
    if (nextBaseOffset.isPresent() && nextBaseOffset.getAsLong() <= lastOffset) {
      return Optional.of(
          new BatchFault(
              "offsets below the next base offset " + nextBaseOffset.getAsLong(),
              "offsets from " + baseOffset + " to " + lastOffset));
    }
    return window.moveTo(position, previousLastOffset);
  }

  private void skipLegacyMessages(int magic) {
    long position = builder.sizeBytes();
    long nextOffset = builder.nextOffset();
    long limit =
        Math.min(
            nextSegmentBaseOffset.orElse(Long.MAX_VALUE), builder.baseOffset() + Integer.MAX_VALUE);
    while (window.legacyMagic(position).isPresent()) {
      BatchWindow.LegacyMessage message = window.legacyMessage(position);
      boolean endsLog = message.endPosition() == window.size() && nextSegmentBaseOffset.isEmpty();
      if (endsLog || message.lastOffset() < nextOffset || message.lastOffset() >= limit) {
        throw legacyFormatError(magic, nextOffset).toException();
      }
      nextOffset = message.lastOffset() + 1;
      position = message.endPosition();
    }
    damages.add(legacyFormatError(magic, nextOffset));
    builder.skip((int) (position - builder.sizeBytes()), nextOffset);
  }

  private Damage legacyFormatError(int magic, long endOffset) {
    return new Damage(
        new OffsetRange(builder.nextOffset(), endOffset),
        file.path().toString(),
        builder.sizeBytes(),
        "magic 2",
        "magic " + magic,
        true);
  }

  private Result result(Optional<Damage> tail) {
    return new Result(builder.build(), builder.timeline(), List.copyOf(damages), tail);
  }

  private void addBatch(RecordBatch batch) {
    try {
      builder.add(inspector.statsOf(batch));
    } catch (InvalidBatchException e) {
      // The checksum is valid, so the batch was written this way. Kafka keeps such a batch too.
      BatchFault fault =
          new BatchFault("records matching the header", String.valueOf(e.getMessage()));
      damages.add(damage(fault, batch.nextOffset()));
      builder.skip((int) batch.sizeInBytes(), batch.nextOffset());
    }
  }

  private long nextBatchPosition() {
    return window.findBatchAfter(builder.sizeBytes(), builder.nextOffset() - 1);
  }

  /**
   * Records the bytes before the next valid batch, at {@code position}, as corrupt and skips them.
   * Returns false if {@code position} is negative, which means that there is no such batch.
   */
  private boolean skipTo(BatchFault fault, long position) {
    if (position < 0) {
      return false;
    }
    long nextOffset = window.batch().baseOffset();
    damages.add(damage(fault, nextOffset));
    builder.skip((int) (position - builder.sizeBytes()), nextOffset);
    return true;
  }

  private Damage damage(BatchFault fault, long endOffset) {
    return new Damage(
        new OffsetRange(builder.nextOffset(), endOffset),
        file.path().toString(),
        builder.sizeBytes(),
        fault.expected(),
        fault.found());
  }
}
