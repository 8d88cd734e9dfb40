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
 * before closing it, which never finishes if the client has stopped reading. Thread safety:
 * thread-safe.
 */
@Singleton
class OpenConnections {
  private final Set<Channel> open = ConcurrentHashMap.newKeySet();

  /** Wraps a factory of listening sockets so that their accepted connections are tracked. */
  ChannelFactory<ServerChannel> tracking(ChannelFactory<? extends ServerChannel> factory) {
    return () -> {
      ServerChannel listening = factory.newChannel();
      listening.pipeline().addLast(new Accepting());
      return listening;
    };
  }

  /** Closes all connections, discarding unwritten data, and returns their number. */
  int closeAll() {
    int count = 0;
    for (Channel connection : open) {
      count++;
      connection.eventLoop().execute(() -> close(connection));
    }
    return count;
  }

  /** Bypasses gRPC's handlers, which would flush first. */
  private static void close(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    if (first != null) {
      ChannelFuture unused = first.close();
    }
  }

  /** Registers each accepted connection before gRPC receives it. */
  private final class Accepting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      open.add(connection);
      connection.closeFuture().addListener(closed -> open.remove(connection));
      context.fireChannelRead(connection);
    }
  }
}
