package io.whence.service.call;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules the tasks of one event loop that need more than one time slice. They run one at a time,
 * round-robin by connection, and the event loop does other work between slices.
 *
 * <p>A task that waits for a broker keeps its buffers, up to a total of {@link #MAX_WAITING_BYTES},
 * and is queued again when the broker responds. A task that needs other I/O moves to a worker
 * thread. Workers run at most {@value #MAX_AT_WORKERS} tasks in total and {@value
 * #MAX_AT_WORKERS_PER_CONNECTION} per connection. Beyond those limits, a task releases its buffers
 * and is queued to restart on a worker.
 *
 * <p>As a result, buffer memory is bounded and in-memory lookups never wait for I/O. A queued task
 * retains only its request, which {@link RequestMemoryQuota} counts, and at most a small partial
 * response. Thread-safe.
 */
public final class LoopQueue {
  public static final int MAX_AT_WORKERS = 4;

  static final int MAX_AT_WORKERS_PER_CONNECTION = 2;

  /**
   * The limit on the buffers of tasks that wait for a broker, enough for about 32 lookups of 1,000
   * partitions. The last admitted task may exceed it. One connection may use half of it.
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

  LoopQueue(CallThreads threads, EventLoop loop) {
    this.threads = threads;
    this.loop = loop;
  }

  void add(PendingTask work) {
    loop.runOrExecute(
        () -> {
          work.expireAtDeadline(loop);
          loopTasks.add(work);
          beginNext();
        });
  }

  private void beginNext() {
    if (!taskRunning) {
      // Set the flag first: take() may fail cancelled tasks, whose subscribers may call add()
      // reentrantly.
      taskRunning = true;
      Optional<PendingTask> next = loopTasks.take(owner -> true);
      taskRunning = next.isPresent();
      // Run the task on the event loop. Handing it to a worker was slower in measurements, and the
      // workers are meant for tasks that need I/O.
      next.ifPresent(work -> loop.execute(() -> advance(work)));
    }
  }

  private void advance(PendingTask work) {
    SlicedTask.Step step;
    work.release();
    boolean allowsWait =
        totalWaitingBytes < MAX_WAITING_BYTES
            && waitingBytes.getOrDefault(work.owner(), 0L) < MAX_WAITING_BYTES / 2;
    try {
      step = work.task().advance(new TimeSlice(threads.nanoClock(), allowsWait));
    } catch (RuntimeException | Error e) {
      leaveLoop(() -> work.end(e));
      return;
    }
    switch (step) {
      case DONE -> leaveLoop(() -> work.end(null));
      case YIELD -> loop.execute(() -> advance(work));
      case NEEDS_IO -> leaveLoop(() -> needsIo(work));
      case WAITING -> leaveLoop(() -> await(work));
    }
  }

  /** Runs {@code end} and then starts the next task, even if {@code end} throws. */
  private void leaveLoop(Runnable end) {
    try {
      end.run();
    } finally {
      taskRunning = false;
      beginNext();
    }
  }

  /**
   * Suspends a task until the broker responds. Its buffers count against {@link #MAX_WAITING_BYTES}
   * until it runs again.
   */
  private void await(PendingTask work) {
    Connection owner = work.owner();
    long bytes = work.task().bufferBytes();
    countWaiting(owner, bytes);
    work.onRelease(() -> loop.runOrExecute(() -> countWaiting(owner, -bytes)));
    work.park(
        loop,
        () -> {
          loopTasks.add(work);
          beginNext();
        });
  }

  private void countWaiting(Connection owner, long bytes) {
    totalWaitingBytes += bytes;
    waitingBytes.merge(
        owner, bytes, (before, change) -> before + change == 0 ? null : before + change);
  }

  private void needsIo(PendingTask work) {
    if (hasCapacity(work.owner())) {
      moveToWorker(work);
    } else {
      work.task().reset();
      if (work.unclaim()) {
        workerBacklog.add(work);
      }
    }
  }

  private boolean hasCapacity(Connection owner) {
    return totalWorkerTasks < MAX_AT_WORKERS
        && workerTasksByConnection.getOrDefault(owner, 0) < MAX_AT_WORKERS_PER_CONNECTION;
  }

  private void moveToWorker(PendingTask work) {
    if (!work.unclaim()) {
      return;
    }
    Connection owner = work.owner();
    totalWorkerTasks++;
    workerTasksByConnection.merge(owner, 1, Integer::sum);
    if (!work.finishOnWorker(threads, () -> loop.runOrExecute(() -> onWorkerFinished(owner)))) {
      releaseSlot(owner);
    }
  }

  private void onWorkerFinished(Connection owner) {
    releaseSlot(owner);
    Optional<PendingTask> next = workerBacklog.take(this::hasCapacity);
    while (next.isPresent()) {
      moveToWorker(next.get());
      next = workerBacklog.take(this::hasCapacity);
    }
  }

  private void releaseSlot(Connection owner) {
    totalWorkerTasks--;
    workerTasksByConnection.computeIfPresent(owner, (key, count) -> count == 1 ? null : count - 1);
  }
}
