package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the records and group offsets that a baseline contains. */
final class Workload {
  private static final Instant START = Instant.parse("2024-03-01T00:00:00Z");
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private Workload() {}

  static void fillBroker(KafkaBroker broker) throws ExecutionException, InterruptedException {
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "orders", 2);
      produce(broker, 0, 30);
      TopicPartition first = new TopicPartition("orders", 0);
      admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(2))).all().get();
      admin
          .alterConsumerGroupOffsets("billing", Map.of(first, new OffsetAndMetadata(20, "note")))
          .all()
          .get();
    }
  }

  /**
   * Produces one record per day and partition in three-day transactions, and aborts every fourth.
   */
  static void produce(KafkaBroker broker, int fromDay, int toDay) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "transactional.id", "orders");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (int first = fromDay; first < toDay; first += 3) {
        producer.beginTransaction();
        for (int day = first; day < first + 3; day++) {
          for (int partition = 0; partition < 2; partition++) {
            producer.send(
                new ProducerRecord<>(
                    "orders", partition, timestamp(day).toEpochMilli(), "k" + day, "v" + day));
          }
        }
        producer.flush();
        if (first % 12 == 9) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
  }

  static void addCaughtUpGroup(KafkaBroker broker) throws ExecutionException, InterruptedException {
    TopicPartition partition = new TopicPartition("orders", 0);
    try (Admin admin = broker.admin()) {
      var ends = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
      var end = new OffsetAndMetadata(ends.partitionResult(partition).get().offset());
      admin.alterConsumerGroupOffsets("current", Map.of(partition, end)).all().get();
    }
  }

  static void beforeStop(Deployment deployment) {
    run(
        deployment,
        """
        create --topic orders --partitions 3 --config retention.ms=-1 --config index.interval.bytes=128
        create --topic recreated --config retention.ms=-1
        """);
    append(deployment, 0, 30);
    run(
        deployment,
        """
        commit billing orders:0=12 orders:1=5 --atomic --request-id first --writer alice
        commit billing orders:0=20 --metadata note --leader-epoch 0 --writer bob
        reset billing --topic orders:1 --to-offset 3 --apply --writer carol
        commit fenced orders:0=15 --writer-epoch 7 --writer alice
        commit stale orders:0=1 recreated:0=0 --writer alice
        commit deleted orders:0=1 --writer alice
        offsets deleted --delete --yes
        delete --topic recreated --yes
        create --topic recreated --config retention.ms=-1 --config message.timestamp.type=LogAppendTime
        trim --topic orders --partition 0 --before-offset 10 --yes
        """);
  }

  static void beforeKill(Deployment deployment) {
    run(deployment, "trim --topic orders --partition 1 --before-offset 2 --yes");
    append(deployment, 30, 39);
    run(deployment, "commit billing orders:0=25 --request-id last --writer alice");
  }

  private static void append(Deployment deployment, int fromDay, int toDay) {
    for (int day = fromDay; day < toDay; day++) {
      for (int partition = 0; partition < 2; partition++) {
        run(
            deployment,
            "append --topic orders --partition %d --key k%d --value v%d --timestamp %s --compression %s"
                .formatted(partition, day, day, timestamp(day), CODECS.get(day % CODECS.size())));
      }
    }
  }

  /** Every fifth record is out of order. Segments roll after seven days by default. */
  private static Instant timestamp(int day) {
    return START.plus(Duration.ofDays(day)).minus(Duration.ofHours(day % 5 == 4 ? 60 : 0));
  }

  private static void run(Deployment deployment, String commands) {
    for (String command : commands.lines().toList()) {
      CliResult result = deployment.run(command + " --source embedded");
      assertThat(result.exitCode()).as(result.toJson()).isZero();
    }
  }
}
