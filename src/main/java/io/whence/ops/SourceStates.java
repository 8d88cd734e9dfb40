package io.whence.ops;

import io.whence.source.SourceHealth;
import java.util.Map;

/**
 * Provides health checks with the state of each source (a Kafka cluster or other set of topics that
 * the server indexes). Implementations are thread-safe.
 */
public interface SourceStates {
  /** Returns whether all sources are open and shutdown has not begun. */
  boolean isServing();

  Map<String, SourceHealth> healthByName();
}
