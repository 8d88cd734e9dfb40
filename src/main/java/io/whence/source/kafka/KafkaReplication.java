package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.kafka.Retries;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.KafkaStatistics;
import io.whence.source.MetadataCheck;
import io.whence.source.ReplicaProgress;
import io.whence.source.Replication;
import io.whence.source.Replication.Demand;
import io.whence.source.TopicChange;
import io.whence.source.kafka.write.TopicChangeWaiter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The {@link Replication} of a Kafka source. Thread-safe. */
record KafkaReplication(KafkaComponents components) implements Replication {
  /**
   * Each attempt waits for at most half of the timeout, to leave time for the rest of the request.
   */
  @Override
  public Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> names, MetadataCheck check, BrokerWait wait) {
    Retries.Attempt<String> attempt =
        (topics, timeout) ->
            components.metadataChecks.check(topics, check, timeout.dividedBy(2), wait);
    return check.required()
        ? components.topicRetries.run(names, wait.cancellation(), wait::backOff, attempt)
        : attempt.run(names, components.options.timing().brokerTimeout(wait.cancellation()));
  }

  @Override
  public Uni<List<String>> listTopicNames(BrokerWait wait) {
    return wait.await(
            components.options.timing().brokerTimeout(wait.cancellation()).dividedBy(2),
            components.admin::topicNames,
            List::of)
        .map(
            response -> {
              if (!response.isDone() || response.isCompletedExceptionally()) {
                throw WhenceException.of(
                    ErrorReason.LEADER_UNAVAILABLE,
                    "source '"
                        + components.name
                        + "' cannot list Kafka's topics now; check the brokers and retry",
                    "source",
                    components.name);
              }
              return List.copyOf(response.join());
            });
  }

  @Override
  public void recordDemand(String topic, Demand demand) {
    components.fetchDemand.recordQuery(demand);
  }

  @Override
  public void checkTopicSoon(String topic) {
    components.metadataChecks.checkSoon(topic);
  }

  @Override
  public void awaitChange(TopicChange change, Duration timeout) {
    TopicChangeWaiter.await(components.servedTopics, change, Deadline.in(timeout));
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    return components.confirmations.confirm(partitions, wait);
  }

  @Override
  public Optional<Brokers> brokers() {
    return components.eventTime.isEmpty() ? Optional.of(components.leaders) : Optional.empty();
  }

  @Override
  public List<ReplicaProgress> replicas(Predicate<String> selected) {
    return components.topics.all().values().stream()
        .filter(topic -> selected.test(topic.name()))
        .flatMap(topic -> topic.partitions().stream())
        .map(components.indexer::describe)
        .toList();
  }

  @Override
  public Optional<KafkaStatistics> statistics() {
    return Optional.of(components.statistics);
  }
}
