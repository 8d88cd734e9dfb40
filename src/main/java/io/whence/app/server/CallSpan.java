package io.whence.app.server;

import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallTrace;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The OpenTelemetry span of one gRPC call. It records the source, the partition count and the
 * number of results with each outcome. It does not record topics, groups or record contents.
 * Thread-safe.
 */
final class CallSpan implements CallTrace {
  private final Span span;
  private final AtomicBoolean ended = new AtomicBoolean();
  private final Map<String, Long> outcomes = new TreeMap<>();
  private long partitions;

  CallSpan(Span span) {
    this.span = span;
  }

  @Override
  public void source(String name) {
    span.setAttribute("whence.source", name);
  }

  @Override
  public CallListener decorate(CallListener listener) {
    return span.isRecording() ? new SpanListener(this, listener) : listener;
  }

  synchronized void partitions(int count) {
    partitions += count;
  }

  synchronized void outcomes(String outcome, long count) {
    outcomes.merge(outcome, count, Long::sum);
  }

  /** Ends the span. Later events are ignored. */
  void end(Status.Code code) {
    if (ended.compareAndSet(false, true)) {
      setResultAttributes();
      span.setAttribute("rpc.grpc.status_code", code.value());
      if (isServerError(code)) {
        span.setStatus(StatusCode.ERROR, code.name());
      }
      span.end();
    }
  }

  private synchronized void setResultAttributes() {
    if (partitions > 0) {
      span.setAttribute("whence.partitions", partitions);
    }
    outcomes.forEach((outcome, count) -> span.setAttribute("whence.outcomes." + outcome, count));
  }

  /** Returns whether OpenTelemetry's conventions treat the status code as a server error. */
  private static boolean isServerError(Status.Code code) {
    return switch (code) {
      case UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> true;
      case OK,
          CANCELLED,
          INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          RESOURCE_EXHAUSTED,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          UNAUTHENTICATED ->
          false;
    };
  }
}
