package io.whence.record;

import org.jspecify.annotations.Nullable;

/**
 * The type of a control batch. The key of its single record is an int16 version and an int16 type:
 * 0 is abort, 1 is commit, and other types belong to the metadata log.
 */
public enum ControlMarker {
  ABORT,
  COMMIT,
  /** Not a transaction marker. */
  OTHER;

  private static final int KEY_BYTES = 2 * Short.BYTES;

  /**
   * Reads the marker of a control batch.
   *
   * @param cursor the cursor to read the record with; this method releases it
   * @return the marker; {@link #OTHER} if compaction removed it
   * @throws InvalidBatchException if the record or its key is malformed
   */
  public static ControlMarker of(RecordBatch batch, RecordCursor cursor) {
    try {
      cursor.reset(batch);
      return cursor.next() ? ofKey(cursor.key()) : OTHER;
    } finally {
      cursor.release();
    }
  }

  private static ControlMarker ofKey(byte @Nullable [] key) {
    if (key == null || key.length < KEY_BYTES) {
      throw new InvalidBatchException(
          "expected a control record key of "
              + KEY_BYTES
              + " bytes, found "
              + (key == null ? "none" : key.length + " bytes"));
    }
    int type = (short) ((key[2] << Byte.SIZE) | (key[3] & 0xFF));
    return switch (type) {
      case 0 -> ABORT;
      case 1 -> COMMIT;
      default -> OTHER;
    };
  }
}
