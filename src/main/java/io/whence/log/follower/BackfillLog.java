package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.Damage;
import io.whence.log.file.LeaderEpochs;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.SegmentIndex;
import io.whence.log.segment.LoadedSegment;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.model.OffsetRange;
import io.whence.record.BatchFault;
import io.whence.record.BatchFormat;
import io.whence.record.BatchStripper;
import io.whence.record.BatchValidator;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.record.RecordSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A staging log for records that are older than a replica's first offset. They are written to a
 * subdirectory until {@link FollowedLog#prepend} adds them to the replica.
 *
 * <p>Invariant: a complete backfill ends exactly at the replica's first offset, because recovery
 * treats a gap between segments as a lost file. Only one thread may write at a time.
 *
 * <p>The replica's <i>state file</i> stores its {@link FollowedState}.
 */
public final class BackfillLog {
  private static final String DIRECTORY = "backfill";
  private static final List<String> SUFFIXES =
      Stream.concat(Stream.of(SegmentNames.LOG), LogSegment.INDEX_SUFFIXES.stream()).toList();

  private final FollowedLog stagingLog;
  private final long endOffset;

  private BackfillLog(FollowedLog stagingLog, long endOffset) {
    this.stagingLog = stagingLog;
    this.endOffset = endOffset;
    stagingLog.publishTo(BackfillLog::evictTimelines);
  }

  /**
   * Opens a staging log for the offsets from {@code fromOffset} up to the replica's first offset,
   * limited to the last {@code maxOffsets} of them. If an interrupted backfill has already fetched
   * part of this range, it is resumed with its original start offset.
   */
  public static BackfillLog open(FollowedLog replica, long fromOffset, long maxOffsets)
      throws IOException {
    long endOffset = replica.firstOffset();
    if (Files.exists(directory(replica))) {
      FollowedLog previous = openStaged(replica, 0);
      long position = previous.position().nextOffset();
      if (position > Math.max(fromOffset, previous.firstOffset()) && position <= endOffset) {
        return new BackfillLog(previous, endOffset);
      }
      previous.abandon();
      delete(replica);
    }
    return new BackfillLog(
        openStaged(replica, Math.max(fromOffset, endOffset - maxOffsets)), endOffset);
  }

  private static FollowedLog openStaged(FollowedLog replica, long fromOffset) throws IOException {
    LogContext context = replica.context();
    return FollowedLog.open(
        directory(replica),
        context.partition(),
        context.config(),
        context.environment(),
        DIRECTORY,
        fromOffset);
  }

  /**
   * Returns the staging directory. It has the same name as the partition directory, because that
   * name is part of every index file's fingerprint.
   */
  private static Path directory(FollowedLog replica) {
    return replica
        .directory()
        .resolve(DIRECTORY)
        .resolve(String.valueOf(replica.directory().getFileName()));
  }

  /** Deletes a replica's staged files, which must be closed. */
  public static void delete(FollowedLog replica) throws IOException {
    Path directory = directory(replica);
    if (!Files.exists(directory)) {
      return;
    }
    // Delete the state file first. Without it, recovery discards any files that a crash leaves
    // here.
    Files.deleteIfExists(directory.resolve(FollowedState.FILE_NAME));
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.deleteIfExists(file);
      }
    }
    Files.delete(directory);
    Files.delete(replica.directory().resolve(DIRECTORY));
  }

  public long startOffset() {
    return stagingLog.firstOffset();
  }

  public long endOffset() {
    return endOffset;
  }

  public FollowPosition position() {
    return stagingLog.position();
  }

  /** Returns the next offset to fetch, without blocking. */
  public long nextOffset() {
    return stagingLog.snapshot().highWatermark();
  }

  public boolean isComplete() {
    return nextOffset() >= endOffset;
  }

  /** Appends whole batches, dropping the records that the replica already has. */
  public void append(ByteBuffer batches, LeaderOffsets leaderOffsets) throws IOException {
    ByteBuffer in = batches.slice();
    RecordBatch batch = new RecordBatch();
    int bytesInRange = 0;
    while (bytesInRange < in.limit() && batch.wrap(in, bytesInRange).lastOffset() < endOffset) {
      bytesInRange += (int) batch.sizeInBytes();
    }
    stagingLog.append(in.slice(0, bytesInRange), leaderOffsets);
    if (bytesInRange < in.limit() && !isComplete()) {
      stagingLog.append(
          batch.baseOffset() < endOffset ? truncateToRange(batch) : emptyLastBatch(),
          leaderOffsets);
    }
  }

  /** Lookups never read a staging log, and the budget counts only its pinned indexes. */
  private static void evictTimelines(LogSnapshot log) {
    Stream.concat(
            log.views().stream().filter(SegmentView::isStored), log.storedCommittedViews().stream())
        .forEach(view -> view.slot().evict());
  }

  /**
   * Returns a copy of the batch without the records at or after {@code endOffset}. Throws a
   * corruption error if the batch is invalid.
   */
  private ByteBuffer truncateToRange(RecordBatch batch) {
    Optional<BatchFault> fault =
        BatchValidator.fault(batch, batch.sizeInBytes(), FollowPosition.NO_EPOCH);
    if (fault.isPresent()) {
      throw new Damage(
              new OffsetRange(batch.baseOffset(), endOffset),
              FollowedLoader.fetchedDataName(stagingLog.partition()),
              0,
              fault.get().expected(),
              fault.get().found())
          .toException();
    }
    BatchStripper stripper = new BatchStripper(RecordCursor.MAX_DECOMPRESSED_BYTES);
    stripper.strip(batch, batch.baseOffset(), endOffset - 1, RecordSink.NO_OP);
    return stripper.bytes();
  }

  /**
   * Returns an empty batch at the last offset of the range. It is appended if compaction has
   * removed that offset, so that the staging log still ends at the replica's first offset.
   */
  private ByteBuffer emptyLastBatch() {
    byte[] header = new byte[BatchFormat.RECORDS];
    Arrays.fill(header, (byte) -1); // No epoch, timestamps or producer.
    ByteBuffer batch =
        ByteBuffer.wrap(header)
            .putLong(BatchFormat.BASE_OFFSET, endOffset - 1)
            .putInt(BatchFormat.LENGTH, BatchFormat.MIN_LENGTH)
            .put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2)
            .putShort(BatchFormat.ATTRIBUTES, (short) 0)
            .putInt(BatchFormat.LAST_OFFSET_DELTA, 0)
            .putInt(BatchFormat.RECORD_COUNT, 0);
    CRC32C crc = new CRC32C();
    crc.update(header, BatchFormat.ATTRIBUTES, header.length - BatchFormat.ATTRIBUTES);
    return batch.putInt(BatchFormat.CRC, (int) crc.getValue());
  }

  /** Flushes and closes the staged files, so that a later backfill can resume. Idempotent. */
  public void close() throws IOException {
    stagingLog.close();
  }

  /** The sealed segments of a complete backfill, with their state and leader epochs. */
  record Prefix(List<LogSegment> segments, FollowedState state, LeaderEpochs epochs) {}

  /**
   * Moves the closed segments into the replica's directory. They are below the replica's stored log
   * start offset, so recovery deletes them unless the caller lowers that offset.
   */
  Prefix moveInto(LogContext replica) throws IOException {
    FollowedState state =
        FollowedState.read(
                stagingLog.directory(), FollowedLoader.fetchedDataName(stagingLog.partition()))
            .orElseThrow(
                () -> new IOException(stagingLog.directory() + ": the state file is missing"));
    deletePreviouslyMovedSegments(replica);
    LogSnapshot log = stagingLog.snapshot();
    List<LogSegment> segments = new ArrayList<>();
    long nextBase = endOffset;
    // Move the newest segment first, so that the segments left after a crash still form a valid
    // log.
    for (int i = log.segmentCount() - 1; i >= 0; i--) {
      SegmentIndex index = log.segment(i).index();
      if (index.baseOffset() < endOffset) {
        segments.add(0, move(index, nextBase, replica));
        nextBase = index.baseOffset();
      }
    }
    AtomicFile.forceDirectory(replica.directory());
    return new Prefix(segments, state, log.leaderEpochs());
  }

  /**
   * Deletes the segments that an earlier, failed attempt left in the replica's directory, below its
   * first offset.
   */
  private void deletePreviouslyMovedSegments(LogContext replica) throws IOException {
    try (Stream<Path> files = Files.list(replica.directory())) {
      for (Path file : files.toList()) {
        long base =
            SegmentNames.baseOffset(String.valueOf(file.getFileName()), SegmentNames.LOG)
                .orElse(endOffset);
        if (base < endOffset) {
          LogSegment.deleteIndexes(replica.directory(), base);
          Files.delete(file);
        }
      }
    }
  }

  private LogSegment move(SegmentIndex index, long nextBase, LogContext replica)
      throws IOException {
    long base = index.baseOffset();
    for (String suffix : SUFFIXES) {
      Path file = SegmentNames.path(stagingLog.directory(), base, suffix);
      if (Files.exists(file)) {
        Files.move(
            file,
            SegmentNames.path(replica.directory(), base, suffix),
            StandardCopyOption.ATOMIC_MOVE);
      }
    }
    Path path = SegmentNames.path(replica.directory(), base, SegmentNames.LOG);
    LoadedSegment loaded =
        LoadedSegment.load(path, base, nextBase, LoadedSegment.Recovery.OF_REPLICA, replica);
    LogSegment segment = loaded.segment();
    if (!loaded.damages().isEmpty() || segment.sizeBytes() != index.sizeBytes()) {
      throw new IOException(path + " changed after it was written");
    }
    segment.closeForAppends();
    if (segment.releaseBlockIndex(replica.environment().memory())) {
      segment.evictTimelineIfOverBudget(replica.environment().memory());
    }
    return segment;
  }
}
