package io.whence.commit.reset;

import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.resolve.LogView;
import org.jspecify.annotations.Nullable;

/**
 * What a reset changes for a group that has committed something. A count beyond the scan budget is
 * {@link UnreadRecords#UNCOUNTED}. Thread safety: immutable.
 *
 * @param recordsSkipped how many records the group would not get to see
 * @param recordsReplayed how many records the group would see again
 * @param nextUnread the record that the group would read next without the reset; null when there is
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
