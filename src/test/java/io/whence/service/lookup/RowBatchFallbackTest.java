package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.RecoveredFailureLog;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RowBatchFallbackTest extends TimestampLookupFixture {
  @Test
  void bugWhileCollectingSnapshots_isLoggedAndEachRowIsResolvedAlone() throws Exception {
    AtomicBoolean failsNext = new AtomicBoolean(true);
    logs.put(
        "flaky",
        3,
        partition -> {
          if (failsNext.getAndSet(false)) {
            throw new IllegalStateException("bug");
          }
          return inMemory;
        });

    try (RecoveredFailureLog log = new RecoveredFailureLog()) {
      send(query("flaky"));
      loop.runAll();

      assertThat(reasons(response(), 0)).containsExactly("", "", "");
      assertThat(log.lines()).singleElement().asString().contains("batch lookup").endsWith("bug");
    }
  }
}
