package io.whence.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whence.model.ErrorReason;
import io.whence.service.Operations;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final CallMetrics metrics = new CallMetrics(registry);

  private double appends(String result) {
    return registry.get("whence.appends").tag("result", result).counter().count();
  }

  @Test
  void everyPublicRpc_hasItsOwnRpcLabel() {
    // Operations has one public field per RPC, named after it.
    assertThat(Stream.of(Operations.class.getFields()).map(field -> field.getName()))
        .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
        .containsExactlyInAnyOrderElementsOf(CallMetrics.RPCS);
  }

  @Test
  void appendCounters_startAtZeroAndCountByResult() {
    assertThat(appends("appended")).isZero();
    assertThat(appends("storage_full")).isZero();

    metrics.onAppends("appended", 3);
    metrics.onAppends("storage_full", 2);
    metrics.onAppends("conflict", 1);

    assertThat(appends("appended")).isEqualTo(3);
    assertThat(appends("storage_full")).isEqualTo(2);
    assertThat(appends("conflict")).as("a rare result is registered on first use").isEqualTo(1);
  }

  @Test
  void appendFailureLabels_matchErrorReasonNames() {
    assertThat(CallMetrics.APPEND_RESULTS)
        .doesNotHaveDuplicates()
        .startsWith("appended")
        .filteredOn(result -> !result.equals("appended"))
        .allSatisfy(
            result ->
                assertThat(ErrorReason.valueOf(result.toUpperCase(Locale.ROOT)).name())
                    .isEqualToIgnoringCase(result));
  }
}
