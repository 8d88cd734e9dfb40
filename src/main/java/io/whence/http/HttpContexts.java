package io.whence.http;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import io.whence.auth.Credentials;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallTrace;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.RequestContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Builds a {@link RequestContext} (caller, deadline and cancellation signal) from an HTTP request.
 * Thread-safe.
 */
final class HttpContexts {
  private final AtomicLong unreadResponseBytes = new AtomicLong();
  private final AtomicLong requestMemoryBytes = new AtomicLong();

  /**
   * The quota usage of each HTTP connection. The keys are weak because this class is not notified
   * when a connection closes: Vert.x allows only one close handler per connection, and Quarkus has
   * already registered its own.
   */
  private final Map<HttpConnection, Connection> connections =
      Collections.synchronizedMap(new WeakHashMap<>());

  RequestContext create(RoutingContext route) {
    DisconnectSignal signal = new DisconnectSignal();
    route.addEndHandler(ended -> signal.cancel());
    RequestContext context =
        new RequestContext(caller(route.request()), OptionalLong.empty(), signal);
    String timeout = route.request().getHeader("Connect-Timeout-Ms");
    if (timeout == null) {
      return context;
    }
    if (!timeout.matches("[0-9]{1,10}")) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT, "Connect-Timeout-Ms must have 1 to 10 digits");
    }
    return context.withTimeout(Duration.ofMillis(Long.parseLong(timeout)));
  }

  Caller caller(HttpServerRequest request) {
    // Use the socket's own address. Otherwise a client could pose as a trusted proxy by sending
    // X-Forwarded-For.
    HttpConnection socket = request.connection();
    var remote = socket.remoteAddress(true);
    InetSocketAddress address =
        remote != null && remote.isInetSocket()
            ? new InetSocketAddress(remote.hostAddress(), remote.port())
            : null;
    return new Caller(
        address,
        connections.computeIfAbsent(
            socket, key -> new Connection(unreadResponseBytes, requestMemoryBytes)),
        CallTrace.NONE,
        new Credentials(
            header(request, "authorization"),
            header(request, "x-forwarded-client-cert"),
            socket.sslSession(),
            address),
        header(request, "x-request-id"));
  }

  private static String header(HttpServerRequest request, String name) {
    return String.join(",", request.headers().getAll(name));
  }

  private static final class DisconnectSignal implements RequestContext.Signal {
    private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
    private volatile boolean cancelled;

    void cancel() {
      cancelled = true;
      for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
        action.run();
      }
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public Runnable onCancel(Runnable action) {
      actions.add(action);
      if (cancelled) {
        cancel();
      }
      return () -> actions.remove(action);
    }
  }
}
