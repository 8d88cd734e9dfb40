package io.whence.source.kafka.compaction;

import io.whence.source.kafka.admin.KafkaAdmin.LeaderSize;
import io.whence.source.kafka.replica.FetchProgress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The size of a partition on its leader, together with the number of bytes that the local replica
 * has fetched. Comparing two measurements shows whether the leader removed records in the meantime,
 * for example by compaction. Immutable.
 *
 * @param size the size of the leader's log, or empty if the leader did not report it
 * @param fetched the replica's fetch progress before the size was requested
 * @param endOffset the leader's high watermark after the size was reported; negative if unknown
 */
record SizeMeasurement(Optional<LeaderSize> size, FetchProgress fetched, long endOffset) {
  /**
   * Returns whether the leader's log grew by exactly the bytes fetched since an earlier
   * measurement. The replica must have reached the leader's high watermark, because new records
   * that it has not fetched could make up for the size of removed records. Records above the high
   * watermark can conceal a removal in the same way, but only until the next measurement.
   *
   * @param before the earlier measurement, or null if there is none
   */
  boolean provesNothingRemovedSince(@Nullable SizeMeasurement before) {
    if (before == null || size.isEmpty() || before.size.isEmpty()) {
      return false;
    }
    long growthBytes = size.get().sizeBytes() - before.size.get().sizeBytes();
    return size.get().leaderId() == before.size.get().leaderId()
        && fetched.endOffset() == endOffset
        && growthBytes == fetched.bytes() - before.fetched.bytes();
  }

  /** Returns whether records were written during the measurement, which makes it imprecise. */
  boolean hadConcurrentWrites() {
    return size.isPresent() && endOffset > fetched.endOffset();
  }

  /**
   * Returns whether the partition is being written to and its log grew by at least the bytes
   * fetched since an earlier measurement, allowing for {@code inFlightBytes}. This suggests that no
   * records were removed. It is not a proof, because the concurrent writes could make up for the
   * size of removed records.
   *
   * @param inFlightBytes the bytes that may be included in the size of {@code before} but had not
   *     been fetched at that time
   */
  boolean suggestsNothingRemovedSince(@Nullable SizeMeasurement before, long inFlightBytes) {
    if (before == null || size.isEmpty() || before.size.isEmpty()) {
      return false;
    }
    long growthBytes = size.get().sizeBytes() - before.size.get().sizeBytes();
    return hadConcurrentWrites()
        && size.get().leaderId() == before.size.get().leaderId()
        && growthBytes + inFlightBytes >= fetched.bytes() - before.fetched.bytes();
  }
}
