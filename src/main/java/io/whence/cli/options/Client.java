package io.whence.cli.options;

import grpc.health.v1.HealthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.serverless.LocalChannel;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.GetSchemaResponse;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.LogServiceGrpc.LogServiceBlockingStub;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.ResolverServiceGrpc.ResolverServiceBlockingStub;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The CLI's gRPC connection to one Whence server. Every call has a deadline. A failed RPC throws
 * {@link CallFailedException}, whereas errors of individual partitions are returned in the
 * response. Once it is set up, it can make concurrent calls; see {@link LocalChannel} for an
 * exception.
 */
public final class Client implements AutoCloseable {
  // A lookup response for 10,000 partitions is about 1 MiB, but a Read response with 10,000
  // records can be much larger.
  private static final int MAX_RESPONSE_BYTES = 128 << 20;

  /** The HTTP/2 flow control window. The default would limit an export to 64 KiB per round trip. */
  private static final int RECEIVE_WINDOW_BYTES = 4 << 20;

  private final String server;
  private final Duration timeout;
  private final Channel transport;
  private Channel channel;
  private final Runnable onClose;
  private volatile Consumer<Object> observer = response -> {};

  Client(String server, Duration timeout, Channel channel, Runnable onClose) {
    this.server = server;
    this.timeout = timeout;
    this.transport = channel;
    this.channel = channel;
    this.onClose = onClose;
  }

  /**
   * Creates a client for a command that runs without a Whence server. Closing the client closes the
   * channel.
   */
  public static Client inProcess(LocalChannel channel, Duration timeout) {
    return new Client(channel.authority(), timeout, channel, channel::close);
  }

  /** Returns the in-process channel, or empty if the client is connected to a server. */
  public Optional<LocalChannel> localChannel() {
    return transport instanceof LocalChannel local ? Optional.of(local) : Optional.empty();
  }

  /** Opens a plaintext connection. Nothing is sent before the first call. */
  public static Client open(String server, Duration timeout) {
    return open(server, timeout, Transport.PLAINTEXT);
  }

  /** Opens a connection to {@code HOST:PORT}; nothing is sent before the first call. */
  public static Client open(String server, Duration timeout, Transport transport) {
    OkHttpChannelBuilder channel =
        OkHttpChannelBuilder.forTarget("dns:///" + escapeForUri(server), transport.credentials())
            .flowControlWindow(RECEIVE_WINDOW_BYTES)
            .maxInboundMessageSize(MAX_RESPONSE_BYTES);
    if (!transport.serverName().isEmpty()) {
      channel.overrideAuthority(transport.serverName());
    }
    return open(server, timeout, channel);
  }

  static Client open(String server, Duration timeout, OkHttpChannelBuilder builder) {
    ReconnectingChannel channel = new ReconnectingChannel(builder, timeout);
    return new Client(server, timeout, channel, channel::close);
  }

  /**
   * Percent-encodes the brackets of an IPv6 address, and the '%' before its zone ID, for use in a
   * URI.
   */
  private static String escapeForUri(String server) {
    return server.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
  }

  /** Sets an observer that receives every unary response and watch event before the caller does. */
  Client withObserver(Consumer<Object> newObserver) {
    observer = newObserver;
    return this;
  }

  /** Prepares the connections that a command needs, and shows its long waits on a terminal. */
  public Client forCommand(CommandSpec command) {
    localChannel().ifPresent(local -> local.connectFor(command));
    if (OutputOptions.showsProgress()) {
      channel =
          ClientInterceptors.intercept(
              transport,
              new WaitNotice(
                  OutputOptions.defaults(command),
                  System::nanoTime,
                  CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS)));
    }
    return this;
  }

  /** Returns a client of the same connection, which its {@link #close} leaves open. */
  public Client share() {
    Client shared = new Client(server, timeout, transport, () -> {});
    shared.channel = channel;
    return shared;
  }

  /** Returns the server as HOST:PORT. */
  public String server() {
    return server;
  }

  /** Calls the log service. */
  public <R> R log(Function<LogServiceBlockingStub, R> call) {
    return invoke(
        call,
        LogServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS));
  }

  /** Calls the cluster service. */
  public <R> R cluster(Function<ClusterServiceGrpc.ClusterServiceBlockingStub, R> call) {
    return invoke(
        call,
        ClusterServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS));
  }

  /** Calls the resolver service. */
  public <R> R resolver(Function<ResolverServiceBlockingStub, R> call) {
    return invoke(
        call,
        ResolverServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Streams watch events until the server completes the call or {@code onEvent} returns false.
   *
   * @param watchTimeout the timeout of this call, which overrides the client's timeout
   * @throws CallFailedException if the call fails, even after some events
   */
  public void watch(
      WatchTimestampRequest request,
      Duration watchTimeout,
      Predicate<WatchTimestampResponse> onEvent) {
    ResolverServiceBlockingStub stub =
        ResolverServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(watchTimeout.toNanos(), TimeUnit.NANOSECONDS);
    boolean unused =
        invoke(
            resolver -> {
              Iterator<WatchTimestampResponse> events = resolver.watchTimestamp(request);
              boolean keepWatching = true;
              while (keepWatching && events.hasNext()) {
                WatchTimestampResponse event = events.next();
                observer.accept(event);
                keepWatching = onEvent.test(event);
              }
              return keepWatching;
            },
            stub);
  }

  /** Calls the group offsets service. */
  public <R> R groups(Function<GroupOffsetsServiceBlockingStub, R> call) {
    return invoke(
        call,
        GroupOffsetsServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS));
  }

  /** Calls the gRPC health service. */
  public <R> R health(Function<HealthGrpc.HealthBlockingStub, R> call) {
    return invoke(
        call,
        HealthGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Streams records. A slow {@code onResponse} applies backpressure to the server.
   *
   * @throws CallFailedException if the call fails or times out, even after some responses
   */
  public void export(ExportRecordsRequest request, Consumer<ExportRecordsResponse> onResponse) {
    exportWhile(
        request,
        response -> {
          onResponse.accept(response);
          return true;
        });
  }

  /** Like {@link #export}, but cancels the call once {@code onResponse} returns false. */
  public void exportWhile(
      ExportRecordsRequest request, Predicate<ExportRecordsResponse> onResponse) {
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    ClientInterceptor capture =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            ClientCall<Q, R> call = next.newCall(method, options);
            calls.add(call);
            return call;
          }
        };
    try {
      var responses =
          ExportServiceGrpc.newBlockingStub(channel)
              .withInterceptors(capture)
              .withDeadlineAfter(timeout)
              .exportRecords(request);
      while (responses.hasNext()) {
        if (!onResponse.test(responses.next())) {
          return;
        }
      }
      calls.clear();
    } catch (StatusRuntimeException e) {
      throw new CallFailedException(server, e);
    } finally {
      calls.forEach(call -> call.cancel("the client needs no more records", null));
    }
  }

  public GetSchemaResponse schema(GetSchemaRequest request) {
    return invoke(
        stub -> stub.getSchema(request),
        ExportServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout));
  }

  public GetHistogramResponse histogram(GetHistogramRequest request) {
    return invoke(
        stub -> stub.getHistogram(request),
        HistogramServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout));
  }

  public Duration timeout() {
    return timeout;
  }

  @Override
  public void close() {
    onClose.run();
  }

  private long timeoutNanos() {
    return timeout.toNanos();
  }

  private <S, R> R invoke(Function<S, R> call, S stub) {
    try {
      R response = call.apply(stub);
      observer.accept(response);
      return response;
    } catch (StatusRuntimeException e) {
      throw new CallFailedException(server, e);
    }
  }
}
