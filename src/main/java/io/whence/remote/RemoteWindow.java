package io.whence.remote;

import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import java.util.Optional;

/**
 * The result of a time window lookup that fetched records from the partition leader. The window's
 * offset range runs from its first record to its last record, and can also contain records whose
 * timestamps are outside the window.
 *
 * @param recordCount the number of records in the window's offset range
 * @param inWindowCount the number of records in that range whose timestamps are in the window
 * @param scanStart the offset at which the scan started; all records below it are older than the
 *     window
 * @param lateTimes a summary of the timestamps seen while searching for late (out-of-order) records
 */
public record RemoteWindow(
    Optional<RecordStamp> first,
    Optional<RecordStamp> last,
    long recordCount,
    long inWindowCount,
    long scanStart,
    RecordTimes lateTimes) {}
