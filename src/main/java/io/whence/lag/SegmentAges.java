package io.whence.lag;

import com.google.common.cache.Cache;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.remote.ResponsePending;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;

/**
 * Distinguishes a late record from one that is about to expire. Kafka deletes segments in order,
 * each by its largest timestamp, so a record lives at least as long as its predecessor. Its
 * successor proves nothing, because it may start a new segment. Thread-safe.
 */
final class SegmentAges {

  private record Key(TopicPartition partition, long committed, RecordStamp record) {}

  /** Keeps stopped groups from costing a fetch in every poll. */
  private final Cache<Key, Long> predecessorMs =
      HeapShare.ESTIMATES.cache(4, (key, timeMs) -> 175).build();

  /**
   * Another Whence node serves only one round of searches, so the predecessor must be requested
   * before the age of the next unread record is known. Other views read them only if needed.
   */
  static void requestFromPeer(LogView log, long committed, long maxAgeMs) {
    if (maxAgeMs < 0 || log instanceof CombinedView) {
      return;
    }
    try {
      var unused = log.recordAt(Math.max(0, committed - 1));
    } catch (ResponsePending | WhenceException e) {
      // The search is queued. If it is needed, addTo waits for it or sees the failure.
    }
  }

  /** Reads the predecessor of the next unread record if it is older than half of the retention. */
  PartitionLag addTo(PartitionLag lag, TopicPartition partition, LogView log, long maxAgeMs) {
    long ageMs = lag.timeLagMs().orElse(0);
    if (maxAgeMs < 0
        || ageMs <= maxAgeMs / 2
        || lag.status() != LagStatus.BEHIND
        || lag.committed() <= log.bounds().logStartOffset()) {
      return lag;
    }
    Key key = new Key(partition, lag.committed(), lag.nextUnread().orElseThrow());
    Long timestampMs = predecessorMs.getIfPresent(key);
    if (timestampMs == null) {
      try {
        timestampMs = log.recordAt(lag.committed() - 1).map(RecordStamp::timestampMs).orElse(-1L);
      } catch (WhenceException e) {
        if (!RemoteSearch.isIncomplete(e) && e.reason() != ErrorReason.DAMAGED_LOG) {
          throw e;
        }
        return lag; // The record's own age still gives a safe margin.
      }
      predecessorMs.put(key, timestampMs);
    }
    return lag.withSegmentAgeMs(Math.max(0, lag.nowMs() - timestampMs));
  }
}
