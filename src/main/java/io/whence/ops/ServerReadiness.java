package io.whence.ops;

import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.State;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Decides readiness for both HTTP and gRPC health. The server first becomes ready when no source is
 * loading and at least one is serving. After that, one serving source is enough. Thread-safe.
 */
@Singleton
public class ServerReadiness {
  private final SourceStates states;

  /** Once set, a source that is catching up after an outage no longer fails readiness. */
  private volatile boolean wasReady;

  private volatile BooleanSupplier warmUp = () -> true;

  public ServerReadiness(SourceStates states) {
    this.states = states;
  }

  /**
   * Keeps the server from first becoming ready until {@code isDone} returns true. The supplier is
   * polled only after the sources are ready.
   */
  public void awaitWarmUp(BooleanSupplier isDone) {
    warmUp = isDone;
  }

  public Status check() {
    Map<String, SourceHealth> sources = states.healthByName();
    boolean serving = sources.values().stream().anyMatch(SourceHealth::isServing);
    boolean loading = sources.values().stream().anyMatch(health -> health.state() == State.LOADING);
    boolean ready =
        states.isServing() && serving && (wasReady || (!loading && warmUp.getAsBoolean()));
    if (ready) {
      wasReady = true; // Only ever set to true, so that concurrent checks cannot undo it.
    }
    return new Status(ready, sources);
  }

  /** The result of a check, with the health of each source by name. */
  public record Status(boolean ready, Map<String, SourceHealth> sources) {
    public Status {
      sources = Collections.unmodifiableMap(new TreeMap<>(sources));
    }
  }
}
