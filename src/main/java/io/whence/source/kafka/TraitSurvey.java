package io.whence.source.kafka;

import com.google.common.collect.Comparators;
import io.whence.model.TopicPartition;
import io.whence.source.TopicTraits;
import io.whence.source.kafka.admin.CleanupPolicies;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.config.TopicConfig;

/** Determines a topic's traits with DescribeConfigs and DescribeProducers. Blocks. */
final class TraitSurvey {
  /** A partition can list thousands of producers, and most producers write to all partitions. */
  private static final int SAMPLED_PARTITIONS = 8;

  /** An estimate waits for the traits, but does not need them. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private TraitSurvey() {}

  static TopicTraits traits(KafkaAdmin admin, FollowedTopic topic) throws InterruptedException {
    Duration timeout = Comparators.min(MAX_WAIT, admin.timeout());
    int size = Math.min(SAMPLED_PARTITIONS, topic.count());
    Set<TopicPartition> sample =
        IntStream.range(0, size)
            .mapToObj(i -> new TopicPartition(topic.name(), i * topic.count() / size))
            .collect(Collectors.toSet());
    var pendingConfigs = admin.configs(List.of(topic.name()), timeout);
    var producers = admin.await(admin.producers(sample, timeout)).values();
    Map<String, String> config = admin.await(pendingConfigs).values().get(topic.name());
    return new TopicTraits(
        config != null && CleanupPolicies.isCompacted(config),
        producers.values().stream().flatMap(List::stream).anyMatch(TraitSurvey::isTransactional),
        config == null
            ? supportsTieredStorage(admin, sample)
            : Boolean.parseBoolean(config.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)),
        config != null && !producers.isEmpty());
  }

  /** Only a transaction marker gives a producer a coordinator epoch. */
  private static boolean isTransactional(ProducerState producer) {
    return producer.coordinatorEpoch().isPresent()
        || producer.currentTransactionStartOffset().isPresent();
  }

  private static boolean supportsTieredStorage(KafkaAdmin admin, Set<TopicPartition> sample)
      throws InterruptedException {
    Set<TopicPartition> withLeader = admin.awaitLeaders(sample).keySet();
    return !admin.awaitOffsets(withLeader, each -> OffsetSpec.earliestLocal()).isEmpty();
  }
}
