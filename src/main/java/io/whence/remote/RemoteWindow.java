package io.whence.remote;

import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import java.util.Optional;

/**
 * The part of a window that was found on the leader.
 *
 * @param recordCount the records of the window's offset range
 * @param insideCount those of them that are in the window
 * @param scanStart every timestamp below this offset precedes the window
 * @param lateTimes the timestamps seen while searching for late records
 */
public record RemoteWindow(
    Optional<RecordStamp> first,
    Optional<RecordStamp> last,
    long recordCount,
    long insideCount,
    long scanStart,
    RecordTimes lateTimes) {}
