package io.whence.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The status and details of a failed call. The reason is empty if gRPC itself failed the call. */
public record Failure(
    String status,
    String message,
    String reason,
    Map<String, String> metadata,
    Optional<Long> retryAfterMs) {
  /** Reads the ErrorInfo and RetryInfo of a call's status. */
  public static Failure of(StatusRuntimeException exception) {
    Status status = exception.getStatus();
    String reason = "";
    Map<String, String> metadata = Map.of();
    Optional<Long> retryAfterMs = Optional.empty();
    try {
      for (Any detail : StatusProto.fromThrowable(exception).getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          ErrorInfo info = detail.unpack(ErrorInfo.class);
          if (info.getDomain().equals("whence")) {
            reason = info.getReason();
            metadata = info.getMetadataMap();
          }
        } else if (detail.is(RetryInfo.class)) {
          var delay = detail.unpack(RetryInfo.class).getRetryDelay();
          retryAfterMs = Optional.of(delay.getSeconds() * 1000 + delay.getNanos() / 1_000_000);
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot parse the gRPC status details", e);
    }
    String message = status.getDescription() == null ? "" : status.getDescription();
    return new Failure(status.getCode().name(), message, reason, metadata, retryAfterMs);
  }

  /**
   * Whether the request may succeed later. Resend a write only if it has a request ID or plan ID.
   */
  public boolean retriable() {
    return status.equals("UNAVAILABLE") || retryAfterMs.isPresent();
  }

  /** Whether the server rejected the request under load and supplied a retry delay. */
  public boolean overloaded() {
    return status.equals("RESOURCE_EXHAUSTED") && retryAfterMs.isPresent();
  }

  @Override
  public String toString() {
    String facts =
        new TreeMap<>(metadata)
            .entrySet().stream()
                .map(fact -> fact.getKey() + "=" + fact.getValue())
                .collect(Collectors.joining(", "));
    return status
        + (reason.isEmpty() ? "" : " " + reason)
        + (facts.isEmpty() ? "" : " (" + facts + ")")
        + ": "
        + message
        + retryAfterMs.map(ms -> "; retry after " + ms + " ms").orElse("");
  }
}
