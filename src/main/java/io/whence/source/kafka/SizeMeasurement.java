package io.whence.source.kafka;

import io.whence.source.kafka.PartitionAdminQueries.LeaderSize;
import io.whence.source.kafka.replica.Fetched;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A partition's size on its leader and the bytes fetched from it. Two measurements show whether the
 * leader removed anything between them. Immutable.
 *
 * @param size empty if the leader did not report it
 * @param fetched the replica's fetch progress before the size was requested
 * @param endOffset the leader's high watermark after the size was reported; negative if unknown
 */
record SizeMeasurement(Optional<LeaderSize> size, Fetched fetched, long endOffset) {
  /**
   * Returns whether the leader's log grew by exactly the bytes fetched since an earlier
   * measurement. Unfetched records could hide a removal of the same size, so the replica must be at
   * the leader's high watermark. Records above the high watermark can also hide a removal, but only
   * until the next check.
   *
   * @param before null if there is no earlier measurement
   */
  boolean provesNothingRemovedSince(@Nullable SizeMeasurement before) {
    if (before == null || size.isEmpty() || before.size.isEmpty()) {
      return false;
    }
    long grownBytes = size.get().sizeBytes() - before.size.get().sizeBytes();
    return size.get().leaderId() == before.size.get().leaderId()
        && fetched.endOffset() == endOffset
        && grownBytes == fetched.bytes() - before.fetched.bytes();
  }

  /** Returns whether records were written during the measurement, which makes it imprecise. */
  boolean isBusy() {
    return size.isPresent() && endOffset > fetched.endOffset();
  }

  /**
   * Returns whether concurrent writes can explain the size without any removal. Such writes can
   * also hide a removal of up to their own size, so this is not a proof.
   *
   * @param inFlightBytes the bytes that may be included in the size of {@code before} but had not
   *     been fetched at that time
   */
  boolean suggestsNothingRemovedSince(@Nullable SizeMeasurement before, long inFlightBytes) {
    if (before == null || size.isEmpty() || before.size.isEmpty()) {
      return false;
    }
    long grownBytes = size.get().sizeBytes() - before.size.get().sizeBytes();
    return isBusy()
        && size.get().leaderId() == before.size.get().leaderId()
        && grownBytes + inFlightBytes >= fetched.bytes() - before.fetched.bytes();
  }
}
