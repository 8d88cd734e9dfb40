package io.whence.reset;

import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.resolve.LogView;
import org.jspecify.annotations.Nullable;

/**
 * The number of records that a reset makes a group skip or replay. A count is {@link
 * UnreadRecords#UNCOUNTED} if computing it would read more data than the request's scan limit
 * allows. Immutable.
 *
 * @param nextUnread the record that the group would read next without the reset; null if there is
 *     none
 */
public record ResetEffect(
    long recordsSkipped, long recordsReplayed, @Nullable RecordStamp nextUnread) {
  static ResetEffect of(LogView log, long committedOffset, long plannedOffset) {
    RecordStamp next = log.recordAt(committedOffset).orElse(null);
    return new ResetEffect(
        log.countRecords(committedOffset, plannedOffset).orElse(UnreadRecords.UNCOUNTED),
        log.countRecords(plannedOffset, committedOffset).orElse(UnreadRecords.UNCOUNTED),
        next);
  }
}
