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
 * @param openTransaction whether an open transaction may hold back records of a read-committed
 *     window
 * @param futureTimestamp whether the record at a start offset is dated in the future, so that older
 *     records may follow it
 */
public record Marks(
    boolean deletedRecords,
    long untimedRecords,
    boolean bounded,
    Optional<Duration> staleness,
    Optional<Duration> compactionCheckAge,
    boolean openTransaction,
    boolean futureTimestamp) {
  public Marks(
      boolean deletedRecords,
      long untimedRecords,
      boolean bounded,
      Optional<Duration> staleness,
      Optional<Duration> compactionCheckAge) {
    this(deletedRecords, untimedRecords, bounded, staleness, compactionCheckAge, false, false);
  }

  static Marks of(TimestampAnswer answer) {
    return new Marks(
        answer.getStartCut(),
        answer.getUntimedCount(),
        answer.hasBounded(),
        Fields.duration(answer.hasStalenessMs(), answer.getStalenessMs()),
        Fields.duration(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs()),
        false,
        answer.getFutureTimestamp());
  }

  static Marks of(WindowAnswer answer) {
    return new Marks(
        answer.getStartCut(),
        answer.getUntimedCount(),
        answer.hasBounded(),
        Fields.duration(answer.hasStalenessMs(), answer.getStalenessMs()),
        Fields.duration(answer.hasCompactionCheckAgeMs(), answer.getCompactionCheckAgeMs()),
        answer.getOpenTransaction(),
        false);
  }
}
