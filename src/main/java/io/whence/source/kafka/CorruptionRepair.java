package io.whence.source.kafka;

import io.whence.log.DetectedCorruption;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.ReplicaFetchers;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Refetches a replica from the first offset at which a reader found corruption. A replica under
 * repair cannot serve lookups until it has caught up again, so the repair is postponed while the
 * leader is unreachable. Not thread-safe.
 */
final class CorruptionRepair {
  /** A leader counts as reachable if the replica was in sync with it within this time. */
  private static final long MAX_STALENESS_MS = Duration.ofSeconds(5).toMillis();

  private final String source;
  private final Supplier<List<FollowedPartition>> partitions;
  private final ReplicaFetchers fetchers;
  private final KafkaEvents events;

  CorruptionRepair(
      String source,
      Supplier<List<FollowedPartition>> partitions,
      ReplicaFetchers fetchers,
      KafkaEvents events) {
    this.source = source;
    this.partitions = partitions;
    this.fetchers = fetchers;
    this.events = events;
  }

  void check() {
    for (FollowedPartition partition : partitions.get()) {
      OptionalLong from = DetectedCorruption.firstOffset(partition.log().snapshot());
      if (from.isPresent()
          && isLeaderReachable(partition)
          && partition.refetchFrom(from.getAsLong())) {
        fetchers.reposition(partition);
        events.repairStarted(source, partition.partition(), from.getAsLong());
      }
    }
  }

  private static boolean isLeaderReachable(FollowedPartition partition) {
    return partition.fault().isEmpty()
        && partition.isCaughtUp()
        && partition.stalenessMs() < MAX_STALENESS_MS;
  }
}
