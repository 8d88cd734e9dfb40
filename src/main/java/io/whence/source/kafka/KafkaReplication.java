package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.KafkaStatistics;
import io.whence.source.MetadataCheck;
import io.whence.source.PartitionsByTopic;
import io.whence.source.ReplicaProgress;
import io.whence.source.Replication;
import io.whence.source.TopicChange;
import io.whence.source.kafka.replica.CatchUp;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.write.TopicChangeWaiter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The {@link Replication} of a Kafka source. Thread-safe. */
record KafkaReplication(KafkaComponents components) implements Replication {
  /** Waits for at most half of the timeout, to leave time for the rest of the request. */
  @Override
  public Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> names, MetadataCheck check, BrokerWait wait) {
    return components.metadataChecks.check(
        names,
        check,
        components.options.timing().brokerTimeout(wait.cancellation()).dividedBy(2),
        wait);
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
    CatchUp catchUp =
        new CatchUp(
            components.logEnds::submit,
            components.admin,
            components.options.timing().brokerTimeout(wait.cancellation()),
            wait);
    PartitionsByTopic.of(partitions)
        .forEachTopic((topic, numbers) -> addToCatchUp(catchUp, topic, numbers));
    return catchUp.confirm();
  }

  private void addToCatchUp(CatchUp catchUp, String topic, int[] partitions) {
    // When a partition moves to another node, its replica is "released": it stays open only for
    // running requests. The replica is first added to the released replicas and then removed from
    // its topic. Reading the topic before the released replicas therefore ensures that the replica
    // is found in at least one of them.
    Optional<FollowedTopic> replicatedTopic = components.topics.find(topic);
    IntStream.Builder unreleased = components.topics.hasReleased() ? IntStream.builder() : null;
    for (int i = 0; unreleased != null && i < partitions.length; i++) {
      int partition = partitions[i];
      components
          .topics
          .released(new TopicPartition(topic, partition))
          .ifPresentOrElse(catchUp::add, () -> unreleased.add(partition));
    }
    replicatedTopic.ifPresent(
        replicas ->
            catchUp.add(replicas, unreleased == null ? partitions : unreleased.build().toArray()));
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
