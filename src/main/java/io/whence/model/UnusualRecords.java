package io.whence.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the records that have one kind of timestamp anomaly, such as a missing or future
 * timestamp. Immutable.
 *
 * @param firstOrNull the record with the lowest offset; null if there is none
 * @param lastOrNull the record with the highest offset; null if there is none
 */
public record UnusualRecords(
    long count, @Nullable RecordStamp firstOrNull, @Nullable RecordStamp lastOrNull) {
  public static final UnusualRecords NONE = new UnusualRecords(0, null, null);

  public UnusualRecords {
    if (count < 0
        || (count == 0) != (firstOrNull == null)
        || (count == 0) != (lastOrNull == null)) {
      throw new IllegalArgumentException(
          "count "
              + count
              + " is inconsistent with first record "
              + firstOrNull
              + " and last record "
              + lastOrNull);
    }
  }

  public Optional<RecordStamp> first() {
    return Optional.ofNullable(firstOrNull);
  }

  public Optional<RecordStamp> last() {
    return Optional.ofNullable(lastOrNull);
  }
}
