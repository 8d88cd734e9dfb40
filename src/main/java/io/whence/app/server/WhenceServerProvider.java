package io.whence.app.server;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.quarkus.arc.Arc;
import io.quarkus.grpc.runtime.config.GrpcClientConfiguration;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.quarkus.grpc.spi.GrpcBuilderProvider;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownContext;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.app.threads.EventLoopExecutor;
import io.whence.grpc.GrpcContexts;
import io.whence.grpc.HealthWatches;
import io.whence.grpc.PeerGrpcService;
import io.whence.grpc.StreamDeadlines;
import io.whence.ops.CallMetrics;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Builds the gRPC server for Quarkus, using grpc-java with Netty on the Vert.x event loops. A
 * custom builder is needed to set options that Quarkus does not expose, and to drain the server at
 * shutdown. ServiceLoader creates this class, so it looks up its CDI beans itself. Immutable.
 */
public final class WhenceServerProvider implements GrpcBuilderProvider<RegisteringServerBuilder> {
  private static final int RESET_WINDOW_SECONDS = 30;
  private static final int HANDSHAKE_SECONDS = 20;

  @Override
  public boolean providesServer(GrpcServerConfiguration configuration) {
    return true;
  }

  @Override
  public ServerBuilder<RegisteringServerBuilder> createServerBuilder(
      Vertx vertx, GrpcServerConfiguration configuration, LaunchMode launchMode) {
    GrpcServerHandle handle = Arc.container().instance(GrpcServerHandle.class).get();
    VertxInternal internal = (VertxInternal) vertx;
    ConnectionLogFilter.install();
    try {
      // Load the validated configuration before binding, so that the server never listens on a
      // forbidden address.
      GrpcConfig grpc = Arc.container().instance(CheckedConfig.class).get().values().grpc();
      NettyServerBuilder builder =
          builder(
              new InetSocketAddress(grpc.host(), grpc.port()),
              grpc,
              Arc.container().instance(CallMetrics.class).get(),
              internal);
      OpenConnections connections = Arc.container().instance(OpenConnections.class).get();
      builder.channelFactory(
          connections.withConnectionTracking(internal.transport().serverChannelFactory(false)));
      // The interceptor added last runs first.
      Arc.container().instance(Tracing.class).get().interceptor().ifPresent(builder::intercept);
      addPeerService(builder);
      GrpcTls tls = Arc.container().instance(GrpcTls.class).get();
      tls.context().ifPresent(builder::sslContext);
      handle.setSecurity(tls.mode());
      return new RegisteringServerBuilder(builder, handle);
    } catch (RuntimeException e) {
      handle.setFailure(e);
      throw e;
    }
  }

  /**
   * Returns a builder with the settings that are common to the main server and the temporary server
   * of {@link WarmUpTransport}.
   */
  static NettyServerBuilder builder(
      InetSocketAddress address, GrpcConfig grpc, CallMetrics metrics, VertxInternal vertx) {
    NettyServerBuilder builder = NettyServerBuilder.forAddress(address);
    configureLimits(builder, grpc);
    configureKeepAlive(builder, grpc);
    EventLoopExecutor executor = Arc.container().instance(EventLoopExecutor.class).get();
    return builder
        .bossEventLoopGroup(vertx.getAcceptorEventLoopGroup())
        .workerEventLoopGroup(vertx.getEventLoopGroup())
        .executor(executor)
        .addTransportFilter(GrpcContexts.connectionFilter())
        .addStreamTracerFactory(new CallStatuses(metrics))
        .intercept(Arc.container().instance(HealthWatches.class).get())
        .intercept(new StreamDeadlines(executor))
        .intercept(GrpcContexts::recordCaller);
  }

  /**
   * In a Whence cluster, adds the internal service that the nodes use to call each other. It is not
   * registered through Quarkus, so that gRPC reflection and health checks do not list it.
   */
  private static void addPeerService(NettyServerBuilder builder) {
    if (Arc.container().instance(CheckedConfig.class).get().values().cluster().name().isPresent()) {
      builder.addService(
          PeerGrpcService.bind(
              Arc.container().instance(Dispatcher.class).get(),
              Arc.container().instance(Operations.class).get().peerRoutes()));
    }
  }

  private static void configureLimits(NettyServerBuilder builder, GrpcConfig grpc) {
    builder
        .maxInboundMessageSize((int) grpc.maxInboundMessageSize().asLongValue())
        .maxInboundMetadataSize((int) grpc.maxInboundMetadataSize().asLongValue())
        .flowControlWindow((int) grpc.flowControlWindow().asLongValue())
        .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
        .maxConcurrentCallsPerConnection(grpc.maxConcurrentCallsPerConnection())
        .maxRstFramesPerWindow(grpc.maxResetsPerConnection(), RESET_WINDOW_SECONDS);
  }

  private static void configureKeepAlive(NettyServerBuilder builder, GrpcConfig grpc) {
    builder
        .keepAliveTime(grpc.keepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(grpc.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveTime(grpc.permitKeepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxConnectionAge(grpc.maxConnectionAge().toMillis(), TimeUnit.MILLISECONDS)
        .maxConnectionAgeGrace(grpc.maxConnectionAgeGrace().toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void startServer(Server server) throws Exception {
    server.start();
  }

  @Override
  public void postStartup(Server server, ShutdownContext shutdown) {
    // ServerLifecycle drains the server.
  }

  @Override
  public void devModeReload(
      List<ServerServiceDefinition> services,
      Map<String, ServerMethodDefinition<?, ?>> methods,
      List<ServerInterceptor> interceptors,
      ShutdownContext shutdown) {
    throw new IllegalStateException("live reload is not supported; restart the server");
  }

  @Override
  public boolean serverAlreadyExists() {
    return false;
  }

  @Override
  public String serverInfo(String host, int port, GrpcServerConfiguration configuration) {
    return "Whence gRPC server";
  }

  @Override
  public boolean providesChannel(GrpcClientConfiguration configuration) {
    return false;
  }

  @Override
  public String resolver() {
    return "dns";
  }

  @Override
  public ManagedChannelBuilder<?> createChannelBuilder(
      GrpcClientConfiguration configuration, String target) {
    throw new IllegalStateException("client channels are not supported");
  }

  @Override
  public String channelInfo(GrpcClientConfiguration configuration) {
    return "";
  }
}
