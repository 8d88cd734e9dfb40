package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SourceTasksTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final List<String> reported = new CopyOnWriteArrayList<>();
  private final SourceTasks tasks =
      new SourceTasks(
          "prod",
          scheduler,
          new KafkaEvents() {
            @Override
            public void taskFailed(String source, RuntimeException failure) {
              reported.add(source + ": " + failure.getMessage());
            }
          });

  @AfterEach
  void close() {
    scheduler.shutdownNow();
  }

  @Test
  void failingPeriodicTask_isReportedAndRunsAgain() {
    AtomicInteger runs = new AtomicInteger();
    tasks.scheduleWithFixedDelay(
        Duration.ofMillis(1),
        Duration.ZERO,
        () -> {
          if (runs.incrementAndGet() <= 2) {
            throw new IllegalStateException("broken " + runs.get());
          }
        });
    await().atMost(LIMIT).until(() -> runs.get() > 4);
    assertThat(reported).containsExactly("prod: broken 1", "prod: broken 2");
  }

  @Test
  void failingTask_isReportedAndTheNextTaskStillRuns() {
    AtomicInteger runs = new AtomicInteger();
    tasks.execute(
        () -> {
          throw new IllegalStateException("broken");
        });
    tasks.execute(runs::incrementAndGet);
    await().atMost(LIMIT).until(() -> runs.get() == 1);
    assertThat(reported).containsExactly("prod: broken");
  }
}
