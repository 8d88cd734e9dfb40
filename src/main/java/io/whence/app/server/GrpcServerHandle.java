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

/** The gRPC server that Quarkus started with our builder. Thread safety: thread-safe. */
@Singleton
public class GrpcServerHandle {
  private static final Logger LOG = Logger.getLogger("io.whence.app.GrpcServerHandle");
  private static final int LAST_WORDS_MS = 250;
  private static final int CUT_LIMIT_MS = 1_000;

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

  void built(Server built) {
    server = built;
  }

  void intercepted(ServerInterceptor interceptor) {
    interceptors.add(interceptor);
  }

  /** Returns the interceptors that Quarkus added to the server, in order. */
  List<ServerInterceptor> quarkusInterceptors() {
    return List.copyOf(interceptors);
  }

  void secured(String mode) {
    security = mode;
  }

  /** Returns how its connections are kept from strangers, in a word for the log. */
  public String security() {
    return security;
  }

  void failed(Throwable cause) {
    failure = cause;
  }

  /** Returns why the server doesn't listen; empty if it does. */
  public Optional<String> problem() {
    Throwable cause = failure;
    if (cause != null) {
      Throwable root = cause.getCause() == null ? cause : cause.getCause();
      return Optional.of(String.valueOf(root.getMessage()));
    }
    return port() > 0 ? Optional.empty() : Optional.of("the server did not start");
  }

  /** Returns the port that the server listens on; negative if it doesn't. */
  public int port() {
    Server listening = server;
    return listening == null ? -1 : listening.getPort();
  }

  /**
   * Ends watches of health, refuses new calls, lets those in work end, and cuts what is left after
   * the grace.
   */
  public void drain(Duration grace) throws InterruptedException {
    healthWatches.drain(); // Nobody else ends them.
    Server listening = server;
    if (listening == null
        || listening.shutdown().awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
      return;
    }
    // Calls end, and their clients are told, as far as they read that at once.
    if (listening.shutdownNow().awaitTermination(LAST_WORDS_MS, TimeUnit.MILLISECONDS)) {
      return;
    }
    LOG.infof("closed remaining connections: connections=%d", connections.cut());
    // Else Quarkus waits for it on the loop that has connections to close.
    if (!listening.awaitTermination(CUT_LIMIT_MS, TimeUnit.MILLISECONDS)) {
      LOG.warn("exiting with connections still open");
    }
  }
}
