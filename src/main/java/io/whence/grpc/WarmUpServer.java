package io.whence.grpc;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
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
import io.whence.v1.LatestPosition;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A temporary gRPC server and client, used at startup so that the JIT warm-up also covers the
 * transport code. The server has no access control, so it rejects every call that lacks a random
 * secret shared only with this client. Not thread-safe.
 */
public final class WarmUpServer implements AutoCloseable {
  private static final Metadata.Key<String> SECRET =
      Metadata.Key.of("whence-warm-up", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The client reconnects after this many calls, to also warm up the code that accepts a
   * connection.
   */
  private static final int CALLS_PER_CONNECTION = 200;

  private final String secret = UUID.randomUUID().toString();
  private final Server server;
  private final Supplier<ManagedChannel> channelFactory;
  private @Nullable ManagedChannel channel;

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

  /**
   * Sends one warm-up lookup. Depending on {@code callNumber}, the requested timestamp is near the
   * oldest or the newest record, because recent and old records use different index code. The
   * response is not decoded, because a production server never runs the decoding code.
   */
  public void resolve(
      String source,
      String topic,
      List<Integer> partitions,
      long oldestMs,
      long newestMs,
      int callNumber) {
    long distanceMs = 1L << callNumber % 17;
    long timeMs =
        callNumber % 11 < 5
            ? newestMs + 2 - distanceMs
            : Math.min(oldestMs - 2 + distanceMs, newestMs);
    ResolveTimestampRequest request = request(source, topic, partitions, timeMs, callNumber);
    var method = ResolverServiceGrpc.getResolveTimestampMethod();
    var methodWithoutDecoding =
        method.toBuilder(
                method.getRequestMarshaller(), ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();
    if (channel == null || callNumber % CALLS_PER_CONNECTION == 0) {
      disconnect();
      channel = channelFactory.get();
    }
    ClientCalls.blockingUnaryCall(
        channel,
        methodWithoutDecoding,
        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
        request);
  }

  /**
   * Builds a request whose source, position, size and format vary with {@code callNumber}, because
   * the JIT deoptimizes code that takes a branch it has not profiled. Most requests are small, so
   * that more of them fit into the warm-up time.
   */
  private static ResolveTimestampRequest request(
      String source, String topic, List<Integer> partitions, long timeMs, int callNumber) {
    TimePoint.Builder time = TimePoint.newBuilder().setEpochMs(timeMs);
    Position.Builder position =
        switch (callNumber % 5) {
          case 0 -> Position.newBuilder().setAtOrBefore(time);
          case 1 -> Position.newBuilder().setLatest(LatestPosition.getDefaultInstance());
          default -> Position.newBuilder().setAtOrAfter(time);
        };
    return ResolveTimestampRequest.newBuilder()
        .setSource(callNumber % 3 == 0 ? source : "")
        .setAllowUnusualTime(!position.hasLatest())
        .setColumnar(callNumber % 2 == 0)
        .addQueries(
            TimestampQuery.newBuilder()
                .setTopic(topic)
                .setPosition(position)
                .addAllPartitions(partitions.subList(0, partitions.size() >> (callNumber % 7))))
        .build();
  }

  private void disconnect() {
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    disconnect();
    server.shutdownNow();
  }
}
