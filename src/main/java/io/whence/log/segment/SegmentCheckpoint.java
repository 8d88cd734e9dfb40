package io.whence.log.segment;

import io.whence.log.file.SegmentFile;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.LogMemory;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.SegmentIndexBuilder;
import io.whence.log.index.StoredTimeline;
import io.whence.log.index.TimelineFile;
import io.whence.record.BatchFormat;
import io.whence.record.RecordBatch;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Loads the index files of a segment when its log is opened. An index file is used only if it
 * matches the current contents of the .log file. Not thread-safe.
 *
 * <p>Each segment has two Whence indexes: the {@linkplain io.whence.log.index.BlockIndex block
 * index} and the {@linkplain SegmentTimeline timeline}. A segment is <i>sealed</i> once it has been
 * rolled.
 */
final class SegmentCheckpoint {

  private final SegmentFile log;
  private final Path directory;
  private final long baseOffset;
  private final long logBytes;
  private final long maxTimelineBytes;
  private final BlockIndexFile blockIndexFile;
  private final TimelineFile timelineFile;

  /**
   * The last block summary that was verified against the .log file. Both index files usually
   * contain the same summary, so caching it saves a read.
   */
  private @Nullable BlocksSummary verifiedBlocks;

  /**
   * Creates an instance without reading any file.
   *
   * @param logBytes the size of the .log file
   * @param maxTimelineBytes a scan keeps no larger timeline
   */
  SegmentCheckpoint(
      Path directory,
      SegmentFile log,
      long baseOffset,
      long logBytes,
      long maxTimelineBytes,
      int indexIntervalBytes) {
    this.log = log;
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.logBytes = logBytes;
    this.maxTimelineBytes = maxTimelineBytes;
    this.blockIndexFile = BlockIndexFile.forLocalSegment(directory, baseOffset, indexIntervalBytes);
    this.timelineFile = TimelineFile.forLocalSegment(directory, baseOffset, indexIntervalBytes);
  }

  /**
   * The state from which the scan of a segment resumes.
   *
   * @param builder contains the batches that are already indexed
   * @param checkpoint describes the index files that are on disk
   */
  record ScanResumeState(SegmentIndexBuilder builder, IndexCheckpoint checkpoint) {}

  Path directory() {
    return directory;
  }

  long logBytes() {
    return logBytes;
  }

  /**
   * Loads a sealed segment from its index files, if they cover the whole .log file. Reads only one
   * batch header from the .log file, to verify that the index files belong to it.
   *
   * @param endOffset the base offset of the next segment
   * @param verifyBlocks whether to verify the block index file now instead of on first use
   */
  Optional<LogSegment> loadSealed(long endOffset, boolean verifyBlocks, LogMemory memory) {
    Optional<TimelineFile.Contents> timelineContents =
        timelineFile
            .read(
                summary ->
                    coversWholeFile(summary.index(), endOffset)
                        && matchesLogFile(summary.index(), summary.blocks())
                        // Reserve memory last, because the reservation cannot be undone.
                        && memory.timelines().tryReserveAtOpen(summary))
            .filter(contents -> coversWholeFile(contents.summary().index(), endOffset))
            .filter(
                contents ->
                    matchesLogFile(contents.summary().index(), contents.summary().blocks()));
    return timelineContents.isPresent()
            && !verifyBlocks
            && blockIndexFile.hasSizeFor(timelineContents.get().summary())
        ? timelineContents.map(contents -> loadSealed(contents, memory))
        : readBlocks()
            .filter(contents -> coversWholeFile(contents.index(), endOffset))
            .map(contents -> loadSealed(contents, timelineContents, memory));
  }

  private boolean coversWholeFile(SegmentIndex index, long endOffset) {
    return index.baseOffset() == baseOffset
        && index.sizeBytes() == logBytes
        && index.nextOffset() <= endOffset
        && logBytes > 0;
  }

  private LogSegment loadSealed(TimelineFile.Contents contents, LogMemory memory) {
    IndexFiles files = IndexFiles.of(log, contents.summary(), blockIndexFile, memory);
    return LogSegment.sealed(directory, log, files, contents.timeline());
  }

  /**
   * Loads a sealed segment from its block index. The timeline file may be missing, because earlier
   * releases did not write it and because a crash can occur between the writes of the two index
   * files.
   */
  private LogSegment loadSealed(
      BlockIndexFile.Contents contents,
      Optional<TimelineFile.Contents> timelineContents,
      LogMemory memory) {
    BlocksSummary blocks = summaryOf(contents);
    return timelineContents
        .filter(timeline -> timeline.summary().blocks().equals(blocks))
        .map(timeline -> loadSealed(timeline, memory))
        .orElseGet(
            () ->
                LogSegment.sealed(
                    directory,
                    log,
                    new IndexFiles(
                        log, contents.index(), blocks, blockIndexFile, Optional.empty(), memory),
                    Optional.empty()));
  }

