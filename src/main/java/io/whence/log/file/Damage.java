package io.whence.log.file;

import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;

/**
 * Describes a part of a log that cannot be read because it is corrupt, missing or in an unsupported
 * format. Immutable.
 *
 * @param range the offsets that may be affected
 * @param position the byte position in the file
 * @param expected a description of what should be at that position
 * @param found a description of what is actually there
 * @param olderFormat whether the data is intact but predates message format v2
 */
public record Damage(
    OffsetRange range,
    String path,
    long position,
    String expected,
    String found,
    boolean olderFormat) {
  /** Describes corrupt or missing data. */
  public Damage(OffsetRange range, String path, long position, String expected, String found) {
    this(range, path, position, expected, found, false);
  }

  /** Returns a copy with a different range of affected offsets. */
  public Damage withRange(OffsetRange affectedRange) {
    return new Damage(affectedRange, path, position, expected, found, olderFormat);
  }

  public WhenceException toException() {
    if (olderFormat) {
      return WhenceException.of(
          ErrorReason.UNSUPPORTED_FORMAT,
          this + "; message formats before Kafka 0.11 are not supported",
          "path",
          path,
          "position",
          position,
          "expected",
          expected,
          "found",
          found);
    }
    String offsets = "[" + range.startOffset() + ", " + range.endOffset() + ")";
    String summary = "the result may depend on offsets " + offsets + ", which are unreadable";
    return StorageFailures.corruption(summary, path, position, expected, found);
  }

  @Override
  public String toString() {
    return describe(path, position, expected, found);
  }

  static String describe(String path, long position, String expected, String found) {
    return path + " at byte " + position + ": expected " + expected + ", found " + found;
  }
}
