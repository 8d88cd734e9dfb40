package io.whence.remote;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A request's options for scans on the brokers.
 *
 * @param maxBytes the byte budget; empty for the source's default
 * @param allowBounded whether a lookup may return a {@link Bounded} result with a gap
 * @param resumed the progress of earlier requests, if the client continues them
 */
public record ScanLimits(
    OptionalLong maxBytes, boolean allowBounded, @Nullable ResumeTokens resumed) {
  public static final long DEFAULT_BYTES = 64L << 20;
  public static final long MAX_BYTES = 1L << 30;
  public static final ScanLimits DEFAULT = new ScanLimits(OptionalLong.empty(), false, null);
  public static final ScanLimits PROBES_ONLY = new ScanLimits(OptionalLong.of(0), false, null);
}
