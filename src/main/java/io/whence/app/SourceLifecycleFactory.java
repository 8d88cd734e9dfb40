package io.whence.app;

import java.util.List;

/**
 * Creates a {@link SourceLifecycle} for each source of logs, such as a Kafka cluster, that the
 * server is configured to use. Thread-safe.
 */
public interface SourceLifecycleFactory {
  /** Returns the lifecycles in the order in which their sources should be opened. */
  List<SourceLifecycle> sources();
}
