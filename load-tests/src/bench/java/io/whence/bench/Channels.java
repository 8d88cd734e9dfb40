package io.whence.bench;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * gRPC channels to the server, shared evenly by the callers. Thread safety: immutable.
 *
 * @param callersPerChannel the number of callers per channel
 */
public record Channels(List<ManagedChannel> channels, int callersPerChannel)
    implements AutoCloseable {
  /** The default number of callers per channel. */
  public static final int CALLERS_PER_CHANNEL = 4;

  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  public Channels {
    channels = List.copyOf(channels);
  }

  /** Opens one channel per {@link #CALLERS_PER_CHANNEL} callers. */
  public static Channels open(int port, int callers) {
    return open(port, callers, CALLERS_PER_CHANNEL);
  }

  /** Opens one channel per {@code callersPerChannel} callers. */
  public static Channels open(int port, int callers, int callersPerChannel) {
    return new Channels(
        IntStream.range(0, (callers + callersPerChannel - 1) / callersPerChannel)
            .mapToObj(i -> open(port))
            .toList(),
        callersPerChannel);
  }

  private static ManagedChannel open(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .maxInboundMessageSize(MAX_RESPONSE_BYTES)
        .build();
  }

  /** Returns the channel for a caller's index. */
  public ManagedChannel of(int caller) {
    return channels.get(caller / callersPerChannel);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    try {
      for (ManagedChannel channel : channels) {
        if (!channel.awaitTermination(10, TimeUnit.SECONDS)) {
          throw new IllegalStateException("timed out closing a connection");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
