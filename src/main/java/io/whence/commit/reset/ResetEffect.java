package io.whence.commit.reset;

import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.resolve.LogView;
import org.jspecify.annotations.Nullable;

/**
 * The number of records that a reset makes a group skip or replay. A count that would exceed the
 * scan limit is {@link UnreadRecords#UNCOUNTED}. Immutable.
 *
 * @param nextUnread the record that the group would read next without the reset; null if there is
 *     none
 */
public record ResetEffect(
    long recordsSkipped, long recordsReplayed, @Nullable RecordStamp nextUnread) {
  static ResetEffect of(LogView log, long before, long planned) {
    RecordStamp next = log.recordAt(before).orElse(null);
    return new ResetEffect(
        log.count(before, planned).orElse(UnreadRecords.UNCOUNTED),
        log.count(planned, before).orElse(UnreadRecords.UNCOUNTED),
        next);
  }
}
