package io.whence.source;

import io.whence.log.StoredRecord;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.List;

/**
 * Reads a list of offset ranges, and returns every record that is visible at the scan's isolation
 * level. Not thread-safe.
 */
public interface RecordScan extends AutoCloseable {
  /** The nonempty range {@code [startOffset, endOffset)} of a partition. */
  record Range(TopicPartition partition, long startOffset, long endOffset) {
    /** Returns the error for an offset of this range that is outside the log. */
    public WhenceException offsetOutOfRangeError(long offset) {
      return WhenceException.of(
          ErrorReason.OFFSET_OUT_OF_RANGE,
          "offset %s of %s is outside the log, for example after retention or truncation; look up the offsets of the time range again"
              .formatted(offset, partition),
          "topic",
          partition.topic(),
          "partition",
          partition.partition(),
          "offset",
          offset);
    }
  }

  /**
   * A consecutive group of records from one range. A chunk starts where the previous chunk of that
   * range ended, and ends before {@code nextOffset}.
   */
  record Chunk(int rangeIndex, List<StoredRecord> records, long nextOffset) {}

  boolean hasNext();

  /**
   * Blocks until the next chunk is available, and returns it. The chunk may belong to any range.
   */
  Chunk next();

  /** Throws if a broker reports that a topic was recreated. Call it after the last chunk. */
  default void verifyTopics() {}

  @Override
  default void close() {}
}
