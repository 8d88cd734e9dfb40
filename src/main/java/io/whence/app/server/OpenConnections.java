package io.whence.app.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks client connections, so that shutdown can force them closed. gRPC flushes a connection
 * before closing it, which never finishes if the client has stopped reading. Thread-safe.
 */
@Singleton
class OpenConnections {
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

  /** Wraps a factory of listening sockets so that their accepted connections are tracked. */
  ChannelFactory<ServerChannel> withConnectionTracking(
      ChannelFactory<? extends ServerChannel> factory) {
    return () -> {
      ServerChannel serverChannel = factory.newChannel();
      serverChannel.pipeline().addLast(new AcceptHandler());
      return serverChannel;
    };
  }

  /** Closes all connections, discarding unwritten data, and returns their number. */
  int closeAll() {
    int count = 0;
    for (Channel connection : connections) {
      count++;
      connection.eventLoop().execute(() -> close(connection));
    }
    return count;
  }

  /**
   * Closes the connection directly, bypassing gRPC's handlers, which would flush pending data
   * first.
   */
  private static void close(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    if (first != null) {
      ChannelFuture unused = first.close();
    }
  }

  /** Registers each accepted connection before gRPC receives it. */
  private final class AcceptHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      connections.add(connection);
      connection.closeFuture().addListener(closed -> connections.remove(connection));
      context.fireChannelRead(connection);
    }
  }
}
