package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * A cluster behind {@link SlowLink}s, for {@code load-tests/cli --delay}. Record {@code i} of each
 * partition has the timestamp 2024-03-09T02:00Z plus {@code i} minutes.
 */
public final class DistantCluster {
  public static final long START_MS = Instant.parse("2024-03-09T02:00:00Z").toEpochMilli();

  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required";
  private static final byte[] VALUE = ("{\"note\":\"" + "x".repeat(989) + "\"}").getBytes(UTF_8);

  private DistantCluster() {}

  /**
   * Prints the links' addresses and the class path of Kafka's tools. Each input line then sets the
   * round-trip time in milliseconds and the bytes per second, and is answered with the number of
   * connections so far.
   *
   * @param args a directory for {@code client.properties}, and "secure" for three brokers with TLS
   *     and SCRAM or "plain" for one broker whose requests are logged to {@code requests.log}
   */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    boolean secure = args[1].equals("secure");
    List<SlowLink> links =
        secure ? List.of(new SlowLink(), new SlowLink(), new SlowLink()) : List.of(new SlowLink());
    SlowLink.Distance distance = new SlowLink.Distance();
    links.forEach(link -> link.place(distance));
    Files.writeString(directory.resolve("client.properties"), "");
    try (KafkaCluster cluster =
            KafkaCluster.behindLinks(links, secure ? secure(directory) : Map.of());
        PrintStream log = new PrintStream(directory.resolve("requests.log").toFile(), UTF_8)) {
      if (!secure) {
        links.get(0).observe(request -> log.println(describe(request)));
      }
      populate(cluster);
      System.out.println(
          links.stream().map(link -> "127.0.0.1:" + link.port()).collect(Collectors.joining(","))
              + " "
              + KafkaLibraries.classPath());
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] values = line.split(" ", 2);
        distance.set(Duration.ofMillis(Long.parseLong(values[0])), Long.parseLong(values[1]));
        System.out.println(links.stream().mapToInt(SlowLink::connections).sum());
      }
    } finally {
      for (SlowLink link : links) {
        link.close();
      }
    }
  }

  private static String describe(SlowLink.Request request) {
    return "%s %s %s %s"
        .formatted(
            System.currentTimeMillis(),
            request.connection(),
            request.header().clientId(),
            request.header().apiKey());
  }

  /** Writes the client's settings, and returns the brokers'. */
  private static Map<String, String> secure(Path directory) throws IOException {
    Map<String, String> settings = new HashMap<>(KafkaSecurity.create(directory).brokerSettings());
    settings.keySet().removeIf(key -> !key.startsWith("ssl."));
    List<String> client =
        new ArrayList<>(
            List.of(
                "security.protocol=SASL_SSL",
                "sasl.mechanism=SCRAM-SHA-256",
                "sasl.jaas.config=" + SCRAM + " username=\"reader\" password=\"reader-secret\";"));
    settings.keySet().stream()
        .filter(key -> key.startsWith("ssl.truststore"))
        .forEach(key -> client.add(key + "=" + settings.get(key)));
    Files.write(directory.resolve("client.properties"), client);
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,LINK:SASL_SSL,CONTROLLER:PLAINTEXT");
    settings.put("listener.name.link.sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("listener.name.link.scram-sha-256.sasl.jaas.config", SCRAM + ";");
    settings.put("offsets.topic.num.partitions", "6");
    return settings;
  }

  private static void populate(KafkaCluster cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("reader", credential, "reader-secret")))
          .all()
          .get();
      createTopic(cluster, "orders", 48, 1_000);
      createTopic(cluster, "live", 48, 100);
      createTopic(cluster, "copies", 48, 0);
      createTopic(cluster, "dead-letters", 1, 400);
      commit(admin, "billing", "orders", 48, 980);
      for (int topic = 0; topic < 10; topic++) {
        createTopic(cluster, "events-" + topic, 6, 100);
        for (int group = 0; group < 6; group++) {
          commit(admin, "app-" + topic + "-" + group, "events-" + topic, 6, 95 - 10 * group);
        }
      }
    }
  }

  /** Commits the same offset in every partition. */
  public static void commit(Admin admin, String group, String topic, int partitions, long offset)
      throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(offset));
    }
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  /** Gives each partition that many records of 1,000 bytes, with keys placed by murmur2. */
  public static void createTopic(KafkaCluster cluster, String topic, int partitions, int records)
      throws Exception {
    try (Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    }
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "linger.ms",
            1_000,
            "max.in.flight.requests.per.connection",
            1);
    int[] counts = new int[partitions];
    try (var producer =
        KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.partitionsFor(topic); // Waits until a broker knows the topic.
      for (int number = 0, sent = 0; sent < partitions * records; number++) {
        byte[] key = ("customer-" + number).getBytes(UTF_8);
        int partition = Utils.toPositive(Utils.murmur2(key)) % partitions;
        if (counts[partition] < records) {
          long timestampMs = START_MS + counts[partition]++ * 60_000L;
          producer.send(new ProducerRecord<>(topic, partition, timestampMs, key, VALUE));
          sent++;
        }
      }
    }
  }
}
