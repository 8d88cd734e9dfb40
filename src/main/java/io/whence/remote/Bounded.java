package io.whence.remote;

import io.whence.model.OffsetRange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A lookup result that may be inexact because a scan of the broker's log stopped early, for example
 * at its byte budget.
 *
 * @param value the result for the records that were scanned
 * @param remainder the work that the scan did not complete; null if the result is exact
 */
public record Bounded<T>(T value, @Nullable ScanRemainder remainder) {
  /**
   * Describes the work that remained when a scan stopped early.
   *
   * @param unsearched the offsets that were not searched for out-of-order records. Such records
   *     could change the result. Null if the search completed and only the record counts are
   *     unknown.
   * @param countsUnknown whether the record counts of a time window could not be determined
   * @param remainingOffsets how many offsets must still be scanned for an exact result
   * @param remainingBytes the estimated size of the remaining offsets, or 0 if nothing was fetched
   * @param maxLatenessReached whether the search went far enough to find every record whose
   *     timestamp is out of order by at most the maximum lateness that the request specified
   * @param resumeToken lets a repeated request continue the scan where it stopped
   */
  public record ScanRemainder(
      @Nullable OffsetRange unsearched,
      boolean countsUnknown,
      long remainingOffsets,
      long remainingBytes,
      boolean maxLatenessReached,
      ByteBuffer resumeToken) {}
}
