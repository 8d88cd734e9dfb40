package io.whence.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The records that a consumer would receive from a given offset onward. Immutable.
 *
 * @param recordCount the number of records, or {@link #UNCOUNTED}
 * @param first the first record; null if there is none
 * @param maxTimestampMs the largest timestamp, in epoch milliseconds; negative if no record has one
 *     or it is unknown
 */
public record UnreadRecords(long recordCount, @Nullable RecordStamp first, long maxTimestampMs) {
  /**
   * The value of {@code recordCount} if counting the records would fetch more bytes from the broker
   * than the request allows.
   */
  public static final long UNCOUNTED = -1;

  /** The result when no records were fetched, so that even the first record is unknown. */
  public static final UnreadRecords UNKNOWN = new UnreadRecords(UNCOUNTED, null, -1);

  public static final UnreadRecords NONE = new UnreadRecords(0, null, -1);

  /**
   * Checks that {@code first} is present if and only if the count is positive, unless the count is
   * {@link #UNCOUNTED}.
   */
  public UnreadRecords {
    if (recordCount != UNCOUNTED && (recordCount < 0 || (recordCount == 0) != (first == null))) {
      throw new IllegalArgumentException(
          "record count " + recordCount + " is inconsistent with first record " + first);
    }
  }

  public Optional<RecordStamp> firstRecord() {
    return Optional.ofNullable(first);
  }
}
