package io.whence.app.server;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quarkus.arc.Arc;
import io.quarkus.grpc.runtime.supports.context.GrpcDuplicatedContextGrpcInterceptor;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.ops.CallMetrics;
import jakarta.enterprise.inject.Any;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Builds the temporary loopback gRPC server and client that warm up the JVM at startup. The
 * temporary server has the same settings and interceptors as the main server, except that it has no
 * tracing and requests no client certificate. Thread-safe.
 */
@Singleton
public final class WarmUpTransport {
  private final GrpcConfig config;
  private final GrpcServerHandle handle;
  private final GrpcTls tls;
  private final VertxInternal vertx;

  WarmUpTransport(CheckedConfig config, GrpcServerHandle handle, GrpcTls tls, Vertx vertx) {
    this.tls = tls;
    this.config = config.values().grpc();
    this.handle = handle;
    this.vertx = (VertxInternal) vertx;
  }

  public NettyServerBuilder server(CallMetrics metrics) {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    NettyServerBuilder builder =
        WhenceServerProvider.builder(anyPort, config, metrics, vertx)
            .channelFactory(vertx.transport().serverChannelFactory(false));
    // Quarkus adds this one to each of its services instead of the server.
    builder.intercept(
        Arc.container()
            .instance(GrpcDuplicatedContextGrpcInterceptor.class, Any.Literal.INSTANCE)
            .get());
    handle.quarkusInterceptors().forEach(builder::intercept);
    tls.warmUpContext().ifPresent(builder::sslContext);
    return builder;
  }

  public NettyChannelBuilder client(SocketAddress server) {
    // The peer is this process, and its certificate need not be valid for the loopback address.
    ChannelCredentials credentials =
        tls.context().isEmpty()
            ? InsecureChannelCredentials.create()
            : TlsChannelCredentials.newBuilder()
                .trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
                .build();
    return NettyChannelBuilder.forAddress(server, credentials)
        .channelFactory(vertx.transport().channelFactory(false))
        .eventLoopGroup(vertx.getEventLoopGroup())
        .proxyDetector(address -> null)
        .disableRetry();
  }
}
