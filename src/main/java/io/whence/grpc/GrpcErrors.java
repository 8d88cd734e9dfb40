package io.whence.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Durations;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.Overload;
import java.util.Map;
import java.util.Optional;

/**
 * Maps error reasons to gRPC status codes and details. A test verifies that docs/errors.md matches
 * this mapping. Messages and metadata values are truncated because clients limit the size of
 * trailers.
 */
public final class GrpcErrors {
  /** The domain of every {@link ErrorInfo}. */
  static final String DOMAIN = "whence";

  private static final int MAX_VALUE_LENGTH = 200;
  private static final Duration RETRY_OVERLOADED =
      Duration.newBuilder().setNanos(100_000_000).build();
  private static final Duration RETRY_UNAVAILABLE = Duration.newBuilder().setSeconds(1).build();

  private GrpcErrors() {}

  public static Status.Code code(ErrorReason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT,
          INVALID_TIME,
          INVALID_TIMESTAMP,
          RECORD_TOO_LARGE,
          LIMIT_EXCEEDED,
          METADATA_TOO_LARGE,
          REQUEST_ID_REUSED,
          INTERNAL_TOPIC ->
          Status.Code.INVALID_ARGUMENT;
      case UNKNOWN_SOURCE, UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_GROUP, UNKNOWN_PLAN ->
          Status.Code.NOT_FOUND;
      case PARTITION_COUNT_CHANGED,
          STALE_TOPIC,
          READ_ONLY_SOURCE,
          UNSUPPORTED_FORMAT,
          REGRESSION,
          FENCED,
          PLAN_OUTDATED,
          PLAN_INCOMPLETE,
          FALLBACK_NOT_ACCEPTED,
          GROUP_ACTIVE,
          NOT_FOLLOWED ->
          Status.Code.FAILED_PRECONDITION;
      case TOPIC_EXISTS -> Status.Code.ALREADY_EXISTS;
      case CONFLICT -> Status.Code.ABORTED;
      case OFFSET_OUT_OF_RANGE -> Status.Code.OUT_OF_RANGE;
      case DAMAGED_LOG -> Status.Code.DATA_LOSS;
      case STORAGE_FULL, OVERLOADED -> Status.Code.RESOURCE_EXHAUSTED;
      case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
      case NOT_AUTHORIZED, ACCESS_DENIED -> Status.Code.PERMISSION_DENIED;
      case STORAGE_ERROR, NOT_READY, DRAINING, LEADER_UNAVAILABLE, REGISTRY_UNAVAILABLE ->
          Status.Code.UNAVAILABLE;
      case DEADLINE_EXCEEDED -> Status.Code.DEADLINE_EXCEEDED;
      case UNSUPPORTED -> Status.Code.UNIMPLEMENTED;
      case INTERNAL -> Status.Code.INTERNAL;
    };
  }

  /** Converts the failure of a whole call into a gRPC status with error details. */
  public static StatusRuntimeException status(WhenceException failure) {
    String message = CallErrors.truncate(failure.getMessage(), CallErrors.MAX_MESSAGE_BYTES);
    com.google.rpc.Status.Builder status =
        com.google.rpc.Status.newBuilder()
            .setCode(code(failure.reason()).value())
            .setMessage(message)
            .addDetails(Any.pack(errorInfo(failure)));
    String field = failure.metadata().get("field");
    if (field != null) {
      status.addDetails(
          Any.pack(fieldViolation(CallErrors.truncate(field, MAX_VALUE_LENGTH), message)));
    }
    Duration delay = retryDelay(failure);
    if (!delay.equals(Duration.getDefaultInstance())) {
      status.addDetails(Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }

  /**
   * Converts a status created by {@link #status} back into an exception. Returns empty if the
   * status has no error reason, or if this release does not define the reason.
   */
  static Optional<WhenceException> parse(Status status, Metadata trailers) {
    try {
      for (Any detail : StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          ErrorInfo info = detail.unpack(ErrorInfo.class);
          return Optional.of(
              WhenceException.withMetadata(
                  ErrorReason.valueOf(info.getReason()),
                  String.valueOf(status.getDescription()),
                  info.getMetadataMap()));
        }
      }
      return Optional.empty();
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static ErrorInfo errorInfo(WhenceException failure) {
    ErrorInfo.Builder info =
        ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(failure.reason().name());
    for (Map.Entry<String, String> entry : failure.metadata().entrySet()) {
      info.putMetadata(entry.getKey(), CallErrors.truncate(entry.getValue(), MAX_VALUE_LENGTH));
    }
    return info.build();
  }

  private static BadRequest fieldViolation(String field, String message) {
    return BadRequest.newBuilder()
        .addFieldViolations(
            BadRequest.FieldViolation.newBuilder().setField(field).setDescription(message))
        .build();
  }

  private static Duration retryDelay(WhenceException failure) {
    String afterMs = failure.metadata().get(Overload.RETRY_AFTER_MS);
    if (afterMs != null) {
      return Durations.fromMillis(Long.parseLong(afterMs));
    }
    return switch (failure.reason()) {
      case OVERLOADED -> RETRY_OVERLOADED;
      case NOT_READY, DRAINING -> RETRY_UNAVAILABLE;
      default -> Duration.getDefaultInstance();
    };
  }
}
