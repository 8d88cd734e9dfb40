package io.whence.source.kafka.replica;

import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends non-blocking requests for information about partition leaders and their offsets. Each
 * partition has its own future, so an unreachable leader does not delay the others. Thread-safe.
 *
 * <p>Do not call {@link #listOffsets} for a partition that has no leader, because the admin client
 * would then request metadata thousands of times a second.
 */
public interface Leaders {
  /**
   * Sends one ListOffsets request per leader. The futures fail after the timeout.
   *
   * @param positions what to look up in each partition: the earliest offset, the latest offset, the
   *     largest timestamp, or the first record at or after a non-negative time
   */
  Map<TopicPartition, CompletableFuture<LeaderOffset>> listOffsets(
      Map<TopicPartition, Position> positions, IsolationLevel isolation, Duration timeout);

  /** Returns each topic's leader IDs by partition number, omitting partitions without a leader. */
  Map<String, CompletableFuture<Map<Integer, Integer>>> leaderIds(Collection<String> topics);

  /** Returns the current IDs of topics, using one request. */
  Map<String, CompletableFuture<TopicId>> topicIds(Collection<String> topics);
}
