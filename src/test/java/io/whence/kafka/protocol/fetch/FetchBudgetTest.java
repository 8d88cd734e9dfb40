package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FetchBudgetTest {
  @Test
  void fetchSizeReducedByTimeouts_growsOnlyAfterFastLargeResponses() {
    FetchBudget budget = new FetchBudget(FetchLimits.DEFAULT);
    for (int i = 0; i < 10; i++) {
      budget.timedOut();
    }
    budget.received(64 << 10, 4_000);
    assertThat(budget.timeoutMs()).isEqualTo(22_000);

    budget.received(0, 500);
    assertThat(budget.timeoutMs()).isEqualTo(5_500);
    assertThat(budget.maxBytes()).isEqualTo(64 << 10);

    for (int i = 0; i < 10; i++) {
      budget.received(budget.maxBytes(), 10);
    }
    assertThat(budget.maxBytes()).isEqualTo(8 << 20);
  }

  @Test
  void kafkaClientConfig_canOnlyLowerFetchSizesAndOnlyRaiseTimeout() {
    assertThat(limits("fetch.max.bytes", "99000000", 1)).isEqualTo(FetchLimits.DEFAULT);
    assertThat(limits("fetch.max.bytes", "1000", 5).maxBytes()).isEqualTo(1000);
    assertThat(limits("max.partition.fetch.bytes", "500", 5).partitionMaxBytes()).isEqualTo(500);
    assertThat(limits("request.timeout.ms", "60000", 5).requestTimeoutMillis()).isEqualTo(60_000);
    assertThat(limits("request.timeout.ms", "100", 60).timeout()).hasSeconds(60);
  }

  private static FetchLimits limits(String key, String value, int timeoutSeconds) {
    return FetchLimits.fromClientSettings(
        Map.of("bootstrap.servers", "127.0.0.1:1", key, value), Duration.ofSeconds(timeoutSeconds));
  }
}
