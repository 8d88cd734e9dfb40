package io.whence.bench.data;

import io.whence.record.CompressionCodec;
import java.util.OptionalLong;

/**
 * Describes the records of a generated topic. Each partition's timestamps are shifted by a
 * different amount, so that lookups take different search paths and do not benefit from branch
 * prediction. Thread safety: immutable.
 *
 * @param partitions the partition count
 * @param records the number of records per partition
 * @param shape the timestamp pattern
 * @param batches the batch and segment layout
 */
public record LogPlan(String topic, int partitions, long records, Shape shape, Batches batches) {
  private static final int SHIFT_MS = 37;

  public LogPlan {
    if (partitions < 1 || records < 1) {
      throw new IllegalArgumentException("at least one record in one partition is needed");
    }
  }

  /**
   * The batch and segment layout of a partition.
   *
   * @param codec the compression codec
   * @param records the number of records per batch
   * @param perSegment the number of batches per segment
   * @param valueBytes the size of each record's value
   */
  public record Batches(CompressionCodec codec, int records, int perSegment, int valueBytes) {
    public Batches {
      if (records < 1 || perSegment < 1 || valueBytes < 0) {
        throw new IllegalArgumentException("segment and batch sizes must be positive");
      }
    }
  }

  /** Returns the number of segments per partition. */
  public long segments() {
    long recordsPerSegment = (long) batches.records() * batches.perSegment();
    return (records + recordsPerSegment - 1) / recordsPerSegment;
  }

  /** Returns the shift of a partition's timestamps relative to partition 0. */
  public long shiftMs(int partition) {
    return (long) SHIFT_MS * partition % (1 + spanMs() / 2);
  }

  private long spanMs() {
    return shape.timestampMs(records - 1) - Shape.BASE_MS;
  }

  /**
   * Returns a timestamp that falls within every partition's log.
   *
   * @param fraction the relative position in the time range that all partitions share, from 0 to 1
   */
  public long timestampMs(double fraction) {
    long firstMs = partitions == 1 ? 0 : spanMs() / 2;
    return Shape.BASE_MS + firstMs + (long) (fraction * (spanMs() - firstMs));
  }

  /** Returns the offset of the first record at or after a time, if there is one. */
  public OptionalLong expectedOffset(int partition, long timestampMs) {
    return shape.firstAtOrAfter(timestampMs - shiftMs(partition), records);
  }
}
