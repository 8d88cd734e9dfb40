package io.whence.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(120)
class ConcurrentReadsTest {
  private static final long WARM_NANOS = 3_000;
  private static final long COLD_NANOS = 300_000;
  private static final Executor THREADS = task -> new Thread(task).start();

  private final AtomicLong nanos = new AtomicLong();
  private final List<Runnable> offered = new ArrayList<>();

  private ConcurrentReads reads(Executor workers) {
    return new ConcurrentReads(workers, nanos::get, Cancellation.NONE);
  }

  private static void await(CountDownLatch latch) {
    assertThat(Uninterruptibles.awaitUninterruptibly(latch, Duration.ofMinutes(1))).isTrue();
  }

  static List<Executor> workers() {
    return List.of(task -> {}, Runnable::run, THREADS);
  }

  @ParameterizedTest
  @MethodSource("workers")
  void anyWorkers_runEachReadOnce(Executor workers) {
    AtomicIntegerArray counts = new AtomicIntegerArray(1_000);

    reads(workers)
        .run(
            counts.length(),
            index -> {
              nanos.addAndGet(COLD_NANOS);
              counts.incrementAndGet(index);
            });

    assertThat(IntStream.range(0, counts.length()).map(counts::get)).containsOnly(1);
  }

  @Test
  void fewWarmReads_wakeNoWorkerEvenIfTheFirstIsSlower() {
    reads(offered::add).run(48, index -> nanos.addAndGet(index == 0 ? 40_000 : WARM_NANOS));

    assertThat(offered).isEmpty();
  }

  @Test
  void manyWarmReads_useNoMoreThreadsThanProcessors() {
    reads(offered::add).run(1_000, index -> nanos.addAndGet(WARM_NANOS));

    int processors = Runtime.getRuntime().availableProcessors();
    assertThat(offered).hasSize(Math.min(ConcurrentReads.MAX_WORKERS, processors - 1));
  }

  @Test
  void coldReadsAfterWarmOnes_wakeEveryWorker() {
    reads(offered::add).run(1_000, index -> nanos.addAndGet(index < 900 ? WARM_NANOS : COLD_NANOS));

    assertThat(offered).hasSize(ConcurrentReads.MAX_WORKERS);
  }

  @Test
  void coldReads_areInFlightTogether() {
    CountDownLatch inFlight = new CountDownLatch(ConcurrentReads.MAX_WORKERS + 1);

    reads(THREADS)
        .run(
            48,
            index -> {
              nanos.addAndGet(COLD_NANOS);
              if (index > 0) {
                inFlight.countDown();
                await(inFlight);
              }
            });

    assertThat(inFlight.getCount()).isZero();
  }

  @Test
  void workersThatStartAfterTheEnd_areNotAwaitedAndReadNothing() {
    reads(offered::add).run(48, index -> nanos.addAndGet(COLD_NANOS));
    offered.forEach(Runnable::run);

    assertThat(offered).isNotEmpty();
    assertThat(nanos).hasValue(48 * COLD_NANOS);
  }

  @Test
  void workerStillReading_isAwaitedAndItsFailureIsThrown() {
    CountDownLatch workerReads = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Executor worker =
        task -> {
          THREADS.execute(task);
          await(workerReads);
        };
    CompletableFuture<Thread> caller = new CompletableFuture<>();
    CompletableFuture<Void> call =
        CompletableFuture.runAsync(
            () ->
                reads(worker)
                    .run(
                        3,
                        index -> {
                          nanos.addAndGet(COLD_NANOS);
                          if (index == 1) {
                            workerReads.countDown();
                            await(release);
                            throw new StackOverflowError("in a worker");
                          } else if (index == 2) {
                            caller.complete(Thread.currentThread());
                          }
                        }),
            THREADS);

    Awaitility.await().until(() -> caller.join().getState() == Thread.State.WAITING);
    assertThat(call).isNotDone();
    release.countDown();
    assertThatThrownBy(call::join).hasCauseInstanceOf(StackOverflowError.class);
  }

  @Test
  void cancelledCall_skipsTheRemainingReads() {
    AtomicInteger count = new AtomicInteger();
    Cancellation afterThree =
        () -> {
          if (count.get() == 3) {
            throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "cancelled");
          }
        };
    ConcurrentReads reads = new ConcurrentReads(Runnable::run, nanos::get, afterThree);

    assertThatThrownBy(() -> reads.run(48, index -> count.incrementAndGet()))
        .isInstanceOf(WhenceException.class);
    assertThat(count).hasValue(3);
  }
}
