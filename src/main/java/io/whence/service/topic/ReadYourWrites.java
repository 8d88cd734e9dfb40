package io.whence.service.topic;

import io.whence.model.Cancellation;
import io.whence.model.KafkaWait;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.PartitionReads;
import java.util.List;

/**
 * Makes acknowledged appends visible to the RPCs that otherwise use a replica's bounds unconfirmed.
 */
final class ReadYourWrites {
  private ReadYourWrites() {}

  /**
   * Blocks until a writable Kafka source has caught up. Call {@code requireConfirmed} on the
   * result.
   */
  static PartitionReads confirm(
      LogSource source, String topic, List<Integer> partitions, Cancellation cancellation) {
    PartitionReads reads =
        new PartitionReads(source, source.writer().isEmpty(), PartitionReads.ANY_STALENESS);
    if (reads.usesBrokers()) {
      try (KafkaWait unused = KafkaWait.begin()) {
        BrokerWait.block(
            cancellation, wait -> reads.confirm(() -> reads.topic(topic).select(partitions), wait));
      }
    }
    return reads;
  }
}
