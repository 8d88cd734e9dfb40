package io.whence.source;

import io.whence.log.StoredRecord;
import io.whence.model.TopicPartition;
import java.util.List;

/**
 * Reads a list of offset ranges, and returns every record that is visible at the scan's isolation
 * level. Not thread-safe.
 */
public interface RecordScan extends AutoCloseable {
  /**
   * The nonempty range {@code [startOffset, endOffset)} of a partition.
   *
   * @param lastEpoch the epoch of the chunk with which an earlier scan reached the start, or -1
   */
  record Range(TopicPartition partition, long startOffset, long endOffset, int lastEpoch) {}

  /**
   * A consecutive group of records from one range. A chunk starts where the previous chunk of that
   * range ended, and ends before {@code nextOffset}.
   *
   * @param lastEpoch the leader epoch of the last batch that was read, or -1
   */
  record Chunk(int rangeIndex, List<StoredRecord> records, long nextOffset, int lastEpoch) {
    public Chunk withRecords(List<StoredRecord> newRecords) {
      return new Chunk(rangeIndex, newRecords, nextOffset, lastEpoch);
    }
  }

  boolean hasNext();

  /**
   * Blocks until the next chunk is available, and returns it. The chunk may belong to any range.
   */
  Chunk next();

  /** Returns the total time that the scan has waited because of a broker quota. */
  default long throttledMs() {
    return 0;
  }

  /** Throws if a broker reports that a topic was recreated. Call it after the last chunk. */
  default void verifyTopics() {}

  @Override
  default void close() {}
}
