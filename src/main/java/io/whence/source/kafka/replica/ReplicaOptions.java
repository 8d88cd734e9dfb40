package io.whence.source.kafka.replica;

import io.whence.kafka.Bandwidth;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings and callbacks of a {@link FollowedPartition}.
 *
 * @param catchUpLimit limits fetches until the replica has caught up
 * @param backlogOnly whether records written since startup are exempt from that limit, so that the
 *     replica can catch up even if producers write faster
 * @param eventTimes replaces record timestamps with event times; null to store Kafka's timestamps
 * @param truncationListener runs on the fetcher's thread
 */
public record ReplicaOptions(
    Duration maxStaleness,
    Bandwidth catchUpLimit,
    boolean backlogOnly,
    @Nullable EventTimeBatches eventTimes,
    TruncationListener truncationListener,
    LongSupplier nanoTime) {

  /** Receives the end offsets before and after Kafka lost records that the replica had. */
  @FunctionalInterface
  public interface TruncationListener {
    void truncated(long previousEnd, long newEnd);
  }
}
