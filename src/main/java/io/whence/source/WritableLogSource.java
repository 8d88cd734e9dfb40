package io.whence.source;

import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A source that owns and writes its logs. Thread-safe.
 *
 * <p>Internal topics are written through {@link InternalTopic} only; {@link #createTopic}, {@link
 * #deleteTopic}, {@link #append} and {@link #trim} reject internal topics with {@code
 * INTERNAL_TOPIC}.
 */
public interface WritableLogSource extends LogSource, SourceWriter {
  @Override
  default Optional<SourceWriter> writer() {
    return Optional.of(this);
  }

  /**
   * Returns an internal topic, if it exists.
   *
   * @param name must satisfy {@link io.whence.model.TopicName#isInternal}
   */
  Optional<InternalTopic> internalTopic(String name);

  /**
   * Creates an internal topic durably. An existing topic is returned unchanged, even if its
   * partition count or settings differ.
   *
   * @param name must satisfy {@link io.whence.model.TopicName#isInternal}
   * @param config the topic's settings, keyed by Kafka's setting names; unknown names and invalid
   *     values are rejected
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
