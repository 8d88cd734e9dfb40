package io.whence.remote;

import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import java.util.Optional;

/**
 * The part of a time window that was found by scanning the partition leader.
 *
 * @param recordCount the number of records in the window's offset range
 * @param insideCount the number of records in that range whose timestamps are in the window
 * @param scanStart the offset below which all timestamps precede the window
 * @param lateTimes the timestamps seen while searching for out-of-order records
 */
public record RemoteWindow(
    Optional<RecordStamp> first,
    Optional<RecordStamp> last,
    long recordCount,
    long insideCount,
    long scanStart,
    RecordTimes lateTimes) {}
