package io.whence.log.index;

import io.whence.model.TimestampType;

/**
 * The indexed properties of a batch. Data records are those outside control batches; timed ones
 * have a timestamp of 0 or above. Thread safety: immutable.
 *
 * @param baseOffset smallest offset that the batch may hold
 * @param lastOffset largest offset that the batch may hold, inclusive
 * @param sizeBytes size in the file
 * @param headerMaxMs the maximum timestamp of its header, which compaction may have outdated
 * @param transaction its part in a transaction
 * @param recordCount how many data records it holds
 * @param timedCount how many of them have a timestamp
 * @param minMs the smallest timestamp of the timed ones; above {@code maxMs} when there are none
 * @param maxMs the largest timestamp of the timed ones
 * @param disorderMs the most by which a timestamp trails an earlier record's in the batch
 * @param records the data records
 */
public record BatchStats(
    long baseOffset,
    long lastOffset,
    int sizeBytes,
    long headerMaxMs,
    TransactionEvent transaction,
    int recordCount,
    int timedCount,
    long minMs,
    long maxMs,
    long disorderMs,
    BatchRecords records) {

  /** Accumulates the timestamps of a batch's records. Thread safety: single-writer. */
  public static final class Timestamps {
    private final BatchRecords records;
    private int recordCount;
    private int timedCount;
    private long minMs = Long.MAX_VALUE;
    private long maxMs = Long.MIN_VALUE;
    private long disorderMs;

    public Timestamps(TimestampType timestampType, int leaderEpoch) {
      records = new BatchRecords(timestampType, leaderEpoch);
    }

    public Timestamps(TimestampType timestampType, int leaderEpoch, int capacity) {
      records = new BatchRecords(timestampType, leaderEpoch, capacity);
    }

    /** Adds a record at an offset that is relative to the base offset of the batch. */
    public void add(int relativeOffset, long timestampMs) {
      records.add(relativeOffset, timestampMs);
      recordCount++;
      if (timestampMs < 0) {
        return;
      }
      timedCount++;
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
          timedCount,
          minMs,
          maxMs,
          disorderMs,
          records);
    }
  }
}
