package io.whence.bench.ondemand;

import io.grpc.ManagedChannel;
import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.WhenceServer;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SlowLink;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/** Runs each query on a new on-demand server, and counts the broker's bytes with a relay. */
public final class OnDemandBenchmark {
  private static final int VALUE_BYTES = 1000;

  private OnDemandBenchmark() {}

  /** The arguments are topic sizes in MB. */
  public static void main(String[] args) throws Exception {
    System.out.println(String.join("; ", Machine.conditions().values()));
    try (SlowLink link = new SlowLink();
        KafkaBroker broker =
            KafkaBroker.start(
                Map.of("advertised.listeners", "PLAINTEXT://127.0.0.1:" + link.port()),
                Machine.SERVER_OPTIONS)) {
      link.forwardTo(Utils.getPort(broker.bootstrapServers()));
      try (WhenceServer server = start(link)) {
        System.out.printf(Locale.ROOT, "%nReady on an empty cluster: %d ms%n%n", server.startMs());
      }
      System.out.println("| topic MB | query | ready ms | query ms | downloaded MB | % of topic |");
      System.out.println("| --: | :-- | --: | --: | --: | --: |");
      for (String size : args) {
        long megabytes = Long.parseLong(size);
        Queries queries =
            new Queries("t" + size, megabytes * 1_000_000 / VALUE_BYTES / Queries.PARTITIONS);
        fill(broker, queries);
        for (var query : queries.all().entrySet()) {
          measure(link, megabytes, query.getKey(), query.getValue());
        }
      }
    }
  }

  private static WhenceServer start(SlowLink link) throws IOException {
    return WhenceServer.start(
        Files.createTempDirectory("data"),
        "whence.embedded.enabled=false",
        "whence.kafka.prod.bootstrap=127.0.0.1:" + link.port(),
        "whence.kafka.prod.start=on-demand");
  }

  /** Counts from the server's start, so that its background fetches are included. */
  private static void measure(
      SlowLink link, long megabytes, String name, Consumer<ManagedChannel> query)
      throws IOException {
    long before = link.downloadedBytes();
    try (WhenceServer server = start(link);
        Channels channels = Channels.open(server.port(), 1)) {
      long startNanos = System.nanoTime();
      query.accept(channels.of(0));
      double downloaded = (link.downloadedBytes() - before) / 1e6;
      System.out.printf(
          Locale.ROOT,
          "| %d | %s | %d | %d | %.2f | %.3f |%n",
          megabytes,
          name,
          server.startMs(),
          (System.nanoTime() - startNanos) / 1_000_000,
          downloaded,
          100 * downloaded / megabytes);
    }
  }

  private static void fill(KafkaBroker broker, Queries queries) throws Exception {
    Machine.progress("writing " + queries.topic());
    byte[] value = new byte[VALUE_BYTES];
    try (Admin admin = broker.admin();
        var producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "linger.ms", 100),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      KafkaTopics.create(admin, queries.topic(), Queries.PARTITIONS);
      for (long offset = 0; offset < queries.records(); offset++) {
        for (int partition = 0; partition < Queries.PARTITIONS; partition++) {
          producer.send(
              new ProducerRecord<>(
                  queries.topic(), partition, Queries.FIRST_MS + offset, null, value));
        }
      }
      producer.flush();
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (int partition = 0; partition < Queries.PARTITIONS; partition++) {
        offsets.put(
            new TopicPartition(queries.topic(), partition),
            new OffsetAndMetadata(queries.committed()));
      }
      admin.alterConsumerGroupOffsets(queries.topic(), offsets).all().get();
    }
  }
}
