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
 * A simulated clock that advances only when every I/O thread is blocked on it, so a test's outcome
 * does not depend on thread scheduling. Its monitor guards the whole {@link ScriptedCluster}.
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

  /**
   * Blocks an I/O thread until the condition holds or the deadline passes. On any other thread,
   * advances the clock to the deadline instead of blocking.
   */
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

  /**
   * Waits on the monitor. The timeout lets a thread detect a condition that changed without a
   * notification.
   */
  private void pause() {
    try {
      wait(20);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /**
   * Creates an I/O thread. The caller must start it, because the clock does not advance until the
   * thread blocks.
   */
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
   * Returns whether the brokers may process requests. They are paused while a test reconfigures
   * them, so that several changes take effect together. They always process the requests of a
   * blocking client, which runs on the test thread.
   */
  synchronized boolean isRunning() {
    return running || !threads.contains(Thread.currentThread());
  }

  /**
   * Advances the clock until the condition holds or the limit is reached, and returns whether the
   * condition holds.
   */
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
                .mapToLong(sleeper -> sleeper.deadlineMs().getAsLong())
                .reduce(endMs, Math::min);
      }
    }
    return true;
  }

  /** Waits until all threads have finished the work that is due at the current simulated time. */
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
      if (deadline.isExpired()) {
        throw new AssertionError("an I/O thread is blocked or spinning");
      }
      pause();
    }
    return wakeUps;
  }
}
