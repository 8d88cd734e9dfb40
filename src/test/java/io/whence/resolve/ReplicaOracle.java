package io.whence.resolve;

import io.whence.log.follower.FollowedLog;
import io.whence.testkit.GeneratedPartition;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.OracleRecord;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Compares every kind of query on a replica of a {@link GeneratedPartition} with brute force. */
public final class ReplicaOracle {
  private ReplicaOracle() {}

  public static void assertExact(FollowedLog log, GeneratedPartition leader, Random random) {
    assertExact(log, leader, Set.of(), random);
  }

  static void assertExact(
      FollowedLog log, GeneratedPartition leader, Set<Long> compacted, Random random) {
    long start = log.firstOffset();
    long end = log.position().nextOffset();
    log.applyLeaderOffsets(leader.offsets(start, end));
    LeaderHistory history = leader.historyUpTo(end);
    List<OracleRecord> records =
        history.records().stream().filter(record -> !compacted.contains(record.offset())).toList();
    RandomLog expected =
        new RandomLog(
            List.of(new RandomLog.Segment(start)),
            records,
            start,
            end,
            end,
            history.firstOpenOffset(),
            4096);
    new RandomQueries(log.snapshot(), expected.oracle(), expected, random.nextLong())
        .withEvictedTimelines()
        .checkAll();
  }
}
