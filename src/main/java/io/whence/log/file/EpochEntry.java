package io.whence.log.file;

/**
 * The start of a leader epoch in a log.
 *
 * @param startOffset the first offset that was or will be written in the epoch
 */
public record EpochEntry(int epoch, long startOffset) {
  public EpochEntry {
    if (epoch < 0 || startOffset < 0) {
      throw new IllegalArgumentException(
          "epoch " + epoch + " at offset " + startOffset + ": neither may be negative");
    }
  }
}
