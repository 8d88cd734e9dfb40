package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
  private final AtomicInteger iterations = new AtomicInteger();
  private final BackgroundTask task = new BackgroundTask(Thread::new, this::run);

  private void run() throws InterruptedException {
    while (task.pause(Duration.ofDays(1))) {
      iterations.incrementAndGet();
    }
  }

  @Test
  void wakeUpCalledTwiceBeforeStart_runsOnlyOneIteration() {
    task.wakeUp();
    task.wakeUp();
    task.start();
    await().until(() -> iterations.get() > 0);

    task.stop();

    assertThat(task.awaitStop(Deadline.in(Duration.ofMinutes(1)))).isTrue();
    assertThat(iterations).hasValue(1);
  }

  @Test
  void blockedTask_ignoresStopButTerminatesOnInterrupt() {
    BackgroundTask blocked = new BackgroundTask(Thread::new, new CountDownLatch(1)::await);
    blocked.start();

    blocked.stop();
    assertThat(blocked.awaitStop(Deadline.in(Duration.ofMillis(50)))).isFalse();

    blocked.interrupt();
    assertThat(blocked.awaitStop(Deadline.in(Duration.ofMinutes(1)))).isTrue();
  }
}
