package io.whence.cli.serverless;

import io.whence.service.call.OpenSources;
import java.util.regex.Pattern;

/** The one source of a serverless command. It can be opened again after it is closed. */
interface LocalSource extends AutoCloseable {
  /** Blocks until the source can serve the matching topics, and consumer groups if required. */
  OpenSources open(Pattern topics, boolean withGroups, LocalThreads threads)
      throws InterruptedException;

  /** Makes the source writable from its next opening, if it can be. */
  default void allowAppends() {}

  @Override
  default void close() {}
}
