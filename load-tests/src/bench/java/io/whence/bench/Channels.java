package io.whence.bench;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * gRPC channels to the server, shared evenly by the callers. Thread safety: immutable.
 *
 * @param callersEach the number of callers per channel
 */
public record Channels(List<ManagedChannel> all, int callersEach) implements AutoCloseable {
  /** The default number of callers per channel. */
  public static final int CALLERS_EACH = 4;

  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  public Channels {
    all = List.copyOf(all);
  }

  /** Opens one channel per {@link #CALLERS_EACH} callers. */
  public static Channels open(int port, int callers) {
    return open(port, callers, CALLERS_EACH);
  }

  /** Opens one channel per {@code callersEach} callers. */
  public static Channels open(int port, int callers, int callersEach) {
    return new Channels(
        IntStream.range(0, (callers + callersEach - 1) / callersEach)
            .mapToObj(i -> open(port))
            .toList(),
        callersEach);
  }

  private static ManagedChannel open(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .maxInboundMessageSize(MAX_RESPONSE_BYTES)
        .build();
  }

  /** Returns the channel for a caller's index. */
  public ManagedChannel of(int caller) {
    return all.get(caller / callersEach);
  }

  @Override
  public void close() {
    all.forEach(ManagedChannel::shutdownNow);
    try {
      for (ManagedChannel channel : all) {
        if (!channel.awaitTermination(10, TimeUnit.SECONDS)) {
          throw new IllegalStateException("timed out closing a connection");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
