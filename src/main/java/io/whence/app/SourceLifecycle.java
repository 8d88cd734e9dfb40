package io.whence.app;

import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.source.LogSource;
import java.util.Optional;

/**
 * Opens and closes a source. One thread at a time calls {@link #open} once and then {@link #close}
 * once, even if opening failed partway.
 */
public interface SourceLifecycle extends AutoCloseable {
  String name();

  /** Returns the configuration key that startup errors for this source refer to. */
  String setting();

  /** Opens the source and loads its logs. May block on I/O for a long time. */
  LogSource open() throws Exception;

  /**
   * Returns the source's committed offsets, if it stores any. They are opened after the source and
   * closed before it.
   */
  default Optional<GroupOffsets> groupOffsets() {
    return Optional.empty();
  }

  /**
   * Creates the record decoder of the opened source, or returns empty if it has no Schema Registry.
   */
  default Optional<RecordDecoder> decoder() throws Exception {
    return Optional.empty();
  }

  /** Closes the source; its logs are durable when it returns. */
  @Override
  void close() throws Exception;
}
