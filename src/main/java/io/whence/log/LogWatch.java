package io.whence.log;

/** A subscription to a log's new records. Implementations are thread-safe. */
@FunctionalInterface
public interface LogWatch extends AutoCloseable {
  /** Unsubscribes; idempotent. A callback that has already started may still run. */
  @Override
  void close();
}
