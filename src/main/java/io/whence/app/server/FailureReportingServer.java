package io.whence.app.server;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Wraps the gRPC server to report a startup failure to the {@link GrpcServerHandle}. Quarkus would
 * only log the failure and continue without gRPC. Thread-safe.
 */
final class FailureReportingServer extends Server {
  private final Server server;
  private final GrpcServerHandle handle;

  FailureReportingServer(Server server, GrpcServerHandle handle) {
    this.server = server;
    this.handle = handle;
  }

  @Override
  public Server start() throws IOException {
    try {
      server.start();
      return this;
    } catch (IOException | RuntimeException e) {
      handle.setFailure(e);
      throw e;
    }
  }

  @Override
  public int getPort() {
    return server.getPort();
  }

  @Override
  public List<? extends SocketAddress> getListenSockets() {
    return server.getListenSockets();
  }

  @Override
  public List<ServerServiceDefinition> getServices() {
    return server.getServices();
  }

  @Override
  public List<ServerServiceDefinition> getImmutableServices() {
    return server.getImmutableServices();
  }

  @Override
  public List<ServerServiceDefinition> getMutableServices() {
    return server.getMutableServices();
  }

  @Override
  public Server shutdown() {
    server.shutdown();
    return this;
  }

  @Override
  public Server shutdownNow() {
    server.shutdownNow();
    return this;
  }

  @Override
  public boolean isShutdown() {
    return server.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return server.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return server.awaitTermination(timeout, unit);
  }

  @Override
  public void awaitTermination() throws InterruptedException {
    server.awaitTermination();
  }
}
