package io.whence.app.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FairPoolTest {
  private static final int MAX_WAITS = 256;
  private static final int CALLS = 300;

  private static final int CAPACITY = 20;

  private final FairPool pool = new FairPool("whence-test", 1, CAPACITY);
  private final CountDownLatch gate = new CountDownLatch(1);
  private final List<String> completedTasks = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    gate.countDown();
    pool.stop(Duration.ofSeconds(10));
  }

  @Test
  void tasksFromSeveralClients_runRoundRobinEvenIfOneClientHasBacklog()
      throws InterruptedException {
    blockPool();
    for (int i = 0; i < 5; i++) {
      submit("greedy", "g" + i);
    }
    submit("modest", "m0");
    submit("modest", "m1");
    submit("other", "o0");

    unblockAndDrainPool();

    assertThat(completedTasks).containsExactly("g0", "m0", "o0", "g1", "m1", "g2", "g3", "g4");
  }

  @Test
  void optionalTask_takesNoSlotButLimitsOtherOptionalTasks() {
    pool.executeIfIdle(this::awaitGate);
    pool.executeIfIdle(() -> completedTasks.add("optional"));
    submit("owner", "required");

    Awaitility.await().until(() -> completedTasks.contains("required"));
    assertThat(completedTasks).containsExactly("required");
  }

  @Test
  void busyPool_dropsOptionalTasks() throws InterruptedException {
    blockPool();
    pool.executeIfIdle(() -> completedTasks.add("optional"));

    gate.countDown();
    pool.stop(Duration.ofSeconds(60));

    assertThat(completedTasks).isEmpty();
  }

  @Test
  void fullQueue_rejectsNewTasksAndRunsQueuedOnes() throws InterruptedException {
    blockPool();
    for (int i = 0; i < CAPACITY; i++) {
      submit("owner", String.valueOf(i));
    }

    assertThatThrownBy(() -> submit("modest", "late"))
        .isInstanceOf(RejectedExecutionException.class);
    assertThat(pool.queuedTaskCount()).isEqualTo(CAPACITY);

    unblockAndDrainPool();
    assertThat(completedTasks).hasSize(CAPACITY).doesNotContain("late");
  }

  @Test
  void estimatedQueueTime_growsWithNumberOfTasksQueuedBySameClient() throws InterruptedException {
    assertThat(pool.expectedWaitNanos("a")).isZero();
    CountDownLatch slow = new CountDownLatch(1);
    pool.execute("a", () -> spin(TimeUnit.MILLISECONDS.toNanos(20)));
    pool.execute("a", slow::countDown);
    assertThat(slow.await(60, TimeUnit.SECONDS)).isTrue();
    blockPool();
    assertThat(pool.expectedWaitNanos("a")).isZero();
    for (int i = 0; i < 10; i++) {
      submit("a", "a" + i);
    }

    long backloggedOwnerWait = pool.expectedWaitNanos("a");
    long newOwnerWait = pool.expectedWaitNanos("b");

    assertThat(newOwnerWait).isPositive();
    assertThat(backloggedOwnerWait).isEqualTo(10 * newOwnerWait);
  }

  @Test
  void tasksBlockedOnKafka_doNotPreventOtherTasksFromRunning() throws InterruptedException {
    CountDownLatch waiting = new CountDownLatch(5);
    for (int i = 0; i < 5; i++) {
      pool.execute("greedy", () -> blockOnKafka(waiting));
    }
    assertThat(waiting.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(pool.runningTaskCount()).isZero();
    assertThat(pool.expectedWaitNanos("other")).isZero();

    CountDownLatch completed = new CountDownLatch(1);
    pool.execute("other", completed::countDown);
    assertThat(completed.await(60, TimeUnit.SECONDS)).isTrue();

    gate.countDown();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(completedTasks).hasSize(5));
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> pool.runningTaskCount() == 0);
    submit("other", "later");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(completedTasks).hasSize(6));
  }

  @Test
  void tooManyTasksBlockedOnKafka_excessTasksAreRejectedAndPoolStaysUsable()
      throws InterruptedException {
    FairPool largePool = new FairPool("whence-test", 2, CALLS);
    AtomicInteger rejected = new AtomicInteger();
    for (int i = 0; i < CALLS; i++) {
      largePool.execute(
          "greedy",
          () -> {
            try {
              blockOnKafka(new CountDownLatch(1));
            } catch (WhenceException e) {
              assertThat(e.reason()).isEqualTo(ErrorReason.OVERLOADED);
              rejected.incrementAndGet();
            }
          });
    }
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> rejected.get() == CALLS - MAX_WAITS && largePool.runningTaskCount() == 0);
    assertThat(largePool.queuedTaskCount()).isZero();

    CountDownLatch completed = new CountDownLatch(1);
    largePool.execute("other", completed::countDown);
    assertThat(completed.await(60, TimeUnit.SECONDS)).isTrue();

    gate.countDown();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(completedTasks).hasSize(MAX_WAITS));
    largePool.execute("greedy", () -> blockOnKafka(new CountDownLatch(1)));
    largePool.stop(Duration.ofSeconds(10));
    assertThat(completedTasks).hasSize(MAX_WAITS + 1);
    assertThat(largePool.runningTaskCount()).isZero();
  }

  private void blockOnKafka(CountDownLatch started) {
    try (KafkaWait outer = KafkaWait.begin();
        KafkaWait inner = KafkaWait.begin()) {
      started.countDown();
      assertThat(outer).isNotSameAs(inner);
      assertThat(gate.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    completedTasks.add("waited");
  }

  @Test
  void taskThrowsException_nextTaskStillRuns() throws InterruptedException {
    blockPool();
    pool.execute(
        "a",
        () -> {
          throw new IllegalStateException("simulated failure");
        });
    submit("a", "next");

    unblockAndDrainPool();

    assertThat(completedTasks).containsExactly("next");
    assertThat(pool.runningTaskCount()).isZero();
  }

  @Test
  void stoppedPool_rejectsTasks() throws InterruptedException {
    pool.stop(Duration.ofSeconds(1));

    assertThatThrownBy(() -> submit("a", "late")).isInstanceOf(RejectedExecutionException.class);
    assertThat(pool.queuedTaskCount()).isZero();
  }

  /** Each task starts a new thread, which can race with the pool's shutdown. */
  @Test
  void stopDuringSubmissions_runsEveryAcceptedTask() throws Exception {
    for (int i = 0; i < 100; i++) {
      FairPool stoppingPool = new FairPool("whence-test", 100, 100);
      AtomicInteger runCount = new AtomicInteger();
      CountDownLatch started = new CountDownLatch(1);
      CompletableFuture<Integer> accepted =
          CompletableFuture.supplyAsync(() -> submitUntilRejected(stoppingPool, runCount, started));
      assertThat(started.await(10, TimeUnit.SECONDS)).isTrue();

      stoppingPool.stop(Duration.ofSeconds(20));

      assertThat(accepted.get(10, TimeUnit.SECONDS)).isEqualTo(runCount.get());
      assertThat(stoppingPool.queuedTaskCount()).isZero();
      assertThat(stoppingPool.runningTaskCount()).isZero();
    }
  }

  private static int submitUntilRejected(
      FairPool pool, AtomicInteger runCount, CountDownLatch started) {
    CountDownLatch rejected = new CountDownLatch(1);
    for (int accepted = 0; ; accepted++) {
      try {
        pool.execute("owner", () -> run(rejected, runCount));
        started.countDown();
      } catch (RejectedExecutionException e) {
        rejected.countDown();
        return accepted;
      }
    }
  }

  private static void run(CountDownLatch gate, AtomicInteger runCount) {
    try {
      assertThat(gate.await(20, TimeUnit.SECONDS)).isTrue();
      runCount.incrementAndGet();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void blockPool() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    pool.execute(
        "blocker",
        () -> {
          started.countDown();
          awaitGate();
        });
    assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
  }

  private void awaitGate() {
    try {
      assertThat(gate.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void submit(String owner, String name) {
    pool.execute(owner, () -> completedTasks.add(name));
  }

  private void unblockAndDrainPool() {
    gate.countDown();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .dontCatchUncaughtExceptions()
        .until(() -> pool.queuedTaskCount() == 0 && pool.runningTaskCount() == 0);
  }

  private static void spin(long nanos) {
    long end = System.nanoTime() + nanos;
    while (System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }
}
