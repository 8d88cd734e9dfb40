package io.whence.bench.steady;

import io.whence.bench.Caller;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends calls at a fixed rate. Latency is measured from the scheduled time, so that a slow call
 * also counts against those that it delays (no coordinated omission). Thread safety: thread-safe.
 */
final class PacedCaller implements Callable<Void> {
  private final Object lock = new Object();
  private final Caller caller;
  private final long startNanos;
  private final long intervalNanos;
  private long[] nanos = new long[1024];
  private int count;

  /** Schedules the first call at {@code startNanos}, and another every {@code intervalNanos}. */
  PacedCaller(Caller caller, long startNanos, long intervalNanos) {
    this.caller = caller;
    this.startNanos = startNanos;
    this.intervalNanos = intervalNanos;
  }

  @Override
  public Void call() throws Exception {
    long scheduledNanos = startNanos;
    while (!Thread.currentThread().isInterrupted()) {
      caller.prepare();
      long wait = scheduledNanos - System.nanoTime();
      while (wait > 0 && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(wait);
        wait = scheduledNanos - System.nanoTime();
      }
      if (wait <= 0) {
        caller.call();
        add(System.nanoTime() - scheduledNanos);
        caller.check();
      }
      scheduledNanos += intervalNanos;
    }
    return null;
  }

  private void add(long latency) {
    synchronized (lock) {
      if (count == nanos.length) {
        nanos = Arrays.copyOf(nanos, count * 2);
      }
      nanos[count++] = latency;
    }
  }

  /** Returns and clears the latencies recorded so far. */
  long[] take() {
    synchronized (lock) {
      long[] latencies = Arrays.copyOf(nanos, count);
      count = 0;
      return latencies;
    }
  }
}
