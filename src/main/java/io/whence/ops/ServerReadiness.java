package io.whence.ops;

import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.State;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Decides readiness for both HTTP and gRPC health. A source is a Kafka cluster or other set of
 * topics that the server indexes. The server first becomes ready when no source is loading and at
 * least one is serving. After that, the server stays ready as long as at least one source is
 * serving. Thread-safe.
 */
@Singleton
public class ServerReadiness {
  private final SourceStates states;

  /**
   * Whether the server has ever been ready. If so, a source that is catching up after an outage
   * does not make the server unready.
   */
  private volatile boolean wasReady;

  private final List<BooleanSupplier> startupSteps = new CopyOnWriteArrayList<>();

  public ServerReadiness(SourceStates states) {
    this.states = states;
  }

  /**
   * Delays the initial readiness of the server until {@code isDone} returns true. The supplier is
   * polled only after the sources are ready and the earlier suppliers have returned true.
   */
  public void delayReadinessUntil(BooleanSupplier isDone) {
    startupSteps.add(isDone);
  }

  public Status check() {
    Map<String, SourceHealth> sources = states.healthByName();
    boolean serving = sources.values().stream().anyMatch(SourceHealth::isServing);
    boolean loading = sources.values().stream().anyMatch(health -> health.state() == State.LOADING);
    boolean ready =
        states.isServing()
            && serving
            && (wasReady
                || (!loading && startupSteps.stream().allMatch(BooleanSupplier::getAsBoolean)));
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
