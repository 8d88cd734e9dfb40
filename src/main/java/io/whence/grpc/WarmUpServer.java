package io.whence.grpc;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.v1.LatestPosition;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Serves ResolveTimestamp over HTTP/2 inside the JVM, without a socket, so that a warm-up also
 * covers the transport. Thread safety: single-writer.
 */
public final class WarmUpServer implements AutoCloseable {
  private final Server server;
  private final ManagedChannel channel;

  public WarmUpServer(
      Dispatcher dispatcher, Operations operations, EventLoopGroup loops, Executor executor)
      throws IOException {
    LocalAddress address = new LocalAddress("whence-warm-up-" + UUID.randomUUID());
    TimestampStreams streams =
        new TimestampStreams(dispatcher, operations.streamResolveTimestamp, Duration.ofMinutes(1));
    server =
        NettyServerBuilder.forAddress(address)
            .channelType(LocalServerChannel.class)
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .executor(executor)
            .addTransportFilter(GrpcContexts.connectionFilter())
            .intercept(GrpcContexts::recordCaller)
            .addService(
                SafeParsing.of(
                    new ResolverGrpcService(dispatcher, operations, streams).bindService()))
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress(address)
            .channelType(LocalChannel.class, LocalAddress.class)
            .eventLoopGroup(loops)
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("warm-up")
            .usePlaintext()
            .disableRetry()
            .build();
  }

  /**
   * Runs lookup number {@code call}. The response is not decoded, because a server never does that.
   */
  public void resolve(
      String source, String topic, List<Integer> partitions, long newestMs, int call) {
    ResolveTimestampRequest request = request(source, topic, partitions, newestMs, call);
    var method = ResolverServiceGrpc.getResolveTimestampMethod();
    var undecoded =
        method.toBuilder(
                method.getRequestMarshaller(), ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();
    ClientCalls.blockingUnaryCall(
        channel, undecoded, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), request);
  }

  /**
   * Varies the time, position and format, because the JVM discards code that meets an unseen
   * branch.
   */
  private static ResolveTimestampRequest request(
      String source, String topic, List<Integer> partitions, long newestMs, int call) {
    TimePoint.Builder time = TimePoint.newBuilder().setEpochMs(newestMs + 2 - (1L << call % 17));
    Position.Builder position =
        switch (call % 5) {
          case 0 -> Position.newBuilder().setAtOrBefore(time);
          case 1 -> Position.newBuilder().setLatest(LatestPosition.getDefaultInstance());
          default -> Position.newBuilder().setAtOrAfter(time);
        };
    return ResolveTimestampRequest.newBuilder()
        .setSource(source)
        .setAllowUnusualTime(true)
        .setColumnar(call % 2 == 0)
        .addQueries(
            TimestampQuery.newBuilder()
                .setTopic(topic)
                .setPosition(position)
                .addAllPartitions(partitions))
        .build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
