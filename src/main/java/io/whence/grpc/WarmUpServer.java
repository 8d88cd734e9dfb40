package io.whence.grpc;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A temporary gRPC server, used at startup so that the JIT warm-up also covers the transport code.
 * The server has no access control, so it rejects every call that lacks a random secret shared only
 * with its clients. Thread-safe.
 */
public final class WarmUpServer implements AutoCloseable {
  private static final Metadata.Key<String> SECRET =
      Metadata.Key.of("whence-warm-up", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The client reconnects after this many calls, to also warm up the code that accepts a
   * connection.
   */
  private static final int CALLS_PER_CONNECTION = 100;

  private final String secret = UUID.randomUUID().toString();
  private final Server server;
  private final Supplier<ManagedChannel> channelFactory;

  public WarmUpServer(
      Dispatcher dispatcher,
      Operations operations,
      ServerBuilder<?> builder,
      Function<SocketAddress, ManagedChannelBuilder<?>> channelBuilderFactory)
      throws IOException {
    TimestampStreams streams =
        new TimestampStreams(dispatcher, operations.streamResolveTimestamp, Duration.ofMinutes(1));
    server =
        builder
            .intercept(this::requireSecret)
            .addService(
                SafeParsing.of(
                    new ResolverGrpcService(dispatcher, operations, streams).bindService()))
            .addService(
                SafeParsing.of(new GroupOffsetsGrpcService(dispatcher, operations).bindService()))
            .build()
            .start();
    Metadata headers = new Metadata();
    headers.put(SECRET, secret);
    SocketAddress address = server.getListenSockets().get(0);
    channelFactory =
        () ->
            channelBuilderFactory
                .apply(address)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
  }

  private <Q, R> ServerCall.Listener<Q> requireSecret(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    byte[] presentedSecret = GrpcContexts.header(headers, SECRET).getBytes(StandardCharsets.UTF_8);
    if (MessageDigest.isEqual(secret.getBytes(StandardCharsets.UTF_8), presentedSecret)) {
      return next.startCall(call, headers);
    }
    call.close(
        Status.UNAUTHENTICATED.withDescription("this port serves only the warm-up"),
        new Metadata());
    return new ServerCall.Listener<>() {};
  }

  public Client newClient() {
    return new Client();
  }

  /** One connection at a time. Not thread-safe. */
  public final class Client implements AutoCloseable {
    private ManagedChannel channel = channelFactory.get();
    private int calls;

    /** Sends a call. The response is not decoded, because a server never runs that code. */
    <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
      var methodWithoutDecoding =
          method.toBuilder(
                  method.getRequestMarshaller(), ProtoUtils.marshaller(Empty.getDefaultInstance()))
              .build();
      if (++calls % CALLS_PER_CONNECTION == 0) {
        close();
        channel = channelFactory.get();
      }
      ClientCalls.blockingUnaryCall(
          channel,
          methodWithoutDecoding,
          CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
          request);
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
