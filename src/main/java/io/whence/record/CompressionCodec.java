package io.whence.record;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import org.apache.kafka.common.compress.Compression;

/** How the records of a batch are compressed: bits 0 to 2 of its attributes. */
public enum CompressionCodec {
  NONE(0, Compression.NONE),
  GZIP(1, Compression.gzip().build()),
  SNAPPY(2, Compression.snappy().build()),
  LZ4(3, Compression.lz4().build()),
  ZSTD(4, Compression.zstd().build());

  private static final CompressionCodec[] BY_ID = values();

  private final int id;

  @SuppressWarnings("ImmutableEnumChecker") // Kafka's default codecs are immutable.
  private final Compression compression;

  CompressionCodec(int id, Compression compression) {
    this.id = id;
    this.compression = compression;
  }

  /** Returns the codec's ID in the batch attributes. */
  public int id() {
    return id;
  }

  /**
   * Returns the codec with the given ID.
   *
   * @throws InvalidBatchException if the ID is unknown
   */
  public static CompressionCodec forId(int id) {
    if (id < 0 || id >= BY_ID.length) {
      throw new InvalidBatchException("expected a codec of 0 to 4, found codec " + id);
    }
    return BY_ID[id];
  }

  Compression compression() {
    return compression;
  }

  /**
   * Throws if {@code failure} occurred because the codec's native library could not be loaded. The
   * whole cause chain is inspected, because kafka-clients wraps every codec error.
   *
   * @throws WhenceException {@code UNSUPPORTED} if the library failed to load; the batch itself may
   *     be valid
   */
  public void throwIfLibraryFailedToLoad(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LinkageError) {
        throw libraryLoadError(cause);
      }
    }
  }

  private WhenceException libraryLoadError(Throwable cause) {
    String directory = System.getProperty("java.io.tmpdir");
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "could not load the native library for codec "
            + this
            + ": "
            + cause
            + "; java.io.tmpdir ("
            + directory
            + ") must be writable and not mounted noexec; restart with another directory",
        "path",
        directory);
  }
}
