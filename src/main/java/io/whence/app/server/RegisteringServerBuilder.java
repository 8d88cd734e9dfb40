package io.whence.app.server;

import io.grpc.ForwardingServerBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.whence.grpc.SafeParsing;

/**
 * Wraps the Netty server builder to register the server and its interceptors with the {@link
 * GrpcServerHandle}. Not thread-safe.
 */
public final class RegisteringServerBuilder
    extends ForwardingServerBuilder<RegisteringServerBuilder> {
  private final NettyServerBuilder builder;
  private final GrpcServerHandle handle;

  RegisteringServerBuilder(NettyServerBuilder builder, GrpcServerHandle handle) {
    this.builder = builder;
    this.handle = handle;
  }

  @Override
  protected ServerBuilder<?> delegate() {
    return builder;
  }

  @Override
  public RegisteringServerBuilder addService(ServerServiceDefinition service) {
    builder.addService(SafeParsing.of(service));
    return this;
  }

  @Override
  public RegisteringServerBuilder intercept(ServerInterceptor interceptor) {
    builder.intercept(interceptor);
    handle.addInterceptor(interceptor);
    return this;
  }

  @Override
  public Server build() {
    Server server = new FailureReportingServer(builder.build(), handle);
    handle.setServer(server);
    return server;
  }
}
