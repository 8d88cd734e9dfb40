package io.whence.source;

import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A source that owns and writes its logs. Thread safety: thread-safe.
 *
 * <p>Internal topics are written through {@link InternalTopic} only; {@link #createTopic}, {@link
 * #deleteTopic}, {@link #append} and {@link #trim} refuse their names with {@code INTERNAL_TOPIC}.
 */
public interface WritableLogSource extends LogSource, SourceWriter {
  @Override
  default Optional<SourceWriter> writer() {
    return Optional.of(this);
  }

  /**
   * Returns a topic that only the server writes, if it exists.
   *
   * @param name an internal name, by {@link io.whence.model.TopicName#isInternal}
   */
  Optional<InternalTopic> internalTopic(String name);

  /**
   * Makes a topic that only the server writes; durable when it returns. One that exists is returned
   * as it is, whatever its partitions and settings.
   *
   * @param name an internal name, by {@link io.whence.model.TopicName#isInternal}
   * @param config settings by Kafka's names; unknown ones and bad values are refused
   */
  InternalTopic createInternalTopic(String name, int partitionCount, Map<String, String> config);

  /** Advances one log start offset durably, and returns the resulting offset. */
  long trim(TopicPartition partition, long beforeOffset);

  @Override
  default List<CompletableFuture<Long>> trim(List<Trim> trims, Cancellation cancellation) {
    List<CompletableFuture<Long>> results = new ArrayList<>();
    for (Trim trim : trims) {
      try {
        cancellation.check();
        results.add(CompletableFuture.completedFuture(trim(trim.partition(), trim.beforeOffset())));
      } catch (RuntimeException e) {
        results.add(CompletableFuture.failedFuture(e));
      }
    }
    return results;
  }
}