  private Optional<BlockIndexFile.Contents> readBlocks() {
    return blockIndexFile
        .read()
        .filter(contents -> contents.index().isIntact())
        .filter(contents -> matchesLogFile(contents.index(), summaryOf(contents)));
  }

  private static BlocksSummary summaryOf(BlockIndexFile.Contents contents) {
    return BlocksSummary.of(contents.index().blocks().load(), contents.crc());
  }

  /**
   * Returns whether an index belongs to this .log file. The index's checksum proves only that the
   * index is intact, so this method also compares the first batch of its last block with the batch
   * header in the .log file.
   */
  private boolean matchesLogFile(SegmentIndex index, BlocksSummary blocks) {
    if (index.baseOffset() != baseOffset || index.sizeBytes() > logBytes) {
      return false;
    }
    if (blocks.count() == 0) {
      return index.sizeBytes() == 0;
    }
    if (blocks.equals(verifiedBlocks)) {
      return true;
    }
    int position = blocks.lastBlockPosition();
    if (position < 0 || position + BatchFormat.RECORDS > index.sizeBytes()) {
      return false;
    }
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.RECORDS);
    log.read(position, BatchFormat.RECORDS, header);
    RecordBatch batch = new RecordBatch().wrap(header, 0);
    boolean matchesLogFile =
        batch.magic() == BatchFormat.MAGIC_V2
            && batch.baseOffset() == baseOffset + blocks.lastBlockRelativeBaseOffset()
            && batch.lastOffset() == baseOffset + blocks.lastBlockFirstBatchLastOffset();
    verifiedBlocks = matchesLogFile ? blocks : verifiedBlocks;
    return matchesLogFile;
  }

  /** Returns the state for a scan from the start of the segment. */
  ScanResumeState stateAtSegmentStart() {
    int interval = blockIndexFile.key().indexIntervalBytes();
    return limited(new SegmentIndexBuilder(baseOffset, interval), IndexCheckpoint.NONE);
  }

  private ScanResumeState limited(SegmentIndexBuilder builder, IndexCheckpoint checkpoint) {
    builder.limitTimeline(maxTimelineBytes);
    return new ScanResumeState(builder, checkpoint);
  }

  /**
   * Returns the state for a scan of the batches that the index files do not cover.
   *
   * @param warnings receives warnings for the operator
   */
  ScanResumeState resume(List<String> warnings) {
    Optional<BlockIndexFile.Contents> blockContents = readBlocks();
    if (blockContents.isEmpty() && Files.exists(blockIndexFile.path())) {
      warnings.add("rescanning the log because its index is invalid: " + blockIndexFile.path());
    }
    return blockContents.flatMap(this::resumeAfter).orElseGet(this::stateAtSegmentStart);
  }

  /**
   * Returns the state for a scan that starts where the index files end. Returns empty if the
   * timeline must be built again: its file is missing, corrupt or from an earlier release, or a
   * crash left it behind the block index. A timeline that is too large to keep is not needed.
   */
  private Optional<ScanResumeState> resumeAfter(BlockIndexFile.Contents blockContents) {
    SegmentIndex index = blockContents.index();
    BlocksSummary blocks = summaryOf(blockContents);
    Optional<TimelineFile.Contents> contents =
        timelineFile
            .read(stored -> !isTooLarge(index, stored.layout()))
            .filter(stored -> stored.summary().blocks().equals(blocks))
            .filter(stored -> stored.summary().index().hasSameSummary(index));
    Optional<TimelineFile.Summary> summary =
        contents.map(stored -> stored.summary().withoutEvents());
    Optional<SegmentTimeline> timeline = contents.flatMap(TimelineFile.Contents::timeline);
    if (timeline.isEmpty() && !isTooLarge(index, summary.flatMap(TimelineFile.Summary::layout))) {
      return Optional.empty();
    }
    return Optional.of(
        limited(
            SegmentIndexBuilder.resume(index, timeline, blockIndexFile.key().indexIntervalBytes()),
            new IndexCheckpoint(index.sizeBytes(), Optional.of(blocks), summary)));
  }

  private boolean isTooLarge(SegmentIndex index, Optional<TimelineLayout> layout) {
    long estimatedBytes = StoredTimeline.estimateBytes(index.timestamps());
    return layout.map(TimelineLayout::memoryBytes).orElse(estimatedBytes) > maxTimelineBytes;
  }
}
