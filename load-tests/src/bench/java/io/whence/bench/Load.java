package io.whence.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Runs callers concurrently for a fixed time, one thread each. The first failed call aborts the
 * benchmark. Thread safety: thread-safe.
 */
public final class Load {
  /** The extra time to wait for callers to finish. It exceeds every call's deadline. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(120);

  private Load() {}

  /** One caller's latencies and finish time. */
  private record Run(long[] nanos, long endNanos) {}

  /** Runs the callers for {@code nanos} and times each call. */
  public static Sample run(List<? extends Caller> callers, long nanos) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(callers.size());
    try {
      long[] startNanos = new long[1];
      CyclicBarrier start =
          new CyclicBarrier(callers.size(), () -> startNanos[0] = System.nanoTime());
      List<Future<Run>> runs = new ArrayList<>();
      for (Caller caller : callers) {
        runs.add(
            threads.submit(
                () -> {
                  start.await(10, TimeUnit.SECONDS);
                  return repeat(caller, startNanos[0] + nanos);
                }));
      }
      return sum(runs, nanos + GRACE_NANOS, startNanos);
    } finally {
      threads.shutdownNow();
    }
  }

  private static Run repeat(Caller caller, long deadlineNanos) throws Exception {
    long[] latencies = new long[1024];
    int count = 0;
    long now;
    do {
      caller.prepare();
      long callStartNanos = System.nanoTime();
      caller.call();
      now = System.nanoTime();
      if (count == latencies.length) {
        latencies = Arrays.copyOf(latencies, count * 2);
      }
      latencies[count++] = now - callStartNanos;
      caller.check();
    } while (now < deadlineNanos);
    return new Run(Arrays.copyOf(latencies, count), now);
  }

  private static Sample sum(List<Future<Run>> runs, long limitNanos, long[] startNanos)
      throws Exception {
    LongStream all = LongStream.empty();
    long endNanos = Long.MIN_VALUE;
    for (Future<Run> run : runs) {
      try {
        Run completedRun = run.get(limitNanos, TimeUnit.NANOSECONDS);
        all = LongStream.concat(all, Arrays.stream(completedRun.nanos()));
        endNanos = Math.max(endNanos, completedRun.endNanos());
      } catch (ExecutionException e) {
        throw new IllegalStateException("a call failed: " + e.getCause(), e.getCause());
      }
    }
    return Sample.of(all.toArray(), endNanos - startNanos[0]);
  }
}
