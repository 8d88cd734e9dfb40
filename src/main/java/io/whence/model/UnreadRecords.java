package io.whence.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The records that a reader gets to see from an offset on. Thread safety: immutable.
 *
 * @param recordCount how many there are, or {@link #UNCOUNTED}
 * @param first the first of them; null when there is none
 * @param maxTimestampMs the largest timestamp of them, in epoch milliseconds; negative when none
 *     has one or it is unknown
 */
public record UnreadRecords(long recordCount, @Nullable RecordStamp first, long maxTimestampMs) {
  /** The count of records that exceed the scan budget. */
  public static final long UNCOUNTED = -1;

  /** Nothing was fetched, so even the first record is unknown. */
  public static final UnreadRecords UNKNOWN = new UnreadRecords(UNCOUNTED, null, -1);

  /** No records. */
  public static final UnreadRecords NONE = new UnreadRecords(0, null, -1);

  /** Rejects a first record of none, and none of some. */
  public UnreadRecords {
    if (recordCount != UNCOUNTED && (recordCount < 0 || (recordCount == 0) != (first == null))) {
      throw new IllegalArgumentException(recordCount + " records with the first at " + first);
    }
  }

  public Optional<RecordStamp> firstRecord() {
    return Optional.ofNullable(first);
  }
}
