package io.whence.service.call;

import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import io.whence.v1.PartitionError;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Converts failures into errors that are safe to return to clients, independently of the transport.
 */
public final class CallErrors {
  public static final int MAX_MESSAGE_BYTES = 1000;

  /**
   * The logger name differs from the package name because operators' logging configurations refer
   * to it.
   */
  private static final Logger LOG = Logger.getLogger("io.whence.grpc.Reply");

  private CallErrors() {}

  /** Returns the generic error that clients receive in place of an unexpected exception. */
  public static WhenceException internal() {
    return WhenceException.of(
        ErrorReason.INTERNAL, "internal server error; see the server log for details");
  }

  public static WhenceException deadlineExceeded() {
    return WhenceException.of(
        ErrorReason.DEADLINE_EXCEEDED,
        "the deadline passed before the request completed; retry with a longer deadline");
  }

  /** Counts a failed call, logs it if it is unexpected, and returns the error for the client. */
  static WhenceException report(String rpc, Throwable failure, CallListener listener) {
    Throwable cause =
        failure instanceof TimeoutException ? deadlineExceeded() : Failures.unwrap(failure);
    if (cause instanceof WhenceException whenceError) {
      if (whenceError.reason() == ErrorReason.DEADLINE_EXCEEDED) {
        listener.onAbandoned(rpc);
      }
      return whenceError;
    }
    listener.onInternalError(rpc);
    LOG.errorf(cause, "call failed: rpc=%s", rpc);
    return internal();
  }

  /** Converts an error reason to the protobuf enum value with the same name. */
  public static io.whence.v1.ErrorReason proto(ErrorReason reason) {
    return io.whence.v1.ErrorReason.valueOf("ERROR_REASON_" + reason.name());
  }

  /**
   * Converts the failure of one partition, query or request entry to its protobuf message. The
   * error text is truncated, because a response can contain many such errors.
   */
  public static PartitionError partitionError(WhenceException failure) {
    PartitionError.Builder error =
        PartitionError.newBuilder()
            .setReason(proto(failure.reason()))
            .setMessage(truncate(failure.getMessage(), MAX_MESSAGE_BYTES))
            .setRetriable(failure.reason().isRetriable());
    failure
        .metadata()
        .forEach((name, value) -> error.putMetadata(name, truncate(value, MAX_MESSAGE_BYTES)));
    return error.build();
  }

  /** Truncates text to {@code maxBytes} UTF-8 bytes, and appends an ellipsis if it was longer. */
  public static String truncate(String text, int maxBytes) {
    int bytes = 0;
    int end = 0;
    while (end < text.length()) {
      int codePoint = text.codePointAt(end);
      bytes += utf8Length(codePoint);
      if (bytes > maxBytes) {
        return text.substring(0, end) + "…";
      }
      end += Character.charCount(codePoint);
    }
    return text;
  }

  private static int utf8Length(int codePoint) {
    if (codePoint < 0x80) {
      return 1;
    }
    if (codePoint < 0x800) {
      return 2;
    }
    return codePoint < 0x10000 ? 3 : 4;
  }

  /**
   * Sets the process-wide handler for failures that occur after their call has ended. {@code
   * DEADLINE_EXCEEDED} failures are ignored, because it is normal for both the operation and the
   * transport to detect a deadline or cancellation.
   */
  public static void setLateFailureHandler(Consumer<Throwable> handler) {
    Infrastructure.setDroppedExceptionHandler(
        failure -> {
          if (!(failure instanceof WhenceException whenceError)
              || whenceError.reason() != ErrorReason.DEADLINE_EXCEEDED) {
            handler.accept(failure);
          }
        });
  }
}
