package io.whence.kafka.client;

import io.whence.kafka.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/**
 * Time that passes only when every I/O thread is waiting for it, so a test's outcome does not
 * depend on scheduling. Its monitor guards the whole scripted cluster.
 */
final class ManualClock implements Time {
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);

  private final Set<Thread> threads = new HashSet<>();
  private final Map<Thread, Sleeper> sleepers = new HashMap<>();
  private final List<Runnable> barriers = new CopyOnWriteArrayList<>();
  private volatile long nowMs = 1_700_000_000_000L;
  private long wakeUps;
  private volatile boolean running;

  private record Sleeper(BooleanSupplier condition, LongSupplier deadlineMs) {}

  @Override
  public long milliseconds() {
    return nowMs;
  }

  @Override
  public long nanoseconds() {
    return TimeUnit.MILLISECONDS.toNanos(nowMs);
  }

  @Override
  public void sleep(long millis) {
    long deadlineMs = nowMs + millis;
    await(() -> false, () -> deadlineMs);
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
    await(condition::get, () -> deadlineMs);
    if (!condition.get()) {
      throw new TimeoutException("condition not satisfied before the deadline");
    }
  }

  /** Blocks an I/O thread. Any other thread moves the clock to the deadline instead. */
  synchronized void await(BooleanSupplier condition, LongSupplier deadlineMs) {
    Thread current = Thread.currentThread();
    Sleeper sleeper = new Sleeper(condition, deadlineMs);
    sleepers.put(current, sleeper);
    notifyAll();
    while (isAsleep(sleeper)) {
      if (threads.contains(current)) {
        pause();
      } else {
        nowMs = deadlineMs.getAsLong();
      }
    }
    sleepers.remove(current);
    wakeUps++;
  }

  private boolean isAsleep(@Nullable Sleeper sleeper) {
    return sleeper != null
        && !sleeper.condition().getAsBoolean()
        && nowMs < sleeper.deadlineMs().getAsLong();
  }

  /** The timeout only lets a thread notice a condition that changed without a notification. */
  private void pause() {
    try {
      wait(20);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /** Creates an I/O thread, which the clock waits for. It must be started. */
  synchronized Thread newThread(Runnable task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } finally {
                synchronized (this) {
                  threads.remove(Thread.currentThread());
                  notifyAll();
                }
              }
            },
            "scripted-io");
    thread.setDaemon(true);
    threads.add(thread);
    return thread;
  }

  synchronized int runningThreads() {
    return threads.size();
  }

  void addBarrier(Runnable barrier) {
    barriers.add(barrier);
  }

  /**
   * Returns whether brokers may act. They do not while the test changes them, so several changes
   * take effect together. A blocking client is the test itself.
   */
  synchronized boolean isRunning() {
    return running || !threads.contains(Thread.currentThread());
  }

  /** Runs until the condition holds or the time has passed, and returns the condition. */
  boolean run(Duration limit, BooleanSupplier condition) {
    running = true;
    try {
      return step(limit, condition);
    } finally {
      running = false;
    }
  }

  private boolean step(Duration limit, BooleanSupplier condition) {
    long endMs = nowMs + limit.toMillis();
    for (settle(); !condition.getAsBoolean(); settle()) {
      if (nowMs >= endMs) {
        return false;
      }
      synchronized (this) {
        nowMs =
            sleepers.values().stream()
                .mapToLong(each -> each.deadlineMs().getAsLong())
                .reduce(endMs, Math::min);
      }
    }
    return true;
  }

  /** Waits until nothing more can happen at the current time. */
  private void settle() {
    long before;
    do {
      before = awaitSleep();
      barriers.forEach(Runnable::run);
    } while (awaitSleep() != before);
  }

  private synchronized long awaitSleep() {
    Deadline deadline = Deadline.in(SETTLE_TIMEOUT);
    notifyAll();
    while (!threads.stream().allMatch(thread -> isAsleep(sleepers.get(thread)))) {
      if (deadline.isOver()) {
        throw new AssertionError("an I/O thread is blocked or spinning");
      }
      pause();
    }
    return wakeUps;
  }
}
