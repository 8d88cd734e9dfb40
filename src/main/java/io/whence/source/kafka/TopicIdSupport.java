package io.whence.source.kafka;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Reports that a cluster lacks the topic IDs that detect recreated topics. Thread safety:
 * thread-safe.
 */
final class TopicIdSupport {
  private static final Logger LOG = Logger.getLogger("io.whence");

  private final String source;
  private final KafkaTopicCache topics;
  private final BooleanSupplier fetchesByName;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  TopicIdSupport(String source, KafkaTopicCache topics, BooleanSupplier fetchesByName) {
    this.source = source;
    this.topics = topics;
    this.fetchesByName = fetchesByName;
  }

  Optional<String> warning() {
    if (topics.all().values().stream().anyMatch(topic -> topic.id().isPlaceholder())) {
      return Optional.of(
          "the cluster reports no topic IDs, so Whence cannot detect a recreated topic; after"
              + " recreating one, stop the server and delete this source's directory");
    }
    if (fetchesByName.getAsBoolean()) {
      return Optional.of(
          "the brokers cannot fetch by topic ID (Kafka 3.1), so results for a recreated topic can"
              + " mix old and new records until the next topic refresh");
    }
    return Optional.empty();
  }

  /** Logs each warning once. */
  void log() {
    warning().filter(logged::add).ifPresent(text -> LOG.warnf("source '%s': %s", source, text));
  }
}
