package io.whence.cli.serverless;

import io.whence.service.call.OpenSources;
import java.util.regex.Pattern;

/**
 * The Kafka cluster or log directories that a command accesses without a Whence server. It can be
 * reopened after it is closed.
 */
interface LocalSource extends AutoCloseable {
  /** Blocks until the source can serve the matching topics, and consumer groups if required. */
  OpenSources open(Pattern topics, boolean withGroups, LocalThreads threads)
      throws InterruptedException;

  /** Makes the source writable the next time it is opened. Read-only sources ignore this call. */
  default void allowAppends() {}

  @Override
  default void close() {}
}
