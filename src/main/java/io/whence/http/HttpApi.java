package io.whence.http;

import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.call.Dispatcher;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Defines the routes of the HTTP API, which uses the Connect RPC protocol, and of the web console.
 * Thread-safe.
 */
public final class HttpApi {
  /** Receives the gRPC status code and the duration of each call. */
  public interface Listener {
    void onCallEnded(String rpc, String status, long nanos);
  }

  private final Dispatcher dispatcher;
  private final Listener listener;
  private final Duration stallTimeout;
  private final RequestBodies bodies;
  private final HttpContexts contexts = new HttpContexts();
  private final AtomicInteger unaryCalls = new AtomicInteger();
  private final CountDownLatch drained = new CountDownLatch(1);
  private volatile boolean draining;

  /**
   * Creates the API. {@code stallTimeout} limits the time to receive a request and to send each
   * response message.
   */
  public HttpApi(
      Dispatcher dispatcher, Listener listener, long maxBodyBytes, Duration stallTimeout) {
    this.dispatcher = dispatcher;
    this.listener = listener;
    this.stallTimeout = stallTimeout;
    this.bodies = new RequestBodies(maxBodyBytes, stallTimeout);
  }

  /**
   * Adds the API and console routes to the router. Other paths, such as the health and metrics
   * endpoints, are not affected.
   */
  public void mount(
      Router router,
      Operations operations,
      AccessControl access,
      List<String> allowedHosts,
      InstantSource clock) {
    BrowserGuard guard = new BrowserGuard(allowedHosts, access);
    List<Procedure> procedures = Procedure.all(operations);
    for (Procedure procedure : procedures) {
      router
          .post(procedure.path())
          .handler(guard::check)
          .handler(route -> handle(route, procedure));
    }
    router
        .postWithRegex("/whence\\.v1\\..*")
        .handler(guard::check)
        .handler(route -> notFound(route, procedures));
    router
        .get("/console/time")
        .handler(guard::check)
        .blockingHandler(new TimeParsingEndpoint(clock)::handle, false);
    ConsoleSession session = new ConsoleSession(access, contexts);
    router.get("/console/sign-in").handler(guard::check).handler(session::sendSignInSettings);
    router.get("/console/rights").handler(guard::check).handler(session::sendAccessRights);
    ConsoleFiles files = new ConsoleFiles();
    for (String path : List.of("/", "/console/:file", "/console/:library/:file")) {
      router
          .get(path)
          .method(HttpMethod.HEAD)
          .handler(guard::check)
          .blockingHandler(files::handle, false);
    }
  }

  /** Rejects new calls and waits for running unary calls. Returns false on timeout. */
  public boolean drain(Duration timeout) throws InterruptedException {
    draining = true;
    return unaryCalls.get() == 0 || drained.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void notFound(RoutingContext route, List<Procedure> procedures) {
    String path = route.normalizedPath();
    String method = path.substring(path.lastIndexOf('/') + 1);
    String remedy =
        procedures.stream()
            .filter(procedure -> procedure.name().equalsIgnoreCase(method))
            .map(procedure -> "did you mean " + procedure.path() + "?")
            .findFirst()
            .orElse("see docs/guides/call-the-api.md, and use gRPC for StreamResolveTimestamp");
    route.request().resume();
    ConnectErrors.send(
        route.response(),
        404,
        WhenceException.of(ErrorReason.UNSUPPORTED, "no such procedure; " + remedy));
  }

  private void handle(RoutingContext route, Procedure procedure) {
    String expected = procedure.contentType();
    String contentType = String.valueOf(route.request().getHeader("Content-Type"));
    try {
      if (contentType
          .replaceFirst("(?i) ?; ?charset=\"?utf-8\"?$", "")
          .equalsIgnoreCase(expected)) {
        checkProtocol(route.request(), procedure);
        start(route, procedure);
      } else {
        ConnectErrors.send(
            route.response().putHeader("Accept-Post", expected),
            415,
            WhenceException.of(ErrorReason.INVALID_ARGUMENT, "Content-Type must be " + expected));
      }
    } catch (WhenceException e) {
      ConnectErrors.send(route.response(), procedure, e);
    }
    route.request().resume();
  }

  private static void checkProtocol(HttpServerRequest request, Procedure procedure) {
    if (!request.headers().getAll("Connect-Protocol-Version").stream().allMatch("1"::equals)) {
      throw WhenceException.of(ErrorReason.INVALID_ARGUMENT, "Connect-Protocol-Version must be 1");
    }
    String prefix = procedure.isStream() ? "Connect-" : "";
    for (String header : List.of("Content-Encoding", prefix + "Content-Encoding")) {
      if (!request.headers().getAll(header).stream().allMatch("identity"::equalsIgnoreCase)) {
        request.response().putHeader(prefix + "Accept-Encoding", "identity");
        throw WhenceException.of(
            ErrorReason.UNSUPPORTED, "the only supported " + header + " is identity");
      }
    }
  }

  private void start(RoutingContext route, Procedure procedure) {
    long startNanos = System.nanoTime();
    ConnectCall call =
        new ConnectCall(
            dispatcher, procedure, contexts.create(route), route.request(), stallTimeout);
    int unaryCallIncrement = procedure.isStream() ? 0 : 1;
    unaryCalls.addAndGet(unaryCallIncrement);
    route.addEndHandler(
        ended -> {
          listener.onCallEnded(
              procedure.name(), call.status().name(), System.nanoTime() - startNanos);
          if (unaryCalls.addAndGet(-unaryCallIncrement) == 0 && draining) {
            drained.countDown();
          }
        });
    call.run(
        draining
            ? Uni.createFrom()
                .failure(
                    WhenceException.of(
                        ErrorReason.DRAINING,
                        "the server is shutting down; retry on another server"))
            : bodies.read(route));
  }
}
