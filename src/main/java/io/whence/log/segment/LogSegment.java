package io.whence.log.segment;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BatchStats;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlockSource;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.index.LogMemory;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.TimelineFile;
import io.whence.log.index.TimelineSlot;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a writable log on this server's disk. Only the last segment of a log is appended to.
 * Only one thread may write at a time; readers use the immutable {@link #view}.
 *
 * <p>Each segment has two Whence indexes: the {@linkplain io.whence.log.index.BlockIndex block
 * index} and the {@linkplain SegmentTimeline timeline}. An <i>index checkpoint</i> writes both to
 * disk.
 */
public final class LogSegment {
  /** The suffixes of the index files that are derived from the .log file. */
  public static final List<String> INDEX_SUFFIXES =
      List.of(
          SegmentNames.OFFSET_INDEX,
          SegmentNames.TIME_INDEX,
          BlockIndexFile.SUFFIX,
          TimelineFile.SUFFIX,
          SegmentNames.COMMITTED);

  /** In a large segment, at most 1/8 of the bytes are appended between two index checkpoints. */
  private static final int CHECKPOINT_SIZE_DIVISOR = 8;

  private final Path directory;
  private final SegmentFile file;
  private final long baseOffset;
  private final int indexIntervalBytes;
  private final long createdMs;

  /**
   * Builds the indexes as batches are appended. {@link #releaseBlockIndex} sets this field to null,
   * after which {@link #view} is always non-null.
   */
  private @Nullable SegmentIndexBuilder builder;

  private @Nullable SegmentView view;
  private IndexCheckpoint checkpoint;

  /** Set if a write failed and may have left a partial batch after the last complete batch. */
  private boolean mayHavePartialBatch;

  private boolean closedForAppends;

  LogSegment(
      Path directory,
      SegmentFile file,
      SegmentIndexBuilder builder,
      long createdMs,
      IndexCheckpoint checkpoint) {
    this.directory = directory;
    this.file = file;
    this.baseOffset = builder.baseOffset();
    this.indexIntervalBytes = builder.indexIntervalBytes();
    this.builder = builder;
    this.createdMs = createdMs;
    this.checkpoint = checkpoint;
  }

  private LogSegment(Path directory, SegmentView sealed) {
    this.directory = directory;
    this.file = sealed.file();
    this.baseOffset = sealed.index().baseOffset();
    this.indexIntervalBytes = 0;
    this.createdMs = 0;
    this.view = sealed;
    this.checkpoint =
        new IndexCheckpoint(sealed.index().sizeBytes(), Optional.empty(), Optional.empty());
  }

  /** Creates a read-only segment whose index files cover the whole .log file. */
  static LogSegment sealed(
      Path directory, SegmentFile file, IndexFiles files, Optional<SegmentTimeline> timeline) {
    return new LogSegment(directory, new SegmentView(file, files, timeline));
  }

  /** Durably creates an empty segment. If this fails, the new file is deleted. */
  public static LogSegment create(LogContext context, long baseOffset) throws IOException {
    return create(context, baseOffset, AtomicFile.Sync.DURABLE);
  }

  public static LogSegment create(LogContext context, long baseOffset, AtomicFile.Sync sync)
      throws IOException {
    Path directory = context.directory();
    Path path = SegmentNames.path(directory, baseOffset, SegmentNames.LOG);
    deleteIndexes(directory, baseOffset);
    Files.deleteIfExists(path);
    SegmentFile file = context.writableFile(path);
    try {
      Files.createFile(path);
      if (sync == AtomicFile.Sync.DURABLE) {
        file.force();
        AtomicFile.forceDirectory(directory);
      }
    } catch (IOException e) {
      discard(file, e);
      throw e;
    }
    int interval = context.config().getInt(LogSetting.INDEX_INTERVAL_BYTES);
    SegmentIndexBuilder builder = new SegmentIndexBuilder(baseOffset, interval);
    return new LogSegment(directory, file, builder, context.nowMs(), IndexCheckpoint.NONE);
  }

  private static void discard(SegmentFile file, IOException cause) {
    try {
      file.closePermanently();
      Files.deleteIfExists(file.path());
    } catch (IOException e) {
      // If the empty file remains and overlaps the previous segment, the next startup deletes it.
      cause.addSuppressed(e);
    }
  }

  /** Deletes a segment's index files, but not its .log file. */
  public static void deleteIndexes(Path directory, long baseOffset) throws IOException {
    for (String suffix : INDEX_SUFFIXES) {
      Files.deleteIfExists(SegmentNames.path(directory, baseOffset, suffix));
    }
  }

  public long baseOffset() {
    return baseOffset;
  }

  public long nextOffset() {
    return builder == null ? view().index().nextOffset() : builder.nextOffset();
  }

  public int sizeBytes() {
    return builder == null ? view().index().sizeBytes() : builder.sizeBytes();
  }

  public boolean isEmpty() {
    return sizeBytes() == 0;
  }

  public SegmentFile file() {
    return file;
  }

  public SegmentView view() {
    SegmentView current = view;
    if (current == null) {
      current = new SegmentView(file, builder().build(), builder().timeline());
      view = current;
    }
    return current;
  }

  private SegmentIndexBuilder builder() {
    if (builder == null) {
      throw new IllegalStateException(file.path() + ": the segment is sealed");
    }
    return builder;
  }

  /**
   * Marks the segment as closed for appends. Its timeline is converted to a compact form and may be
   * evicted from memory from now on.
   */
  public void closeForAppends() {
    closedForAppends = true;
    if (builder != null) {
      SegmentView current = view();
      view =
          new SegmentView(file, current.index(), current.timeline().map(SegmentTimeline::packed));
      builder.discardTimeline();
    }
  }

  /** Like {@link #closeForAppends}, but leaves the conversion to an {@link IndexWrite}. */
  public void stopAppends() {
    closedForAppends = true;
  }

  /** Returns whether the segment is closed for appends. */
  public boolean isClosedForAppends() {
    return closedForAppends;
  }

  public int bytesSinceCheckpoint() {
    return sizeBytes() - checkpoint.sizeBytes();
  }

  /**
   * Returns whether enough bytes have been appended to justify an index checkpoint, which limits
   * the scan at the next startup. A checkpoint rewrites the whole index, so the interval grows with
   * the segment to keep the total cost linear in its size.
   */
  public boolean isCheckpointDue(int checkpointBytes) {
    return bytesSinceCheckpoint()
        >= Math.max(checkpointBytes, sizeBytes() / CHECKPOINT_SIZE_DIVISOR);
  }

  /**
   * Returns whether a new segment must be rolled before appending a batch, using the same rules as
   * Kafka. An empty segment is never rolled, because the new segment would have the same base
   * offset. A batch that exceeds the segment size therefore gets its own segment.
   */
  public boolean shouldRoll(BatchStats batch, LogConfig config, long nowMs) {
    return !isEmpty()
        && (wouldExceedSizeLimits(batch, config, PendingBatches.NONE)
            || wouldExceedSegmentMs(batch, config, nowMs));
  }

  /**
   * Returns whether appending a batch would exceed the size limit of the segment or of its indexes.
   *
   * @param pending the batches that will be appended before this one
   */
  public boolean wouldExceedSizeLimits(BatchStats batch, LogConfig config, PendingBatches pending) {
    long sizeBytes = (long) sizeBytes() + pending.sizeInBytes();
    return sizeBytes > config.getLong(LogSetting.SEGMENT_BYTES) - batch.sizeBytes()
        || hasFullIndex(config, pending.maxIndexEntries(indexIntervalBytes))
        || batch.lastOffset() - baseOffset() > Integer.MAX_VALUE;
  }

  private boolean wouldExceedSegmentMs(BatchStats batch, LogConfig config, long nowMs) {
    long firstMs = builder().firstBatchMaxMs();
    long ageMs = firstMs >= 0 ? batch.headerMaxMs() - firstMs : nowMs - createdMs;
    return ageMs > config.getLong(LogSetting.SEGMENT_MS);
  }

  private boolean hasFullIndex(LogConfig config, long pendingEntries) {
    long bytes = config.getLong(LogSetting.SEGMENT_INDEX_BYTES);
    // The last slot of the time index is reserved for the entry that is written on sealing.
    return builder().offsetEntryCount() + pendingEntries
            >= bytes / KafkaIndexFiles.OFFSET_ENTRY_BYTES
        || builder().timeEntryCount() + pendingEntries
            >= bytes / KafkaIndexFiles.TIME_ENTRY_BYTES - 1;
  }

  /**
   * Appends a batch, either completely or not at all. The batch is not durable until {@link
   * SegmentFile#force} returns.
   */
  public void append(ByteBuffer bytes, BatchStats stats) throws IOException {
    append(bytes, List.of(stats), 0);
  }

  /**
   * Appends consecutive batches, with the guarantees of {@link #append(ByteBuffer, BatchStats)}.
   *
   * @param bufferBytes see {@link SegmentFile#append}
   */
  public void append(ByteBuffer bytes, List<BatchStats> stats, int bufferBytes) throws IOException {
    truncatePartialBatch();
    mayHavePartialBatch = true;
    file.append(bytes, sizeBytes(), bufferBytes);
    mayHavePartialBatch = false;
    for (BatchStats batch : stats) {
      builder().add(batch);
    }
    view = null;
  }

  private void truncatePartialBatch() throws IOException {
    if (mayHavePartialBatch) {
      file.truncate(sizeBytes());
      mayHavePartialBatch = false;
    }
  }

  /**
   * Truncates the data that has not been fsynced.
   *
   * @param durable the fsynced part of this segment
   * @return the segment that replaces this instance
   */
  public LogSegment truncateTo(SegmentView durable) throws IOException {
    file.truncateAndForce(durable.index().sizeBytes());
    SegmentIndexBuilder resumed =
        SegmentIndexBuilder.resume(durable.index(), durable.timeline(), indexIntervalBytes);
    return new LogSegment(directory, file, resumed, createdMs, checkpoint);
  }

  /**
   * Durably writes the block index and timeline files, so that the next startup does not need to
   * scan the segment. The .log file must already be fsynced.
   */
  public void writeCheckpoint() throws IOException {
    checkpoint =
        IndexCheckpoint.write(directory, indexIntervalBytes, view(), AtomicFile.Sync.DURABLE);
  }

  /** Prepares a checkpoint, or the sealing of a segment that is closed for appends. */
  public IndexWrite beginIndexWrite() throws IOException {
    flush();
    return new IndexWrite(directory, indexIntervalBytes, view(), closedForAppends);
  }

  /** Applies the result of a write, and returns whether it sealed the segment. */
  public boolean finishIndexWrite(IndexWrite.Result written, LogMemory memory) {
    checkpoint = written.checkpoint;
    if (!written.isFinal) {
      return false;
    }
    view = written.view;
    closeForAppends();
    return releaseBlockIndex(memory);
  }

  private BlockIndexFile indexFile() {
    return BlockIndexFile.forLocalSegment(directory, baseOffset, indexIntervalBytes);
  }

  /**
   * Releases the in-memory block index if its file is up to date. The index is then loaded from
   * that file on demand, and the segment must not be appended to again.
   *
   * @return whether the block index was released
   */
  public boolean releaseBlockIndex(LogMemory memory) {
    SegmentView current = view();
    if (builder == null || checkpoint.blocks().isEmpty() || bytesSinceCheckpoint() != 0) {
      return false;
    }
    BlocksSummary blocks = checkpoint.blocks().get();
    IndexFiles files =
        new IndexFiles(file, current.index(), blocks, indexFile(), checkpoint.timeline(), memory);
    view = new SegmentView(file, files, current.timeline());
    memory.sealer().onStored(current.slot().sizeInBytes());
    builder = null;
    return true;
  }

  /** Writes buffered appends and removes a partial batch, without fsync. */
  public void flush() throws IOException {
    truncatePartialBatch();
    file.flush();
  }

  /** Fsyncs the segment and writes both Kafka's index files and Whence's. */
  public void seal() throws IOException {
    if (isEmpty() && !mayHavePartialBatch) {
      return; // Like Kafka, write no index files for an empty segment.
    }
    truncatePartialBatch();
    file.force();
    KafkaIndexFiles.repair(directory, view().index());
    if (bytesSinceCheckpoint() != 0) {
      writeCheckpoint();
    }
  }

  /**
   * Evicts the timeline from memory if it is stored on disk and does not fit into the memory
   * budget. Called during startup.
   */
  public void evictTimelineIfOverBudget(LogMemory memory) {
    TimelineSlot slot = view().slot();
    if (view().isStored() && !memory.timelines().tryReserveAtOpen(slot.sizeInBytes())) {
      slot.set(Optional.empty());
    }
  }

  /**
   * Renames the .log file with the {@code .deleted} suffix, so that recovery ignores it. Readers of
   * older snapshots can continue to use it.
   *
   * @return the action that deletes the files permanently
   */
  public LogEnvironment.Deletion markDeleted() throws IOException {
    Path log = SegmentNames.unusedDeletedPath(directory, baseOffset());
    file.renameTo(log);
    BlockSource blocks = view().index().blocks();
    Optional<IndexFiles> files = view().index().files();
    if (files.isPresent()) {
      files.get().renameForDeletion(log);
    }
    deleteIndexes(directory, baseOffset());
    // The action must not refer to this segment, or it would keep the timeline in memory.
    SegmentFile deletedFile = file;
    StoredBlocks storedBlocks = blocks instanceof StoredBlocks stored ? stored : null;
    return () -> {
      deletedFile.closePermanently();
      Files.deleteIfExists(log);
      if (storedBlocks != null) {
        storedBlocks.delete();
      }
    };
  }

  /** Closes the segment's files permanently. Later reads and writes fail. */
  public void closePermanently() throws IOException {
    if (view != null) {
      view.index().files().ifPresent(IndexFiles::close);
    }
    file.closePermanently();
  }
}
