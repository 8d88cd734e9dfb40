package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests fetching from a follower in the client's rack. Broker 2 leads and broker 3 follows. */
@Tag(Tags.SLOW)
class RackIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "replica.selector.class",
          "org.apache.kafka.common.replica.RackAwareReplicaSelector",
          "broker.session.timeout.ms",
          "60000");

  @TempDir private Path directory;
  private final Map<Integer, Long> records = new ConcurrentHashMap<>();
  private final KafkaEvents events =
      new KafkaEvents() {
        @Override
        public void fetchCompleted(String fetcher, int broker, long count, long bytes, long nanos) {
          records.merge(broker, count, Long::sum);
        }
      };

  @Test
  void clientRackMatchesAFollower_fetchesFromFollowerButGetsLogEndFromLeader() throws Exception {
    try (KafkaCluster cluster = KafkaCluster.start(SETTINGS);
        Admin admin = cluster.admin();
        KafkaSourceRig rig =
            KafkaSourceRig.open(
                directory,
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.rack", "rack-3"),
                new StartPoint.OnDemand(),
                ".*",
                Duration.ofMillis(500),
                IndexLimits.DEFAULT,
                events)) {
      KafkaSource source = rig.source();
      KafkaTopics.create(admin, new NewTopic("orders", Map.of(0, List.of(2, 3))));
      write(cluster);
      await().atMost(LIMIT).ignoreExceptions().until(() -> source.topics().size() == 1);
      source.indexing().requestIndex("orders", 0);
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> source.snapshot(PARTITION).unreplicatedPrefix() == null);
      write(cluster);
      assertThat(
              source
                  .replication()
                  .catchUp(List.of(PARTITION), BrokerWaits.inline(Cancellation.NONE))
                  .await()
                  .indefinitely())
          .isEmpty();
      assertThat(source.snapshot(PARTITION).highWatermark()).isEqualTo(2);
      await().atMost(LIMIT).until(() -> records.get(3) >= 2);
      assertThat(records.get(2)).isZero();

      failBrokers(cluster, source);
    }
  }

  private static void failBrokers(KafkaCluster cluster, KafkaSource source) {
    cluster.broker(2).pause();
    await("the replica becomes stale while the leader is paused")
        .atMost(LIMIT)
        .until(() -> stalenessMs(source) > 2_500);
    assertThat(source.health().partitions().failing()).isZero();
    cluster.broker(2).resume();

    cluster.broker(3).kill();
    long killedNanos = System.nanoTime();
    await("the leader takes over")
        .atMost(Duration.ofSeconds(25))
        .until(() -> stalenessMs(source) + 500 < (System.nanoTime() - killedNanos) / 1_000_000);
  }

  private static long stalenessMs(KafkaSource source) {
    return source.logs(PARTITION.topic()).stalenessMs(PARTITION.partition(), source.stalenessMs());
  }

  private static void write(KafkaCluster cluster) throws Exception {
    try (KafkaProducer<String, String> producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "record")).get();
    }
  }
}
