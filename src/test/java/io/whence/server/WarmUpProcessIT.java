package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.SLOW)
class WarmUpProcessIT {
  private static final String RESOLVE_CALLS =
      "whence_calls_seconds_count\\{[^}]*rpc=\"ResolveTimestamp\"[^}]*}";

  @TempDir private Path home;

  @Test
  void startupWarmUp_queriesALargeTopicWithoutAffectingMetrics() throws InterruptedException {
    Path data = home.resolve("data");
    try (ServerProcess server = ServerProcess.start(data);
        Client client = new Client(server.grpcPort())) {
      client.topic("orders", 100, 1_700_000_000_000L);
    }

    try (ServerProcess server = ServerProcess.start(data, "whence.preload.warm-up=8s");
        Client client = new Client(server.grpcPort())) {
      await().atMost(Duration.ofMinutes(1)).until(() -> server.log().contains("lookup warm-up"));

      assertThat(server.log()).containsPattern("lookup warm-up finished: calls=[1-9]");
      client.resolver.resolveTimestamp(
          TimestampLookupFixture.request(TimestampLookupFixture.query("orders", 0)));
      assertThat(server.metric("whence_lookups_total")).as("only the client's lookup").isEqualTo(1);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(server.metric(RESOLVE_CALLS)).isEqualTo(1));
    }
  }
}
