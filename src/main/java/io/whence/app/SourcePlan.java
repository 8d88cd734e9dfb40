package io.whence.app;

import java.util.List;

/** The server's configured sources. Thread-safe. */
public interface SourcePlan {
  /** Returns the sources to open, in order. */
  List<SourceLifecycle> sources();
}
