package io.whence.log.index;

import io.whence.log.index.BlockIndex.OpenBlock;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Builds the index of a segment, one batch at a time. The index divides the segment into blocks,
 * which are runs of consecutive batches. A new block starts where Kafka would add an index entry:
 * at the first batch after more than {@code index.interval.bytes} have been written since the start
 * of the previous block. The batch that exceeds the interval still belongs to the previous block.
 * Not thread-safe, but an index returned by {@link #build} never changes.
 */
public final class SegmentIndexBuilder {
  private static final int INITIAL_CAPACITY = 16;

  private final long baseOffset;
  private final int indexIntervalBytes;
  private final Set<Long> producersWithOpenTransaction = new HashSet<>();

  private TransactionEvents transactions = TransactionEvents.NONE;
  private BlockArrays columns = new BlockArrays(INITIAL_CAPACITY);
  private int blockCount;
  private OpenBlock openBlock = OpenBlock.NEW;
  private int bytesSinceBlockStart;
  private boolean afterSkippedBytes;
  private int timeEntryCount;
  private long lastTimeEntryMs = -1;
  private long nextOffset;
  private int sizeBytes;
  private TimestampHealth timestamps = TimestampHealth.NONE;

  /** The largest timestamp in any batch header so far, or -1 if there is none. */
  private long headerMaxMs = -1;

  /** The last offset of the first batch whose header has that timestamp. */
  private long headerMaxOffset;

  private long firstBatchMaxMs = -1;

  /**
   * Builds the segment's timeline. Empty after {@link #discardTimeline}, or if {@link #resume} was
   * called without a timeline.
   */
  private Optional<SegmentTimelineBuilder> timeline = Optional.of(new SegmentTimelineBuilder());

  private long maxTimelineBytes = Long.MAX_VALUE;

  public SegmentIndexBuilder(long baseOffset, int indexIntervalBytes) {
    this.baseOffset = baseOffset;
    this.indexIntervalBytes = indexIntervalBytes;
    this.nextOffset = baseOffset;
    this.headerMaxOffset = baseOffset;
  }

  /**
   * Creates a builder that appends to an existing index. If {@code timeline} is present, it must
   * cover the same records.
   */
  public static SegmentIndexBuilder resume(
      SegmentIndex index, Optional<SegmentTimeline> timeline, int indexIntervalBytes) {
    SegmentIndexBuilder builder = new SegmentIndexBuilder(index.baseOffset(), indexIntervalBytes);
    BlockIndex blocks = index.blocks().load();
    builder.blockCount = blocks.blockCount();
    builder.columns = blocks.copyColumns(Math.max(INITIAL_CAPACITY, builder.blockCount * 9 / 8));
    int last = builder.blockCount - 1;
    if (last >= 0) {
      builder.openBlock = blocks.open();
      builder.bytesSinceBlockStart = index.sizeBytes() - blocks.position(last);
      builder.afterSkippedBytes =
          blocks.firstBatchRelativeLastOffset(last) == BlockIndex.NOT_A_BATCH;
    }
    builder.nextOffset = index.nextOffset();
    builder.sizeBytes = index.sizeBytes();
    builder.timestamps = index.timestamps();
    builder.headerMaxMs = index.headerMaxMs();
    builder.headerMaxOffset = index.headerMaxOffset();
    builder.firstBatchMaxMs = index.firstBatchMaxMs();
    for (int block = 1; block < builder.blockCount; block++) {
      builder.countTimeEntry(block);
    }
    index.transactions().forEach(builder::addTransactionEvent);
    builder.timeline = timeline.map(SegmentTimelineBuilder::new);
    return builder;
  }

  public int indexIntervalBytes() {
    return indexIntervalBytes;
  }

  public long baseOffset() {
    return baseOffset;
  }

  public long nextOffset() {
    return nextOffset;
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  public int offsetEntryCount() {
    return Math.max(0, blockCount - 1);
  }

  /**
   * Counts the entries of Kafka's time index, excluding the final entry that is written when the
   * segment is sealed.
   */
  public int timeEntryCount() {
    return timeEntryCount;
  }

  public long firstBatchMaxMs() {
    return firstBatchMaxMs;
  }

  /** Skips unreadable bytes, which become a block without records. */
  void skip(int bytes, long newNextOffset) {
    beginBlock(nextOffset, BlockIndex.NOT_A_BATCH);
    sizeBytes += bytes;
    nextOffset = newNextOffset;
    afterSkippedBytes = true;
  }

  /** Adds the batch that follows the last one in the file. */
  public void add(BatchStats batch) {
    if (batch.headerMaxMs() > headerMaxMs) {
      headerMaxMs = batch.headerMaxMs();
      headerMaxOffset = batch.lastOffset();
    }
    if (blockCount == 0 || afterSkippedBytes || bytesSinceBlockStart > indexIntervalBytes) {
      beginBlock(batch.baseOffset(), (int) (batch.lastOffset() - baseOffset));
      afterSkippedBytes = false;
    }
    openBlock = openBlock.plus(batch);
    bytesSinceBlockStart += batch.sizeBytes();
    timestamps = timestamps.plus(timestampStatsOf(batch));
    if (sizeBytes == 0) {
      firstBatchMaxMs = batch.headerMaxMs();
    }
    addTransactionEvent(batch.transaction());
    if (timeline.isPresent()) {
      batch.records().addTo(timeline.get(), batch.baseOffset());
      if (timeline.get().sizeInBytes() > maxTimelineBytes) {
        discardTimeline();
      }
    }
    sizeBytes += batch.sizeBytes();
    nextOffset = batch.lastOffset() + 1;
  }

  public Optional<SegmentTimeline> timeline() {
    return timeline.map(SegmentTimelineBuilder::build);
  }

  /** Has the timeline discarded if it grows beyond a size. */
  public void limitTimeline(long maxBytes) {
    maxTimelineBytes = maxBytes;
  }

  /** Drops this builder's timeline, and builds only the block index from now on. */
  public void discardTimeline() {
    timeline = Optional.empty();
  }

  public SegmentIndex build() {
    return new SegmentIndex(
        baseOffset,
        nextOffset,
        sizeBytes,
        new BlockIndex(columns, blockCount, openBlock),
        timestamps,
        transactions,
        headerMaxMs,
        headerMaxOffset,
        firstBatchMaxMs);
  }

  private void beginBlock(long startOffset, int firstBatchRelativeLastOffset) {
    if (blockCount > 0) {
      closeBlock(blockCount - 1);
    }
    if (blockCount == columns.capacity()) {
      columns = columns.copyOf(2 * blockCount);
    }
    columns.positions[blockCount] = sizeBytes;
    columns.baseOffsets[blockCount] = (int) (startOffset - baseOffset);
    columns.firstBatchLastOffsets[blockCount] = firstBatchRelativeLastOffset;
    columns.headerMaxMs[blockCount] = headerMaxMs;
    columns.headerMaxOffsets[blockCount] = (int) (headerMaxOffset - baseOffset);
    if (blockCount > 0) {
      countTimeEntry(blockCount);
    }
    blockCount++;
    openBlock = OpenBlock.NEW;
    bytesSinceBlockStart = 0;
  }

  private void countTimeEntry(int block) {
    if (columns.headerMaxMs[block] > lastTimeEntryMs) {
      lastTimeEntryMs = columns.headerMaxMs[block];
      timeEntryCount++;
    }
  }

  private void closeBlock(int block) {
    columns.minMs[block] = openBlock.minMs();
    columns.maxMs[block] = openBlock.maxMs();
    columns.recordCounts[block] = openBlock.recordCount();
    columns.timestampedCounts[block] = openBlock.timestampedCount();
    columns.transactional[block] = openBlock.transactional();
    if (block % BlockArrays.GROUP_SIZE == BlockArrays.GROUP_SIZE - 1) {
      // Store the timestamp range of this group of blocks, so that searches can skip the group.
      columns.closeGroup(block);
    }
  }

  private TimestampHealth timestampStatsOf(BatchStats batch) {
    long outOfOrderAcrossBatchesMs =
        batch.timestampedCount() > 0 && timestamps.maxMs() > batch.minMs()
            ? timestamps.maxMs() - batch.minMs()
            : 0;
    return new TimestampHealth(
        batch.recordCount(),
        batch.recordCount() - batch.timestampedCount(),
        batch.minMs(),
        batch.maxMs(),
        Math.max(batch.disorderMs(), outOfOrderAcrossBatchesMs));
  }

  private void addTransactionEvent(TransactionEvent event) {
    switch (event.kind()) {
      case NONE -> {}
      case DATA -> {
        if (producersWithOpenTransaction.add(event.producerId())) {
          transactions = transactions.plus(event);
        }
      }
      case COMMIT, ABORT -> {
        producersWithOpenTransaction.remove(event.producerId());
        transactions = transactions.plus(event);
      }
    }
  }
}
