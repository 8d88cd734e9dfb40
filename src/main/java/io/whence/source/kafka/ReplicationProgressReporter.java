package io.whence.source.kafka;

import io.whence.source.kafka.replica.FollowedPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports changes in the progress of replication. Not thread-safe. */
final class ReplicationProgressReporter {
  private final String source;
  private final Supplier<List<FollowedPartition>> partitions;
  private final KafkaEvents events;
  private State lastReportedState = new State(0, 0, "");

  ReplicationProgressReporter(
      String source, Supplier<List<FollowedPartition>> partitions, KafkaEvents events) {
    this.source = source;
    this.partitions = partitions;
    this.events = events;
  }

  /**
   * The progress of replication. {@code firstFault} describes the error of the first failing
   * partition, and is empty if no partition is failing.
   */
  private record State(int partitionCount, int caughtUpCount, String firstFault) {}

  void report() {
    List<FollowedPartition> all = partitions.get();
    State current =
        new State(
            all.size(),
            (int) all.stream().filter(FollowedPartition::isCaughtUp).count(),
            all.stream()
                .flatMap(partition -> describeFault(partition).stream())
                .findFirst()
                .orElse(""));
    if (!current.equals(lastReportedState)) {
      lastReportedState = current;
      events.replicationProgressChanged(
          source, current.partitionCount(), current.caughtUpCount(), current.firstFault());
    }
  }

  /** Describes a partition's fault, if it has one. */
  static Optional<String> describeFault(FollowedPartition partition) {
    return partition.fault().map(fault -> partition.partition() + ": " + fault.message());
  }
}
