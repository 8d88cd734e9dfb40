package io.whence.cli.serverless;

import io.whence.service.call.OpenSources;
import io.whence.source.kafka.BrokerUse;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The Kafka cluster or log directories that a command accesses without a Whence server. It can be
 * reopened after it is closed.
 */
interface LocalSource extends AutoCloseable {
  /**
   * Opens the source and blocks until it can serve the topics that match {@code topics}. If {@code
   * withGroups} is true, consumer group offsets must be available as well.
   */
  OpenSources open(Pattern topics, boolean withGroups, LocalThreads threads)
      throws InterruptedException;

  /** Makes the source writable the next time it is opened. Read-only sources ignore this call. */
  default void allowAppends() {}

  /** Names the connections to open together with the source, instead of on first use. */
  default void connectFor(Set<BrokerUse> uses) {}

  @Override
  default void close() {}
}
