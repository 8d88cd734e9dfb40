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
 * A bounded thread pool with one task queue per owner, such as a client connection. The queues are
 * served round-robin, one task at a time, so an owner with a long backlog cannot starve the others.
 * Each running task occupies one of a fixed number of slots. While a task is blocked on Kafka (see
 * {@link KafkaWait}), it releases its slot so that another task can run. Thread-safe.
 */
final class FairPool {
  /** The latest task has a weight of 1/16 in the moving average of task durations. */
  private static final int SMOOTHING_BITS = 4;

  /** The maximum number of threads blocked on Kafka. They do not count towards the pool size. */
  private static final int MAX_KAFKA_WAITS = 256;

  private static final int IDLE_SECONDS = 60;

  private final Object lock = new Object();
  private final int threads;
  private final int capacity;
  private final ThreadPoolExecutor pool;

  /** Queued tasks by owner. An owner's entry is removed when its queue becomes empty. */
  @GuardedBy("lock")
  private final Map<Object, Deque<Runnable>> tasksByOwner = new IdentityHashMap<>();

  /** Owners with queued tasks, in scheduling order. */
  @GuardedBy("lock")
  private final Deque<Object> roundRobinOwners = new ArrayDeque<>();

  @GuardedBy("lock")
  private int queuedTasks;

  /**
   * The number of running tasks that are not blocked on Kafka. It can exceed {@code threads} after
   * blocked tasks resume.
   */
  @GuardedBy("lock")
  private int runningTasks;

  @GuardedBy("lock")
  private int kafkaWaits;

  @GuardedBy("lock")
  private int optionalTasks;

  @GuardedBy("lock")
  private long averageNanos;

  /** {@code role} prefixes the thread names, and {@code capacity} bounds the queue. */
  FairPool(String role, int threads, int capacity) {
    this.threads = threads;
    this.capacity = capacity;
    AtomicInteger number = new AtomicInteger();
    // The executor itself is unbounded, because this class limits the number of threads to one
    // per running, blocked or optional task.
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
      if (queuedTasks >= capacity || pool.isShutdown()) {
        throw new RejectedExecutionException(
            capacity + " tasks are waiting, or the pool was stopped");
      }
      Deque<Runnable> tasks = tasksByOwner.get(owner);
      if (tasks == null) {
        tasks = new ArrayDeque<>();
        tasksByOwner.put(owner, tasks);
        roundRobinOwners.add(owner);
      }
      tasks.add(task);
      queuedTasks++;
      startThread();
    }
  }

  /**
   * Runs an optional task, or drops it if the running and optional tasks together have reached the
   * number of slots. It takes no slot itself, so that a task that arrives later need not wait for
   * it.
   */
  void executeIfIdle(Runnable task) {
    synchronized (lock) {
      if (runningTasks + optionalTasks < threads && !pool.isShutdown()) {
        pool.execute(() -> runOptional(task));
        optionalTasks++;
      }
    }
  }

  private void runOptional(Runnable task) {
    try {
      task.run();
    } finally {
      synchronized (lock) {
        optionalTasks--;
      }
    }
  }

  /** Starts a thread if a task is queued and a slot is free. */
  @GuardedBy("lock")
  private void startThread() {
    if (queuedTasks > 0 && runningTasks < threads && !pool.isShutdown()) {
      pool.execute(this::runTasks);
      runningTasks++;
    }
  }

  private void runTasks() {
    boolean completedNormally = false;
    try {
      for (Runnable task = next(); task != null; task = next()) {
        run(task);
      }
      completedNormally = true;
    } finally {
      if (!completedNormally) {
        replaceThread();
      }
    }
  }

  private void run(Runnable task) {
    KafkaWaitTracker waitTracker = new KafkaWaitTracker();
    long startNanos = System.nanoTime();
    try {
      KafkaWait.run(task, waitTracker);
    } finally {
      long nanos = System.nanoTime() - startNanos - waitTracker.totalWaitNanos;
      synchronized (lock) {
        averageNanos += (nanos - averageNanos) >> SMOOTHING_BITS;
      }
    }
  }

  /**
   * Returns the next task. If the queue is empty or too many tasks are running, releases this
   * thread's slot and returns null.
   */
  private @Nullable Runnable next() {
    synchronized (lock) {
      if (roundRobinOwners.isEmpty() || runningTasks > threads) {
        runningTasks--;
        return null;
      }
      Object owner = roundRobinOwners.remove();
      Deque<Runnable> tasks = tasksByOwner.get(owner);
      if (tasks == null) {
        throw new IllegalStateException("a scheduled owner has no task");
      }
      Runnable task = tasks.remove();
      if (tasks.isEmpty()) {
        tasksByOwner.remove(owner);
      } else {
        roundRobinOwners.add(owner);
      }
      queuedTasks--;
      return task;
    }
  }

  /** Starts a replacement for a thread that is terminating because its task threw an exception. */
  private void replaceThread() {
    synchronized (lock) {
      runningTasks--;
      startThread();
    }
  }

  int queuedTaskCount() {
    synchronized (lock) {
      return queuedTasks;
    }
  }

  /** Returns the number of running tasks, excluding those that are blocked on Kafka. */
  int runningTaskCount() {
    synchronized (lock) {
      return runningTasks;
    }
  }

  /** Estimates queue time from recent task durations. Returns 0 if the queue is empty. */
  long expectedWaitNanos(Object owner) {
    synchronized (lock) {
      Deque<Runnable> ownerTasks = tasksByOwner.get(owner);
      long tasksAhead =
          ownerTasks == null
              ? roundRobinOwners.size()
              : Math.min(queuedTasks, (ownerTasks.size() + 1L) * roundRobinOwners.size());
      return runningTasks < threads ? 0 : tasksAhead * averageNanos / threads;
    }
  }

  /** Rejects new tasks, and interrupts the tasks that are still running after the timeout. */
  void stop(Duration timeout) throws InterruptedException {
    synchronized (lock) {
      pool.shutdown();
    }
    if (!pool.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      pool.shutdownNow();
    }
  }

  /** Releases a task's slot while the task blocks on Kafka. Not thread-safe. */
  private final class KafkaWaitTracker implements KafkaWait.WaitListener {
    private long waitStartNanos;
    private long totalWaitNanos;

    @Override
    public void onWaitStart() {
      synchronized (lock) {
        if (kafkaWaits >= MAX_KAFKA_WAITS) {
          throw WhenceException.of(
              ErrorReason.OVERLOADED,
              MAX_KAFKA_WAITS + " calls are already waiting for Kafka brokers; retry later");
        }
        boolean succeeded = false;
        kafkaWaits++;
        runningTasks--;
        try {
          startThread();
          succeeded = true;
        } finally {
          if (!succeeded) { // Starting a thread failed, so the task keeps its slot.
            kafkaWaits--;
            runningTasks++;
          }
        }
      }
      waitStartNanos = System.nanoTime();
    }

    @Override
    public void onWaitEnd() {
      totalWaitNanos += System.nanoTime() - waitStartNanos;
      synchronized (lock) {
        kafkaWaits--;
        runningTasks++;
      }
    }
  }
}
