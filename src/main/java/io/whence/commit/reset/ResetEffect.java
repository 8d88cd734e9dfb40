package io.whence.commit.reset;

import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.resolve.LogView;
import org.jspecify.annotations.Nullable;

/**
 * How a reset changes what a group consumes. A count beyond the scan budget is {@link
 * UnreadRecords#UNCOUNTED}. Thread safety: immutable.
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
