package io.whence.source.kafka;

import io.whence.source.kafka.replica.FollowedPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Reports the features that a Kafka cluster lacks, with one warning each. Thread-safe. */
final class BrokerLimitations {
  private static final Logger LOG = Logger.getLogger("io.whence");

  private final String source;
  private final KafkaTopicCache topics;
  private final BooleanSupplier fetchesByName;
  private final CompactionMonitor compactions;

  /** The kinds of warning that have already been logged. */
  private final Set<String> loggedKinds = ConcurrentHashMap.newKeySet();

  BrokerLimitations(
      String source,
      KafkaTopicCache topics,
      BooleanSupplier fetchesByName,
      CompactionMonitor compactions) {
    this.source = source;
    this.topics = topics;
    this.fetchesByName = fetchesByName;
    this.compactions = compactions;
  }

  List<String> warnings() {
    return Stream.of(
            topicIdWarning(), replicationWarning(), compactions.logSizesUnavailableWarning())
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<String> topicIdWarning() {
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

  private Optional<String> replicationWarning() {
    return topics.partitions().stream()
        .filter(FollowedPartition::isUnsupported)
        .flatMap(replica -> replica.fault().stream())
        .findFirst()
        .map(
            fault ->
                ("partitions that cannot be indexed are served from the brokers, without watches,"
                        + " exact histograms or local_only; set whence.kafka.%s.start=never if that"
                        + " is intended. Cause: %s")
                    .formatted(source, fault.message()));
  }

  /** Logs each kind of warning once. */
  void log() {
    log("topic IDs", topicIdWarning());
    log("replication", replicationWarning());
    log("log sizes", compactions.logSizesUnavailableWarning());
  }

  private void log(String kind, Optional<String> warning) {
    if (warning.isPresent() && loggedKinds.add(kind)) {
      LOG.warnf("source '%s': %s", source, warning.get());
    }
  }
}
