package io.whence.lag;

import com.google.common.cache.Cache;
import com.google.common.math.LongMath;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.RecordStamp;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.remote.ResponsePending;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;

/**
 * Distinguishes a late record from one that is about to expire. Kafka deletes segments in order,
 * each by its largest timestamp, so a record lives at least as long as its predecessor. A record
 * that has outlived {@code retention.ms} evidently shares its segment with newer ones, so its
 * successor counts too. Brokers do not report segment boundaries. Thread-safe.
 */
final class SegmentAges {

  private record Key(String topic, long committed, RecordStamp record, boolean expired) {}

  /** Keeps stopped groups from costing a fetch in every poll. */
  private final Cache<Key, Long> newestNeighborMs =
      HeapShare.ESTIMATES.cache(4, (key, timeMs) -> 150).build();

  /**
   * Another Whence node serves only one round of searches, so the neighbors must be requested
   * before the age of the next unread record is known. Other views read them only if needed.
   */
  static void requestFromPeer(LogView log, long committed, long maxAgeMs) {
    if (maxAgeMs < 0 || log instanceof CombinedView) {
      return;
    }
    for (long offset :
        new long[] {Math.max(0, committed - 1), LongMath.saturatedAdd(committed, 1)}) {
      try {
        var unused = log.recordAt(offset);
      } catch (ResponsePending | WhenceException e) {
        // The search is queued. If it is needed, addTo waits for it or sees the failure.
      }
    }
  }

  /** Reads the neighbors of the next unread record if it is older than half of the retention. */
  PartitionLag addTo(PartitionLag lag, String topic, LogView log, long maxAgeMs) {
    long ageMs = lag.timeLagMs().orElse(0);
    if (maxAgeMs < 0 || ageMs <= maxAgeMs / 2 || lag.status() != LagStatus.BEHIND) {
      return lag;
    }
    Key key = new Key(topic, lag.committed(), lag.nextUnread().orElseThrow(), ageMs > maxAgeMs);
    Long newestMs = newestNeighborMs.getIfPresent(key);
    if (newestMs == null) {
      try {
        long offset = lag.committed();
        newestMs =
            Math.max(timestampAt(log, offset - 1), key.expired ? timestampAt(log, offset + 1) : -1);
      } catch (WhenceException e) {
        if (!RemoteSearch.isIncomplete(e) && e.reason() != ErrorReason.DAMAGED_LOG) {
          throw e;
        }
        return lag; // The record's own age still gives a safe margin.
      }
      newestNeighborMs.put(key, newestMs);
    }
    return lag.withSegmentAgeMs(Math.max(0, lag.nowMs() - newestMs));
  }

  private static long timestampAt(LogView log, long offset) {
    return offset < log.bounds().logStartOffset() || offset >= log.bounds().endOffset()
        ? -1
        : log.recordAt(offset).map(RecordStamp::timestampMs).orElse(-1L);
  }
}
