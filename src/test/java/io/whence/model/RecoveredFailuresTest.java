package io.whence.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.RecoveredFailureLog;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecoveredFailuresTest {
  @Test
  void repeatedFailure_isDueOnceAMinuteForEachMessageAndExceptionClass() {
    AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    RecoveredFailures failures = new RecoveredFailures(nanos::get);

    assertThat(failures.isDue("a", new IOException("first"))).isTrue();
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1) - 1);
    assertThat(failures.isDue("a", new IOException("second"))).isFalse();
    assertThat(failures.isDue("b", new IOException())).isTrue();
    assertThat(failures.isDue("a", new IllegalStateException())).isTrue();
    nanos.incrementAndGet();
    assertThat(failures.isDue("a", new IOException())).isTrue();
    assertThat(failures.isDue("a", new IOException())).isFalse();
  }

  @Test
  void bugsAndFileErrors_areLoggedButExpectedErrorsAreNot() throws Exception {
    try (RecoveredFailureLog log = new RecoveredFailureLog()) {
      RecoveredFailures.logIfUnexpected("search", WhenceException.of(ErrorReason.NOT_READY, "x"));
      RecoveredFailures.logIfUnexpected("search", new IllegalStateException("bug"));
      RecoveredFailures.logFileError("write", "a%s.index", new IOException("full"));

      assertThat(log.lines())
          .containsExactly(
              "search: java.lang.IllegalStateException: bug",
              "write; check free space and permissions: file=a%s.index: java.io.IOException: full");
    }
  }
}
