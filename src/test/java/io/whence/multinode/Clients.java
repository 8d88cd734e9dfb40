package io.whence.multinode;

import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Threads that run client actions in the background. If an action throws, the next {@link #await}
 * call fails. Thread-safe.
 */
final class Clients implements AutoCloseable {
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(16);
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final Random seeds;

  Clients(Random random) {
    seeds = new Random(random.nextLong());
  }

  void repeat(long pauseMs, Consumer<Random> step) {
    threads.scheduleWithFixedDelay(task(step), 0, pauseMs, TimeUnit.MILLISECONDS);
  }

  void once(Consumer<Random> step) {
    threads.execute(task(step));
  }

  private Runnable task(Consumer<Random> step) {
    Random random = new Random(seeds.nextLong());
    return () -> {
      try {
        step.accept(random);
      } catch (RuntimeException | AssertionError e) {
        failure.compareAndSet(null, e);
      }
    };
  }

  void await(String description, BooleanSupplier condition) {
    Nodes.await(description).until(() -> failure.get() != null || condition.getAsBoolean());
    if (failure.get() != null) {
      throw new AssertionError("a client failed", failure.get());
    }
  }

  /** Stops repeating the actions, and waits for the running ones to complete. */
  void finish() {
    threads.shutdown();
    await("the clients stop", threads::isTerminated);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
