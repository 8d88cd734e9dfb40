package io.whence.bench;

import java.util.List;

/**
 * The callers of one system in one configuration, reused for all rounds. Thread safety:
 * single-writer.
 */
public interface Session extends AutoCloseable {
  /** Returns the callers, which run concurrently. */
  List<? extends Caller> callers();

  /** Throws if a response or the stored state was wrong. */
  default void verify() throws Exception {}

  @Override
  void close();
}
