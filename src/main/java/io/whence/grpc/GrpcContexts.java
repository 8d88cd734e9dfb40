package io.whence.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerTransportFilter;
import io.whence.auth.Credentials;
import io.whence.service.call.CallTrace;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.RequestContext;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Converts gRPC's thread-local context into an explicit {@link RequestContext}. */
public final class GrpcContexts {
  /** The trace of the current call, which the tracing interceptor sets. */
  public static final Context.Key<CallTrace> TRACE =
      Context.keyWithDefault("trace", CallTrace.NONE);

  static final Context.Key<Caller> CALLER = Context.key("caller");
  private static final Attributes.Key<Connection> CONNECTION =
      Attributes.Key.create("whence-connection");

  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<String> FORWARDED_CERT = key("x-forwarded-client-cert");
  private static final Metadata.Key<String> REQUEST_ID = key("x-request-id");

  private GrpcContexts() {}

  /** Returns a transport filter that gives each client connection its own quotas. */
  public static ServerTransportFilter connectionFilter() {
    AtomicLong totalUnreadResponseBytes = new AtomicLong();
    AtomicLong totalRequestMemoryBytes = new AtomicLong();
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder()
            .set(CONNECTION, new Connection(totalUnreadResponseBytes, totalRequestMemoryBytes))
            .build();
      }
    };
  }

  /** A server interceptor that records the caller and its credentials for the dispatcher. */
  public static <Q, R> ServerCall.Listener<Q> recordCaller(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Attributes attributes = call.getAttributes();
    Connection connection =
        Objects.requireNonNullElseGet(attributes.get(CONNECTION), Connection::new);
    SocketAddress address = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    Credentials credentials =
        new Credentials(
            header(headers, AUTHORIZATION),
            header(headers, FORWARDED_CERT),
            attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
            address);
    Caller caller =
        new Caller(address, connection, TRACE.get(), credentials, header(headers, REQUEST_ID));
    return Contexts.interceptCall(Context.current().withValue(CALLER, caller), call, headers, next);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  static String header(Metadata headers, Metadata.Key<String> key) {
    Iterable<String> values = headers.getAll(key);
    return values == null ? "" : String.join(",", values);
  }

  /** Returns the context of the current gRPC call. Must be called from the gRPC service method. */
  static RequestContext current() {
    Context context = Context.current();
    Caller caller = CALLER.get(context);
    Deadline deadline = context.getDeadline();
    return new RequestContext(
        caller == null ? new Caller(null, new Connection()) : caller,
        deadline == null
            ? OptionalLong.empty()
            : OptionalLong.of(deadline.timeRemaining(TimeUnit.NANOSECONDS) + System.nanoTime()),
        new CancellationSignalAdapter(context));
  }

  private record CancellationSignalAdapter(Context context) implements RequestContext.Signal {
    @Override
    public boolean isCancelled() {
      return context.isCancelled();
    }

    @Override
    public Runnable onCancel(Runnable action) {
      Context.CancellationListener listener = cancelled -> action.run();
      context.addListener(listener, Runnable::run);
      return () -> context.removeListener(listener);
    }
  }
}
