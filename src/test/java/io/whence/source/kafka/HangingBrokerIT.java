package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.client.ClientFactory;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.admin.TopicFilter;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One broker accepts connections but never responds, so clients must use the other. */
@Tag(Tags.SLOW)
class HangingBrokerIT {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Each client picks a random broker first. With this many, one almost certainly picks the paused
   * one.
   */
  private static final int CLIENTS = 8;

  /** Each retry has an even chance of picking the paused broker again. */
  private static final Duration RETRY_LIMIT = REQUEST_TIMEOUT.multipliedBy(40);

  @TempDir private Path directory;

  @Test
  void oneOfTwoBrokersPaused_everyClientGetsMetadata() throws Exception {
    try (KafkaCluster brokers = KafkaCluster.start(Map.of());
        Admin admin = brokers.admin()) {
      KafkaTopics.create(admin, new NewTopic("orders", Map.of(0, List.of(3))));
      Map<String, Object> client = Map.of("bootstrap.servers", brokers.bootstrapServers());
      brokers.broker(2).pause();
      List<KafkaAdmin> clients =
          Stream.generate(() -> new KafkaAdmin(new ClientFactory(client), REQUEST_TIMEOUT))
              .limit(CLIENTS)
              .toList();
      ExecutorService executor = Executors.newFixedThreadPool(CLIENTS);
      try {
        List<Future<Map<String, KafkaAdmin.Topic>>> responses =
            clients.stream()
                .map(metadataClient -> executor.submit(() -> awaitTopics(metadataClient)))
                .toList();
        for (Future<Map<String, KafkaAdmin.Topic>> response : responses) {
          assertThat(response.get()).containsOnlyKeys("orders");
        }
      } finally {
        executor.shutdownNow();
        clients.forEach(KafkaAdmin::close);
      }
      try (KafkaSourceRig cluster = KafkaSourceRig.open(directory, brokers.bootstrapServers())) {
        await()
            .atMost(RETRY_LIMIT)
            .ignoreExceptions()
            .until(() -> cluster.source().topics().size() == 1);
      }
      brokers.broker(2).resume();
    }
  }

  private static Map<String, KafkaAdmin.Topic> awaitTopics(KafkaAdmin client) {
    KafkaOptions.Topics allTopics =
        new KafkaOptions.Topics(Pattern.compile(".*"), Pattern.compile(""));
    return await()
        .atMost(RETRY_LIMIT)
        .ignoreExceptionsMatching(e -> e.getCause() instanceof TimeoutException)
        .until(
            () ->
                client.topics(
                    new TopicFilter(
                        "prod", allTopics.include(), allTopics.exclude(), Optional.empty())),
            topics -> true);
  }

  @Test
  void configuredTimeouts_overrideTheDefaults() {
    Map<String, Object> configured =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:1",
            "request.timeout.ms",
            "9000",
            "socket.connection.setup.timeout.ms",
            "8000");
    AdminClientConfig client =
        new AdminClientConfig(KafkaAdmin.settings(configured, REQUEST_TIMEOUT));
    assertThat(client.getInt("request.timeout.ms")).isEqualTo(9_000);
    assertThat(client.getInt("default.api.timeout.ms")).isGreaterThan(9_000);
    assertThat(client.getLong("socket.connection.setup.timeout.ms")).isEqualTo(8_000);
    assertThat(client.getLong("socket.connection.setup.timeout.max.ms")).isGreaterThan(8_000);
  }
}
