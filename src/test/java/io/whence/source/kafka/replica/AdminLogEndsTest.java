package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.logend.LogEndBatch;
import io.whence.model.TopicId;
import io.whence.source.BrokerWait;
import io.whence.testkit.RecoveredFailureLog;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class AdminLogEndsTest {
  @Test
  void workerPoolIsFull_failsAsOverloaded() {
    assertThat(failureWhenExecutorThrows(new RejectedExecutionException()))
        .matches(BrokerWait::isOverloaded);
  }

  @Test
  void bugWhileScheduling_isLoggedAndNotReportedAsOverload() throws Exception {
    RuntimeException bug = new IllegalStateException("bug");
    try (RecoveredFailureLog log = new RecoveredFailureLog()) {
      assertThat(failureWhenExecutorThrows(bug)).isSameAs(bug);
      assertThat(log.lines()).singleElement().asString().endsWith(bug.toString());
    }
  }

  private static Throwable failureWhenExecutorThrows(RuntimeException failure) {
    AdminLogEnds logEnds =
        new AdminLogEnds(
            null, // The request is never sent.
            Deadline.in(Duration.ofMinutes(1)),
            task -> {
              throw failure;
            });
    LogEndBatch batch =
        new LogEndBatch("t", TopicId.parse("QEE2CehfQv6gFYRBPUPFzg"), 1, logEnds::list);
    int entry = batch.add(0, 0);
    batch.passToFallback();
    return batch.failure(entry);
  }
}
