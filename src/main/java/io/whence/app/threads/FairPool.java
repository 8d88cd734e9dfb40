package io.whence.app.threads;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool that schedules owners round-robin, so that one owner's backlog delays another by
 * only one task. A task blocked in a {@link KafkaWait} frees its slot. Thread safety: thread-safe.
 */
final class FairPool {
  /** The latest task has a weight of 1/16 in the moving average. */
  private static final int SMOOTHING_BITS = 4;

  /** Limits threads blocked on Kafka, which are additional to the running ones. */
  private static final int MAX_BROKER_WAITS = 256;

  private static final int IDLE_SECONDS = 60;

  private final Object lock = new Object();
  private final int threads;
  private final int capacity;
  private final ThreadPoolExecutor pool;

  /** Queued tasks by owner. No queue is empty. */
  @GuardedBy("lock")
  private final Map<Object, Deque<Runnable>> byOwner = new IdentityHashMap<>();

  /** Owners with queued tasks, in scheduling order. */
  @GuardedBy("lock")
  private final Deque<Object> rotation = new ArrayDeque<>();

  @GuardedBy("lock")
  private int waiting;

  /** Running tasks not blocked on Kafka. May exceed {@code threads} after blocked ones resume. */
  @GuardedBy("lock")
  private int busy;

  @GuardedBy("lock")
  private int brokerWaits;

  @GuardedBy("lock")
  private long averageNanos;

  /** {@code role} prefixes the thread names, and {@code capacity} bounds the queue. */
  FairPool(String role, int threads, int capacity) {
    this.threads = threads;
    this.capacity = capacity;
    AtomicInteger number = new AtomicInteger();
    // startThread() bounds the pool: one thread per running or blocked task.
    this.pool =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> new Thread(task, role + "-" + number.incrementAndGet()));
  }

  /**
   * Queues a task. Owners are compared by identity.
   *
   * @throws RejectedExecutionException if the queue is full or the pool has stopped
   */
  void execute(Object owner, Runnable task) {
    synchronized (lock) {
      // Tasks pass through the queue even when a thread is free.
      if (waiting >= capacity || pool.isShutdown()) {
        throw new RejectedExecutionException(
            capacity + " tasks are waiting, or the pool was stopped");
      }
      Deque<Runnable> tasks = byOwner.get(owner);
      if (tasks == null) {
        tasks = new ArrayDeque<>();
        byOwner.put(owner, tasks);
        rotation.add(owner);
      }
      tasks.add(task);
      waiting++;
      startThread();
    }
  }

  /** Starts a thread if a task is queued and a slot is free. */
  @GuardedBy("lock")
  private void startThread() {
    if (waiting > 0 && busy < threads && !pool.isShutdown()) {
      pool.execute(this::runTasks);
      busy++;
    }
  }

  private void runTasks() {
    boolean ended = false;
    try {
      for (Runnable task = next(); task != null; task = next()) {
        run(task);
      }
      ended = true;
    } finally {
      if (!ended) {
        replaceThread();
      }
    }
  }

  private void run(Runnable task) {
    Waits waits = new Waits();
    long startNanos = System.nanoTime();
    try {
      KafkaWait.run(task, waits);
    } finally {
      long nanos = System.nanoTime() - startNanos - waits.nanos;
      synchronized (lock) {
        averageNanos += (nanos - averageNanos) >> SMOOTHING_BITS;
      }
    }
  }

  /** Returns null and frees the slot if the queue is empty or too many tasks are running. */
  private @Nullable Runnable next() {
    synchronized (lock) {
      if (rotation.isEmpty() || busy > threads) {
        busy--;
        return null;
      }
      Object owner = rotation.remove();
      Deque<Runnable> tasks = byOwner.get(owner);
      if (tasks == null) {
        throw new IllegalStateException("a scheduled owner has no task");
      }
      Runnable task = tasks.remove();
      if (tasks.isEmpty()) {
        byOwner.remove(owner);
      } else {
        rotation.add(owner);
      }
      waiting--;
      return task;
    }
  }

  /** Replaces a thread whose task threw. */
  private void replaceThread() {
    synchronized (lock) {
      busy--;
      startThread();
    }
  }

  int waiting() {
    synchronized (lock) {
      return waiting;
    }
  }

  /** Excludes threads that are blocked on Kafka. */
  int busy() {
    synchronized (lock) {
      return busy;
    }
  }

  /** Estimates queue time from recent task durations. Returns 0 if the queue is empty. */
  long expectedWaitNanos(Object owner) {
    synchronized (lock) {
      Deque<Runnable> own = byOwner.get(owner);
      long before =
          own == null ? rotation.size() : Math.min(waiting, (own.size() + 1L) * rotation.size());
      return busy < threads ? 0 : before * averageNanos / threads;
    }
  }

  /** Rejects new tasks, and interrupts those still running after the timeout. */
  void stop(Duration timeout) throws InterruptedException {
    synchronized (lock) {
      pool.shutdown();
    }
    if (!pool.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      pool.shutdownNow();
    }
  }

  /** Frees a task's slot while it blocks on Kafka. Thread safety: single-writer. */
  private final class Waits implements KafkaWait.Waiter {
    private long beganNanos;
    private long nanos;

    @Override
    public void waitBegins() {
      synchronized (lock) {
        if (brokerWaits >= MAX_BROKER_WAITS) {
          throw WhenceException.of(
              ErrorReason.OVERLOADED,
              MAX_BROKER_WAITS + " calls are already waiting for Kafka brokers; retry later");
        }
        boolean begun = false;
        brokerWaits++;
        busy--;
        try {
          startThread();
          begun = true;
        } finally {
          if (!begun) { // Starting a thread failed, so the task keeps its slot.
            brokerWaits--;
            busy++;
          }
        }
      }
      beganNanos = System.nanoTime();
    }

    @Override
    public void waitEnds() {
      nanos += System.nanoTime() - beganNanos;
      synchronized (lock) {
        brokerWaits--;
        busy++;
      }
    }
  }
}
