package io.whence.http;

import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.Overload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads HTTP request bodies into memory. Limits the size of each body, the total size of all
 * buffered bodies, and the time to receive a body. Thread-safe.
 */
final class RequestBodies {

  private final AtomicLong totalBytes = new AtomicLong();
  private final long maxBytes;
  private final long maxTotalBytes;
  private final Duration timeout;

  RequestBodies(long maxBytes, Duration timeout) {
    this.maxBytes = maxBytes;
    this.maxTotalBytes = Math.max(maxBytes, HeapShare.HTTP_BODIES.bytes());
    this.timeout = timeout;
  }

  /**
   * Reads a request's body, which counts toward the memory limit until the response ends. If the
   * body is rejected, its remaining bytes are discarded.
   */
  Uni<Buffer> read(RoutingContext route) {
    CompletableFuture<Buffer> result = new CompletableFuture<>();
    HttpServerRequest request = route.request();
    Buffer body = Buffer.buffer();
    if (request.isEnded()) {
      return Uni.createFrom().item(body);
    }
    long timer =
        route
            .vertx()
            .setTimer(
                Math.max(1, timeout.toMillis()),
                id -> result.completeExceptionally(CallErrors.deadlineExceeded()));
    route.addEndHandler(
        ended -> {
          route.vertx().cancelTimer(timer);
          totalBytes.addAndGet(-body.length());
          if (!request.isEnded()) {
            request.handler(null).endHandler(null);
          }
        });
    request.handler(chunk -> append(body, chunk, result));
    request.endHandler(end -> result.complete(body));
    if ("100-continue".equalsIgnoreCase(request.getHeader("Expect"))) {
      route.response().writeContinue();
    }
    return Uni.createFrom().completionStage(result);
  }

  private void append(Buffer body, Buffer chunk, CompletableFuture<Buffer> result) {
    if (result.isDone()) {
      return;
    }
    if ((long) body.length() + chunk.length() > maxBytes) {
      result.completeExceptionally(
          WhenceException.of(
              ErrorReason.LIMIT_EXCEEDED,
              "the request body exceeds " + maxBytes + " bytes; split the request"));
      return;
    }
    body.appendBuffer(chunk);
    if (totalBytes.addAndGet(chunk.length()) > maxTotalBytes) {
      result.completeExceptionally(
          Overload.error("server overloaded: pending HTTP requests use too much memory", 0));
    }
  }
}
