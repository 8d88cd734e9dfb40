package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.HostAndPort;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.ReadRange;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.SlowLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownBrokersIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  /** Without replicas no fetcher runs, so only the topic listing can have found the broker. */
  @Test
  void bootstrapAddressUnreachable_newClientsConnectToTheKnownBrokers() throws Exception {
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin();
        SlowLink bootstrap = new SlowLink();
        var producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
      KafkaTopics.create(admin, "t", 1);
      producer.send(new ProducerRecord<>("t", "value")).get();
      bootstrap.forwardTo(HostAndPort.fromString(broker.bootstrapServers()).getPort());
      Map<String, Object> client = Map.of("bootstrap.servers", "127.0.0.1:" + bootstrap.port());
      try (KafkaSourceRig rig = KafkaSourceRig.open(directory, client, new StartPoint.Never())) {
        KafkaSource source = rig.source();
        await().atMost(LIMIT).until(() -> source.isReady() && !source.topics().isEmpty());

        bootstrap.close();

        TopicPartition partition = new TopicPartition("t", 0);
        IsolationLevel isolation = IsolationLevel.READ_UNCOMMITTED;
        Brokers leaders = source.replication().brokers().orElseThrow();
        var target = new Brokers.Target(partition, source.topic("t").id(), isolation);
        var end = leaders.listOffset(target, Brokers.LATEST, LIMIT);
        leaders.flush();
        assertThat(end.get().offset()).as("a raw client").isEqualTo(1);
        LogSnapshot log =
            BrokerWait.block(Cancellation.NONE, wait -> source.snapshotForRead(partition, wait));
        assertThat(
                KafkaSourceRig.read(
                    source, log, new ReadRange(partition, 0, 1, 1, isolation), Cancellation.NONE))
            .as("a consumer")
            .hasSize(1);
      }
    }
  }
}
