package io.whence.client;

import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import java.time.Duration;
import java.util.Optional;

/**
 * The ways in which a result may differ from a scan of all records ever written.
 *
 * @param deletedRecords whether deleted records could have changed the result
 * @param untimedRecords the partition's records that match no time, because they have no timestamp
 *     or usable event time
 * @param bounded whether the scan stopped early, so that late records may lie outside the offsets
 * @param staleness the time since the server's replica was last known to be complete
 * @param compactionCheckAge for a compacted topic, how long ago the server last checked for removed
 *     records
 */
public record Marks(
    boolean deletedRecords,
    long untimedRecords,
    boolean bounded,
    Optional<Duration> staleness,
    Optional<Duration> compactionCheckAge) {
  static Marks of(TimestampAnswer answer) {
    return new Marks(
        answer.getStartCut(),
        answer.getUntimedCount(),
        answer.hasBounded(),
        Fields.duration(answer.hasStalenessMs(), answer.getStalenessMs()),
        Fields.duration(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs()));
  }

  static Marks of(WindowAnswer answer) {
    return new Marks(
        answer.getStartCut(),
        answer.getUntimedCount(),
        answer.hasBounded(),
        Fields.duration(answer.hasStalenessMs(), answer.getStalenessMs()),
        Fields.duration(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs()));
  }
}
