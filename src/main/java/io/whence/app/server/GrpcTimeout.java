package io.whence.app.server;

import io.grpc.Metadata;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Interprets the {@code grpc-timeout} header. */
final class GrpcTimeout {
  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * A tolerance is needed because the client starts its timer before the request reaches the
   * server. The server therefore measures a slightly shorter time than the client.
   */
  private static final long MIN_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int TOLERANCE_DIVISOR = 10;

  private static final int MAX_DIGITS = 8;

  private GrpcTimeout() {}

  /** Returns whether a call that ran for {@code nanos} reached its timeout, within a tolerance. */
  static boolean hasExpired(@Nullable String timeout, long nanos) {
    if (timeout == null) {
      return false;
    }
    long timeoutNanos = parse(timeout);
    return nanos >= timeoutNanos - Math.max(MIN_TOLERANCE_NANOS, timeoutNanos / TOLERANCE_DIVISOR);
  }

  /** Returns nanoseconds, or {@link Long#MAX_VALUE} for a malformed header. */
  private static long parse(String timeout) {
    int digits = timeout.length() - 1;
    if (digits < 1
        || digits > MAX_DIGITS
        || !timeout.chars().limit(digits).allMatch(c -> c >= '0' && c <= '9')) {
      return Long.MAX_VALUE;
    }
    long value = Long.parseLong(timeout, 0, digits, 10);
    return switch (timeout.charAt(digits)) {
      case 'n' -> value;
      case 'u' -> TimeUnit.MICROSECONDS.toNanos(value);
      case 'm' -> TimeUnit.MILLISECONDS.toNanos(value);
      case 'S' -> TimeUnit.SECONDS.toNanos(value);
      case 'M' -> TimeUnit.MINUTES.toNanos(value);
      case 'H' -> TimeUnit.HOURS.toNanos(value);
      default -> Long.MAX_VALUE;
    };
  }
}
