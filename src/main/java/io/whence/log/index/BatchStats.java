package io.whence.log.index;

import io.whence.model.TimestampType;

/**
 * The statistics of one record batch, from which a segment's indexes are built. Only data records
 * are counted, which excludes the records of control batches. A negative timestamp means that the
 * record has no timestamp. Immutable.
 *
 * @param baseOffset the smallest offset that the batch may hold
 * @param lastOffset the largest offset that the batch may hold, inclusive
 * @param sizeBytes the size of the batch in the file
 * @param headerMaxMs the maximum timestamp in the batch header, which may be stale after compaction
 * @param transaction whether the batch is transactional data, a transaction marker or neither
 * @param recordCount the number of data records
 * @param timestampedCount the number of data records that have a timestamp
 * @param minMs the smallest timestamp; greater than {@code maxMs} if no record has one
 * @param maxMs the largest timestamp
 * @param disorderMs how far the timestamps are out of order: the largest amount by which a record
 *     is older than an earlier record in the batch
 * @param records the offsets and timestamps of the data records
 */
public record BatchStats(
    long baseOffset,
    long lastOffset,
    int sizeBytes,
    long headerMaxMs,
    TransactionEvent transaction,
    int recordCount,
    int timestampedCount,
    long minMs,
    long maxMs,
    long disorderMs,
    BatchRecords records) {

  /** Accumulates the timestamps of a batch's records. Not thread-safe. */
  public static final class TimestampAccumulator {
    private final BatchRecords records;
    private int recordCount;
    private int timestampedCount;
    private long minMs = Long.MAX_VALUE;
    private long maxMs = Long.MIN_VALUE;
    private long disorderMs;

    public TimestampAccumulator(TimestampType timestampType, int leaderEpoch) {
      records = new BatchRecords(timestampType, leaderEpoch);
    }

    public TimestampAccumulator(TimestampType timestampType, int leaderEpoch, int capacity) {
      records = new BatchRecords(timestampType, leaderEpoch, capacity);
    }

    /** Adds a record at an offset that is relative to the base offset of the batch. */
    public void add(int relativeOffset, long timestampMs) {
      records.add(relativeOffset, timestampMs);
      recordCount++;
      if (timestampMs < 0) {
        return;
      }
      timestampedCount++;
      if (timestampMs < maxMs) {
        disorderMs = Math.max(disorderMs, maxMs - timestampMs);
      }
      minMs = Math.min(minMs, timestampMs);
      maxMs = Math.max(maxMs, timestampMs);
    }

    public BatchStats toStats(
        long baseOffset,
        long lastOffset,
        int sizeBytes,
        long headerMaxMs,
        TransactionEvent transaction) {
      return new BatchStats(
          baseOffset,
          lastOffset,
          sizeBytes,
          headerMaxMs,
          transaction,
          recordCount,
          timestampedCount,
          minMs,
          maxMs,
          disorderMs,
          records);
    }
  }
}
