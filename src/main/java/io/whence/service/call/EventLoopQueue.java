package io.whence.service.call;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules the long-running tasks of one event loop. Such a task runs in several short time slices
 * so that it does not block the loop. The tasks run one at a time, round-robin by connection, and
 * the event loop does other work between slices.
 *
 * <p>A task that waits for a broker keeps its buffers, up to a total of {@link #MAX_WAITING_BYTES},
 * and is queued again when the broker responds. A task that needs other I/O moves to a worker
 * thread. Workers run at most {@link #MAX_WORKER_TASKS} tasks in total and {@link
 * #MAX_WORKER_TASKS_PER_CONNECTION} per connection. Beyond those limits, a task releases its
 * buffers and is queued to restart on a worker.
 *
 * <p>As a result, buffer memory is bounded and in-memory lookups never wait for I/O. A queued task
 * retains only its request, which {@link RequestMemoryQuota} counts, and at most a small partial
 * response. Thread-safe.
 */
public final class EventLoopQueue {
  public static final int MAX_WORKER_TASKS = 4;

  static final int MAX_WORKER_TASKS_PER_CONNECTION = 2;

  /**
   * The maximum total buffer size of the tasks that are waiting for a broker. It is enough for
   * about 32 lookups of 1,000 partitions. The limit is checked before a task runs, so the last task
   * that starts waiting may exceed it. A single connection may use up to half of the limit.
   */
  private static final long MAX_WAITING_BYTES = 8 << 20;

  private final CallThreads threads;
  private final EventLoop loop;

  // Confined to the event loop.
  private final FairQueue loopTasks = new FairQueue();
  private final FairQueue workerBacklog = new FairQueue();
  private final Map<Connection, Integer> workerTasksByConnection = new IdentityHashMap<>();
  private final Map<Connection, Long> waitingBytes = new IdentityHashMap<>();
  private int totalWorkerTasks;
  private long totalWaitingBytes;
  private boolean taskRunning;

  EventLoopQueue(CallThreads threads, EventLoop loop) {
    this.threads = threads;
    this.loop = loop;
  }

  void add(PendingTask pending) {
    loop.runNowOrEnqueue(
        () -> {
          pending.expireAtDeadline(loop);
          loopTasks.add(pending);
          beginNext();
        });
  }

  private void beginNext() {
    if (!taskRunning) {
      // Set the flag before calling take(). That method completes cancelled tasks with an error,
      // and their subscribers may call add() on this queue before it returns.
      taskRunning = true;
      Optional<PendingTask> next = loopTasks.take(connection -> true);
      taskRunning = next.isPresent();
      // Run the task on the event loop. Handing it to a worker was slower in measurements, and the
      // workers are meant for tasks that need I/O.
      next.ifPresent(pending -> loop.execute(() -> advance(pending)));
    }
  }

  private void advance(PendingTask pending) {
    SlicedTask.AdvanceStatus status;
    // If the task was waiting for a broker, stop counting its buffers against MAX_WAITING_BYTES.
    pending.release();
    boolean mayWaitForBroker =
        totalWaitingBytes < MAX_WAITING_BYTES
            && waitingBytes.getOrDefault(pending.connection(), 0L) < MAX_WAITING_BYTES / 2;
    try {
      status = pending.task().advance(new TimeSlice(threads.nanoClock(), mayWaitForBroker));
    } catch (RuntimeException | Error e) {
      switchToNextTask(() -> pending.end(e));
      return;
    }
    switch (status) {
      case DONE -> switchToNextTask(() -> pending.end(null));
      case YIELD -> loop.execute(() -> advance(pending));
      case NEEDS_IO -> switchToNextTask(() -> scheduleOnWorker(pending));
      case WAITING -> switchToNextTask(() -> await(pending));
    }
  }

  /**
   * Runs {@code action}, which completes, suspends or hands off the current task. Then starts the
   * next task, even if {@code action} throws.
   */
  private void switchToNextTask(Runnable action) {
    try {
      action.run();
    } finally {
      taskRunning = false;
      beginNext();
    }
  }

  /**
   * Suspends a task until the broker responds. Its buffers count against {@link #MAX_WAITING_BYTES}
   * until it runs again.
   */
  private void await(PendingTask pending) {
    Connection connection = pending.connection();
    long bytes = pending.task().bufferBytes();
    addWaitingBytes(connection, bytes);
    pending.onRelease(() -> loop.runNowOrEnqueue(() -> addWaitingBytes(connection, -bytes)));
    pending.park(
        loop,
        () -> {
          loopTasks.add(pending);
          beginNext();
        });
  }

  private void addWaitingBytes(Connection connection, long bytes) {
    totalWaitingBytes += bytes;
    waitingBytes.merge(
        connection, bytes, (before, change) -> before + change == 0 ? null : before + change);
  }

  private void scheduleOnWorker(PendingTask pending) {
    if (hasCapacity(pending.connection())) {
      moveToWorker(pending);
    } else {
      pending.task().reset();
      // unclaim() gives up ownership of the task, and returns false if the task was cancelled.
      if (pending.unclaim()) {
        workerBacklog.add(pending);
      }
    }
  }

  private boolean hasCapacity(Connection connection) {
    return totalWorkerTasks < MAX_WORKER_TASKS
        && workerTasksByConnection.getOrDefault(connection, 0) < MAX_WORKER_TASKS_PER_CONNECTION;
  }

  private void moveToWorker(PendingTask pending) {
    if (!pending.unclaim()) {
      return;
    }
    Connection connection = pending.connection();
    totalWorkerTasks++;
    workerTasksByConnection.merge(connection, 1, Integer::sum);
    if (!pending.finishOnWorker(
        threads, () -> loop.runNowOrEnqueue(() -> onWorkerFinished(connection)))) {
      releaseSlot(connection);
    }
  }

  private void onWorkerFinished(Connection connection) {
    releaseSlot(connection);
    Optional<PendingTask> next = workerBacklog.take(this::hasCapacity);
    while (next.isPresent()) {
      moveToWorker(next.get());
      next = workerBacklog.take(this::hasCapacity);
    }
  }

  private void releaseSlot(Connection connection) {
    totalWorkerTasks--;
    workerTasksByConnection.computeIfPresent(
        connection, (key, count) -> count == 1 ? null : count - 1);
  }
}
