package io.whence.source;

import io.whence.log.StoredRecord;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.List;

/**
 * Reads all records in a list of offset ranges that are visible at the scan's isolation level. Not
 * thread-safe.
 */
public interface RecordScan extends AutoCloseable {
  /** The nonempty range {@code [startOffset, endOffset)} of a partition. */
  record Range(TopicPartition partition, long startOffset, long endOffset) {
    /** Returns the error for an offset of this range that is outside the log. */
    public WhenceException missing(long offset) {
      return WhenceException.of(
          ErrorReason.OFFSET_OUT_OF_RANGE,
          "offset %s of %s is outside the log, for example after retention or truncation; resolve the window again"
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
   * The visible records of a range between the end of its previous chunk and {@code nextOffset}.
   */
  record Chunk(int rangeIndex, List<StoredRecord> records, long nextOffset) {}

  boolean hasNext();

  /** Returns the next chunk of any range, and blocks until one is available. */
  Chunk next();

  /** Throws if a broker reports that a topic was recreated. Call it after the last chunk. */
  default void verifyTopics() {}

  @Override
  default void close() {}
}
