package io.whence.remote;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The options that limit how much a request may fetch from the brokers when it scans a log.
 *
 * @param maxBytes the byte budget; empty for the source's default
 * @param allowBounded whether a lookup may return an inexact result if a scan stops early; see
 *     {@link Bounded}
 * @param resumed the progress of the scans of earlier requests; null unless the client is resuming
 *     them
 * @param polling whether the request is a background poll of consumer lag. The small fetches that
 *     locate a single record are normally exempt from the byte budget, but a poll limits them to
 *     the source's budget.
 * @param maxLatenessMs how far past the end of a time window to search for out-of-order records;
 *     empty for no limit
 */
public record ScanLimits(
    OptionalLong maxBytes,
    boolean allowBounded,
    @Nullable ResumeTokens resumed,
    boolean polling,
    OptionalLong maxLatenessMs) {
  public static final long DEFAULT_BYTES = 64L << 20;
  public static final long MAX_BYTES = 1L << 30;
  public static final ScanLimits DEFAULT = new ScanLimits(OptionalLong.empty(), false, null);
  public static final ScanLimits POLL =
      new ScanLimits(OptionalLong.of(0), false, null, true, OptionalLong.empty());

  /** Creates the limits of a client's request. */
  public ScanLimits(OptionalLong maxBytes, boolean allowBounded, @Nullable ResumeTokens resumed) {
    this(maxBytes, allowBounded, resumed, false, OptionalLong.empty());
  }

  /** Returns a copy with the given maximum lateness. The copy also allows inexact results. */
  public ScanLimits withMaxLatenessMs(long latenessMs) {
    return new ScanLimits(maxBytes, true, resumed, polling, OptionalLong.of(latenessMs));
  }
}
