package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
  private final AtomicInteger rounds = new AtomicInteger();
  private final BackgroundTask task = new BackgroundTask(Thread::new, this::run);

  private void run() throws InterruptedException {
    while (task.pause(Duration.ofDays(1))) {
      rounds.incrementAndGet();
    }
  }

  @Test
  void wakeUpsBeforeAPause_endItOnce_andStopEndsTheNext() {
    task.wakeUp();
    task.wakeUp();
    task.start();
    await().until(() -> rounds.get() > 0);

    task.stop();

    assertThat(task.awaitStop(Deadline.in(Duration.ofMinutes(1)))).isTrue();
    assertThat(rounds).hasValue(1);
  }

  @Test
  void blockedBody_survivesStop_butNotAnInterrupt() {
    BackgroundTask blocked = new BackgroundTask(Thread::new, new CountDownLatch(1)::await);
    blocked.start();

    blocked.stop();
    assertThat(blocked.awaitStop(Deadline.in(Duration.ofMillis(50)))).isFalse();

    blocked.interrupt();
    assertThat(blocked.awaitStop(Deadline.in(Duration.ofMinutes(1)))).isTrue();
  }
}
