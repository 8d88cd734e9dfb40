package io.whence.app.server;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.whence.grpc.HealthWatches;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Gives access to the gRPC server that Quarkus starts. Thread-safe. */
@Singleton
public class GrpcServerHandle {
  private static final Logger LOG = Logger.getLogger("io.whence.app.GrpcServerHandle");
  private static final int CANCEL_TIMEOUT_MS = 250;
  private static final int CLOSE_TIMEOUT_MS = 1_000;

  private final OpenConnections connections;
  private final HealthWatches healthWatches;

  private final List<ServerInterceptor> interceptors = new CopyOnWriteArrayList<>();

  private volatile @Nullable Server server;
  private volatile String security = "";
  private volatile @Nullable Throwable failure;

  GrpcServerHandle(OpenConnections connections, HealthWatches healthWatches) {
    this.connections = connections;
    this.healthWatches = healthWatches;
  }

  void setServer(Server server) {
    this.server = server;
  }

  void addInterceptor(ServerInterceptor interceptor) {
    interceptors.add(interceptor);
  }

  /** Returns the interceptors that Quarkus added to the server, in order. */
  List<ServerInterceptor> quarkusInterceptors() {
    return List.copyOf(interceptors);
  }

  void setSecurity(String mode) {
    security = mode;
  }

  /** Returns {@code plaintext}, {@code tls} or {@code mutual-tls}. */
  public String security() {
    return security;
  }

  void setFailure(Throwable cause) {
    failure = cause;
  }

  /** Returns why the server is not listening, or empty if it is. */
  public Optional<String> startupError() {
    Throwable cause = failure;
    if (cause != null) {
      Throwable root = cause.getCause() == null ? cause : cause.getCause();
      return Optional.of(String.valueOf(root.getMessage()));
    }
    return port() > 0 ? Optional.empty() : Optional.of("the server did not start");
  }

  /** Returns the bound port, or a negative number if the server is not listening. */
  public int port() {
    Server grpcServer = server;
    return grpcServer == null ? -1 : grpcServer.getPort();
  }

  /**
   * Ends the gRPC health Watch streams, rejects new calls and waits for running ones. After the
   * grace period, cancels the remaining calls and closes the connections.
   */
  public void drain(Duration grace) throws InterruptedException {
    healthWatches.drain(); // Clients never close these streams, which would block the drain.
    Server grpcServer = server;
    if (grpcServer == null
        || grpcServer.shutdown().awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
      return;
    }
    // Cancels the remaining calls. Clients that are reading receive the status.
    if (grpcServer.shutdownNow().awaitTermination(CANCEL_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
      return;
    }
    LOG.infof("closed remaining connections: connections=%d", connections.closeAll());
    // Wait for the connections to close before returning. They are closed on an event loop, and
    // Quarkus would block that event loop as soon as its own shutdown continues.
    if (!grpcServer.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
      LOG.warn("exiting with connections still open");
    }
  }
}
