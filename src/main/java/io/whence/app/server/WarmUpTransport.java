package io.whence.app.server;

import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.ops.CallMetrics;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Builds the temporary loopback gRPC server and client that warm up the JVM by running lookups at
 * startup. The temporary server has the same settings and interceptors as the main server, except
 * that it has no TLS or tracing. Thread-safe.
 */
@Singleton
public final class WarmUpTransport {
  private final GrpcConfig config;
  private final GrpcServerHandle handle;
  private final VertxInternal vertx;

  WarmUpTransport(CheckedConfig config, GrpcServerHandle handle, Vertx vertx) {
    this.config = config.values().grpc();
    this.handle = handle;
    this.vertx = (VertxInternal) vertx;
  }

  public NettyServerBuilder server(CallMetrics metrics) {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    NettyServerBuilder builder =
        WhenceServerProvider.builder(anyPort, config, metrics, vertx)
            .channelFactory(vertx.transport().serverChannelFactory(false));
    handle.quarkusInterceptors().forEach(builder::intercept);
    return builder;
  }

  public NettyChannelBuilder client(SocketAddress server) {
    return NettyChannelBuilder.forAddress(server)
        .channelFactory(vertx.transport().channelFactory(false))
        .eventLoopGroup(vertx.getEventLoopGroup())
        .proxyDetector(address -> null)
        .usePlaintext()
        .disableRetry();
  }
}
