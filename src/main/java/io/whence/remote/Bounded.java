package io.whence.remote;

import io.whence.model.OffsetRange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A lookup result with the limits of its search.
 *
 * @param gap null if the result is exact
 */
public record Bounded<T>(T value, @Nullable Gap gap) {
  /**
   * The work that a scan left undone.
   *
   * @param unsearched offsets that may hold late records; null if only counts are unknown
   */
  public record Gap(
      @Nullable OffsetRange unsearched,
      boolean countsUnknown,
      long remainingOffsets,
      ByteBuffer resumeToken) {}
}
