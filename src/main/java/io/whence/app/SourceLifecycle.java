package io.whence.app;

import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.source.LogSource;
import java.util.Optional;

/**
 * Opens and closes a source, which is a Kafka cluster, an archive of broker log directories, or
 * Whence's embedded log storage. The server calls {@link #open} once and later {@link #close} once,
 * never concurrently. It calls {@link #close} even if {@link #open} failed.
 */
public interface SourceLifecycle extends AutoCloseable {
  String name();

  /** Returns the configuration key that startup errors for this source refer to. */
  String setting();

  /** Opens the source and loads its logs. May block on I/O for a long time. */
  LogSource open() throws Exception;

  /**
   * Returns the source's committed offsets, if the source stores any. The offset store is opened
   * after the source and closed before the source.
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

  /** Closes the source. When this method returns, the source's logs have been flushed to disk. */
  @Override
  void close() throws Exception;
}
