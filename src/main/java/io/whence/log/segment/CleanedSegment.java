package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BatchInspector;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.model.Cancellation;
import io.whence.record.BatchFilter;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The output of compaction: one segment that replaces a group of consecutive segments. Until {@link
 * #commit} is called, the file name ends in {@code .cleaned}, and recovery after a crash discards
 * the file. After the commit, the new segment replaces the group even if the server crashes. Not
 * thread-safe.
 */
public final class CleanedSegment {
  private static final int WRITE_BUFFER_BYTES = 1 << 20;

  private final Path directory;
  private final SegmentFile file;
  private final SegmentIndexBuilder builder;
  private final BatchInspector inspector = new BatchInspector();
  private final BatchFilter filter = new BatchFilter(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private final RecordBatch batchView = new RecordBatch();
  private final ByteBuffer pending = ByteBuffer.allocate(WRITE_BUFFER_BYTES);
  private long writtenBytes;

  private CleanedSegment(Path directory, SegmentFile file, SegmentIndexBuilder builder) {
    this.directory = directory;
    this.file = file;
    this.builder = builder;
  }

  /** Creates an empty segment, replacing any file left by an earlier attempt. */
  static CleanedSegment create(LogContext context, long baseOffset) throws IOException {
    Path directory = context.directory();
    Path path = SegmentNames.path(directory, baseOffset, SegmentNames.LOG + SegmentNames.CLEANED);
    Files.deleteIfExists(path);
    Files.createFile(path);
    return new CleanedSegment(
        directory,
        context.writableFile(path),
        new SegmentIndexBuilder(
            baseOffset, context.config().getInt(LogSetting.INDEX_INTERVAL_BYTES)));
  }

  /**
   * Copies a rolled segment from the batch at {@code baseOffset} on. The copy has a name of its
   * own, so {@link #finishSwap} needs no {@link #commit}.
   */
  public static CleanedSegment copyFrom(LogContext context, SegmentView segment, long baseOffset)
      throws IOException {
    CleanedSegment copy = create(context, baseOffset);
    try {
      SealedBatches batches = new SealedBatches(segment, Cancellation.NONE);
      while (batches.next()) {
        if (batches.batch().baseOffset() >= baseOffset) {
          copy.add(batches.batch().bytes());
        }
      }
      copy.finish();
      // Retention uses the modification time if a timestamp is in the future.
      Files.setLastModifiedTime(copy.file.path(), Files.getLastModifiedTime(segment.file().path()));
    } catch (IOException | RuntimeException e) {
      copy.discard(e);
      throw e;
    }
    return copy;
  }

  /**
   * Appends the retained records of a segment.
   *
   * @param plan the source segment and the records that compaction removes from it
   * @param isLast whether the segment is the last of its group. If so, its last batch is kept even
   *     if all of its records are removed, so that recovery sees no offset gap before the next
   *     segment.
   */
  void appendRetainedRecords(SegmentCleaningPlan plan, boolean isLast, Cancellation cancellation)
      throws IOException {
    SealedBatches batches = new SealedBatches(plan.segment().view(), cancellation);
    int firstRecordIndex = 0;
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      boolean copyUnchanged = SegmentCleaningPlan.isTransactionMetadata(batch);
      int count = copyUnchanged ? 0 : batch.recordCount();
      if (copyUnchanged || (count > 0 && plan.retainsAll(firstRecordIndex, count))) {
        add(batch.bytes());
      } else if (!plan.retainsNone(firstRecordIndex, count)) {
        int batchStartIndex = firstRecordIndex;
        add(filter.filter(batch, i -> !plan.removedRecords().get(batchStartIndex + i)));
      } else if (isLast && batches.isLast()) {
        add(BatchFilter.emptyCopy(batch));
      }
      firstRecordIndex += count;
    }
  }

  private void add(ByteBuffer batch) throws IOException {
    if (batch.remaining() > Integer.MAX_VALUE - builder.sizeBytes()) {
      throw new IOException(file.path() + ": recompressed records exceed the segment size limit");
    }
    builder.add(inspector.statsOf(batchView.wrap(batch, 0)));
    if (batch.remaining() > pending.remaining()) {
      writePending();
    }
    if (batch.remaining() > pending.remaining()) {
      write(batch);
    } else {
      pending.put(batch);
    }
  }

  private void writePending() throws IOException {
    write(pending.flip());
    pending.clear();
  }

  private void write(ByteBuffer bytes) throws IOException {
    int count = bytes.remaining();
    file.write(bytes, writtenBytes);
    writtenBytes += count;
  }

  /** Writes the buffered bytes and fsyncs the file. */
  void finish() throws IOException {
    writePending();
    file.force();
  }

  /**
   * Commits the swap by renaming the file to {@code .swap}. If this fails, the caller must try to
   * discard the file. If the file still {@link #exists} after that, it is unknown whether the swap
   * was committed.
   */
  void commit() throws IOException {
    file.renameTo(path(SegmentNames.LOG + SegmentNames.SWAP));
    AtomicFile.forceDirectory(directory);
  }

  /**
   * Renames the file to {@code .log}. The replaced segments and their indexes must already have
   * been deleted.
   */
  public void finishSwap() throws IOException {
    // Make the deletions durable first, or a crash could leave an old index next to the new file.
    AtomicFile.forceDirectory(directory);
    file.renameTo(path(SegmentNames.LOG));
  }

  public LogSegment asSegment(long nowMs) {
    return new LogSegment(directory, file, builder, nowMs, IndexCheckpoint.NONE);
  }

  public void discard(Exception cause) {
    try {
      discard();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  public void discard() throws IOException {
    file.closePermanently();
    Files.deleteIfExists(file.path());
  }

  /** Returns whether the file exists under its current name. */
  boolean exists() {
    return Files.exists(file.path());
  }

  private Path path(String suffix) {
    return SegmentNames.path(directory, builder.baseOffset(), suffix);
  }
}
