package io.whence.ops;

import io.whence.source.SourceHealth;
import java.util.Map;

/** The state of the sources, for health checks. Implementations are thread-safe. */
public interface SourceStates {
  /** Returns whether all sources are open and shutdown has not begun. */
  boolean isServing();

  Map<String, SourceHealth> healthByName();
}
