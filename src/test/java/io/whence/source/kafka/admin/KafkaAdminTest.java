package io.whence.source.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.AdminResults;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.TopicPartition;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KafkaAdminTest {
  /** The client's default timeout of ten minutes would exceed the test's limit. */
  @Test
  @Timeout(60)
  void silentBroker_failsEveryRequestAfterTheSourcesTimeout() throws Exception {
    Duration timeout = Duration.ofMillis(300);
    Set<String> topics = Set.of("orders");
    Set<TopicPartition> partitions = Set.of(new TopicPartition("orders", 0));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        KafkaAdmin admin =
            new KafkaAdmin(
                new ClientFactory(
                    Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + silent.getLocalPort(),
                        "default.api.timeout.ms",
                        "600000")),
                timeout)) {
      Map<String, CompletableFuture<?>> requests =
          Map.of(
              "names", admin.topicNames(),
              "ids", admin.topicIds(topics).get("orders"),
              "leaders", admin.leaderIds(topics).get("orders"),
              "configs", admin.configs(topics, timeout).get("orders"));

      assertThat(requests.values())
          .allSatisfy(
              request ->
                  assertThat(request)
                      .failsWithin(Duration.ofSeconds(30))
                      .withThrowableThat()
                      .withCauseInstanceOf(org.apache.kafka.common.errors.TimeoutException.class));
      assertThat(admin.awaitOffsets(partitions, each -> OffsetSpec.latest())).isEmpty();
      assertThat(admin.awaitSizes(partitions).values()).isEmpty();
    }
  }

  @Test
  void await_separatesSuccessesFromFailuresAndPendingResponses() throws InterruptedException {
    RuntimeException denied = new RuntimeException("denied");
    Map<String, CompletableFuture<Integer>> responses =
        Map.of(
            "done", CompletableFuture.completedFuture(7),
            "failed", CompletableFuture.<Integer>failedFuture(denied).thenApply(n -> n),
            "pending", new CompletableFuture<>());

    var results = AdminResults.await(responses, Deadline.in(Duration.ofMillis(1)));

    assertThat(results.values()).isEqualTo(Map.of("done", 7));
    assertThat(results.failures()).containsOnlyKeys("failed", "pending");
    assertThat(results.failures().get("failed")).isSameAs(denied);
    assertThat(results.failures().get("pending")).isInstanceOf(TimeoutException.class);
  }
}
