package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderRecords;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.OracleRecord.Kind;
import java.io.IOException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;

/**
 * Simulates a leader's log cleaner: removes random stable records, then compacts the replica.
 * Thread safety: single-writer.
 */
final class LeaderCleaner {
  private final Random random;
  private final Set<Long> removed = new HashSet<>();
  private long endOffset;

  LeaderCleaner(Random random) {
    this.random = random;
  }

  /** Runs one pass and returns the number of removed records. */
  int clean(LeaderHistory leader, FollowedLog log) throws IOException {
    LogSnapshot before = log.snapshot();
    long stable = Math.min(leader.firstOpenOffset(), before.lastStableOffset());
    int removedQuarters = random.nextInt(4);
    int count = 0;
    for (OracleRecord record : leader.records()) {
      boolean isCleanable =
          record.offset() >= before.logStartOffset()
              && record.offset() < stable
              && record.kind() != Kind.CONTROL;
      if (isCleanable && random.nextInt(4) < removedQuarters && removed.add(record.offset())) {
        count++;
      }
    }
    assertThat(log.removeCompactedRecords(new CompactedLeader(removed, new HashSet<>())))
        .hasValue(count);
    endOffset = before.highWatermark();
    return count;
  }

  /** Returns the end of the cleaned offsets, or 0 before the first pass. */
  long endOffset() {
    return endOffset;
  }

  boolean hasRemoved(long offset) {
    return removed.contains(offset);
  }

  /**
   * Records that the offsets at and after {@code fromOffset} will be fetched again, uncompacted.
   */
  void fetchedAgain(long fromOffset) {
    removed.removeIf(offset -> offset >= fromOffset);
  }

  /** Records that the log has restarted empty. */
  void reset() {
    endOffset = 0;
  }

  private record CompactedLeader(Set<Long> removedOffsets, Set<Long> queriedOffsets)
      implements LeaderRecords {
    @Override
    public boolean containsRecord(long offset, long timestampMs) {
      assertThat(queriedOffsets.add(offset)).as("offset %s is queried only once", offset).isTrue();
      return !removedOffsets.contains(offset);
    }

    @Override
    public boolean isStillValid() {
      return true;
    }
  }
}
