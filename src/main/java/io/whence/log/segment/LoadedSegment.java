package io.whence.log.segment;

import io.whence.log.file.CorruptFileException;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.SegmentScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A segment loaded from disk at startup. Only the batches that were written after the last
 * checkpoint of its index are scanned.
 *
 * @param segment the segment up to its last complete batch
 * @param damages the corrupt (unreadable) offset ranges between valid batches
 * @param tail the invalid bytes after the last complete batch, if any
 * @param warnings messages for the operator
 */
public record LoadedSegment(
    LogSegment segment, List<Damage> damages, Optional<Damage> tail, List<String> warnings) {

  /**
   * How to recover a log's segments.
   *
   * @param recoveryPoint data from this offset onward may be only partly written because of a crash
   * @param maxTimelineBytes a segment whose timeline would be larger is loaded without it
   */
  public record Recovery(long recoveryPoint, long maxTimelineBytes) {
    /** A replica's segments are small, and are fsynced before their indexes are written. */
    public static final Recovery OF_REPLICA = new Recovery(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /**
   * Reads a segment without modifying it.
   *
   * @param endOffset the next segment's base offset; {@link Long#MAX_VALUE} if there is none
   */
  public static LoadedSegment load(
      Path path, long baseOffset, long endOffset, Recovery recovery, LogContext context)
      throws IOException {
    SegmentFile file = context.writableFile(path);
    long size = Files.size(path);
    if (size > Integer.MAX_VALUE) {
      throw new CorruptFileException(
          path, "its end", "at most " + Integer.MAX_VALUE + " bytes", size + " bytes");
    }
    SegmentCheckpoint checkpoint =
        new SegmentCheckpoint(
            context.directory(),
            file,
            baseOffset,
            size,
            recovery.maxTimelineBytes(),
            context.config().getInt(LogSetting.INDEX_INTERVAL_BYTES));
    Optional<LogSegment> sealed =
        endOffset == Long.MAX_VALUE
            ? Optional.empty()
            : checkpoint.loadSealed(
                endOffset, endOffset > recovery.recoveryPoint(), context.environment().memory());
    LoadedSegment loaded =
        sealed
            .map(segment -> new LoadedSegment(segment, List.of(), Optional.empty(), List.of()))
            .orElseGet(() -> loadByScanning(file, endOffset, checkpoint, context));
    file.close();
    return loaded;
  }

  private static LoadedSegment loadByScanning(
      SegmentFile file, long endOffset, SegmentCheckpoint checkpoint, LogContext context) {
    List<String> warnings = new ArrayList<>();
    SegmentCheckpoint.ScanResumeState resumed = checkpoint.resume(warnings);
    SegmentScanner.Result result =
        scan(file, checkpoint, resumed.builder(), SegmentScanner.OnFault.SKIP, endOffset);
    if (resumed.builder().nextOffset() > endOffset) {
      // The scan skipped corrupt data and then found batches whose offsets overlap the next
      // segment. Such batches are not part of this log; they are bytes inside a record's payload
      // that look like batches. Scan again, this time stopping at the corruption.
      resumed = checkpoint.stateAtSegmentStart();
      result = scan(file, checkpoint, resumed.builder(), SegmentScanner.OnFault.STOP, endOffset);
    }
    resumed.builder().limitTimeline(Long.MAX_VALUE);
    LogSegment segment =
        new LogSegment(
            checkpoint.directory(), file, resumed.builder(), context.nowMs(), resumed.checkpoint());
    return new LoadedSegment(segment, result.damages(), result.tail(), warnings);
  }

  private static SegmentScanner.Result scan(
      SegmentFile file,
      SegmentCheckpoint checkpoint,
      SegmentIndexBuilder builder,
      SegmentScanner.OnFault onFault,
      long endOffset) {
    return new SegmentScanner(
            file, checkpoint.logBytes(), builder, onFault, nextBaseOffset(endOffset))
        .scan();
  }

  private static OptionalLong nextBaseOffset(long endOffset) {
    return endOffset == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(endOffset);
  }
}
