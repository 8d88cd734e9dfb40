package io.whence.app;

import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.whence.app.config.CheckedConfig;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.model.WhenceException;
import io.whence.ops.PeerMetrics;
import io.whence.service.peer.PeerChannel;
import io.whence.service.peer.Peers;
import io.whence.source.LogSource;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Creates the clients for the other nodes of the Whence cluster (peers), and pings those nodes
 * while the server runs. Thread-safe.
 */
@Singleton
class PeerLifecycle {
  private static final Duration PING_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

  private final ScheduledExecutorService scheduler =
      new PeriodicThread(new NamedThreads("whence-peers"));
  private final boolean clustered;
  private final Peers peers;

  PeerLifecycle(CheckedConfig config, PeerChannel.Factory channels, PeerMetrics metrics) {
    clustered = config.values().cluster().name().isPresent();
    peers = clustered ? new Peers(channels, metrics, PING_TIMEOUT) : Peers.NONE;
  }

  @Produces
  @Singleton
  Peers peers() {
    return peers;
  }

  void onStart(@Observes StartupEvent event, Sources sources) {
    if (clustered) {
      var unused =
          scheduler.scheduleWithFixedDelay(
              () -> openSources(sources).forEach(peers::refresh),
              0,
              PING_INTERVAL.toMillis(),
              TimeUnit.MILLISECONDS);
    }
  }

  private static List<LogSource> openSources(Sources sources) {
    try {
      return sources.sources().catalog().all();
    } catch (WhenceException e) {
      return List.of(); // The server is starting or stopping.
    }
  }

  /** Closes the peer clients. It runs last at shutdown, after in-flight calls have finished. */
  void onStop(@Observes @Priority(Integer.MAX_VALUE) ShutdownEvent event) {
    scheduler.shutdownNow();
    peers.close();
  }
}
