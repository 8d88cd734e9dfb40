package io.whence.service.call;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules one event loop's multi-slice tasks, one at a time and round-robin by connection. Other
 * loop work runs between slices.
 *
 * <p>A task that waits for a broker keeps its buffers and queues for the loop again, within {@link
 * #MAX_WAITING_BYTES}. Any other task that needs I/O moves to a worker: at most {@value
 * #MAX_AT_WORKERS} in total and {@value #MAX_AT_WORKERS_PER_CONNECTION} per connection. Beyond
 * that, it releases its buffers and queues to restart on a worker. Thus buffers are bounded, and
 * in-memory lookups never wait for I/O. A queued task holds its request, which {@link HeldRequests}
 * counts, and at most a small partial response. Thread safety: thread-safe.
 */
public final class LoopQueue {
  public static final int MAX_AT_WORKERS = 4;

  static final int MAX_AT_WORKERS_PER_CONNECTION = 2;

  /** About 32 lookups of 1,000 partitions; one more may exceed it. A connection may use half. */
  private static final long MAX_WAITING_BYTES = 8 << 20;

  private final CallThreads threads;
  private final EventLoop loop;

  // Confined to the event loop.
  private final FairQueue forLoop = new FairQueue();
  private final FairQueue forWorkers = new FairQueue();
  private final Map<Connection, Integer> atWorkers = new IdentityHashMap<>();
  private final Map<Connection, Long> waitingBytes = new IdentityHashMap<>();
  private int allAtWorkers;
  private long allWaitingBytes;
  private boolean loopIsTaken;

  LoopQueue(CallThreads threads, EventLoop loop) {
    this.threads = threads;
    this.loop = loop;
  }

  void add(PendingTask work) {
    loop.runOrExecute(
        () -> {
          work.expireAtDeadline(loop);
          forLoop.add(work);
          beginNext();
        });
  }

  private void beginNext() {
    if (!loopIsTaken) {
      // take() may end cancelled tasks, whose subscribers may call add().
      loopIsTaken = true;
      Optional<PendingTask> next = forLoop.take(owner -> true);
      loopIsTaken = next.isPresent();
      // Stay on the loop: waking a worker measured slower, and the worker queue is meant
      // for tasks that need I/O.
      next.ifPresent(work -> loop.execute(() -> advance(work)));
    }
  }

  private void advance(PendingTask work) {
    SlicedTask.Step step;
    work.release();
    boolean allowsWait =
        allWaitingBytes < MAX_WAITING_BYTES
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

  /** Starts the next task even if {@code end} throws. */
  private void leaveLoop(Runnable end) {
    try {
      end.run();
    } finally {
      loopIsTaken = false;
      beginNext();
    }
  }

  /** The buffers count as waiting until the task has the loop again. */
  private void await(PendingTask work) {
    Connection owner = work.owner();
    long bytes = work.task().bufferBytes();
    countWaiting(owner, bytes);
    work.onRelease(() -> loop.runOrExecute(() -> countWaiting(owner, -bytes)));
    work.park(
        loop,
        () -> {
          forLoop.add(work);
          beginNext();
        });
  }

  private void countWaiting(Connection owner, long bytes) {
    allWaitingBytes += bytes;
    waitingBytes.merge(
        owner, bytes, (before, change) -> before + change == 0 ? null : before + change);
  }

  private void needsIo(PendingTask work) {
    if (hasCapacity(work.owner())) {
      handOver(work);
    } else {
      work.task().reset();
      if (work.unclaim()) {
        forWorkers.add(work);
      }
    }
  }

  private boolean hasCapacity(Connection owner) {
    return allAtWorkers < MAX_AT_WORKERS
        && atWorkers.getOrDefault(owner, 0) < MAX_AT_WORKERS_PER_CONNECTION;
  }

  private void handOver(PendingTask work) {
    if (!work.unclaim()) {
      return;
    }
    Connection owner = work.owner();
    allAtWorkers++;
    atWorkers.merge(owner, 1, Integer::sum);
    if (!work.finishOnWorker(threads, () -> loop.runOrExecute(() -> leftWorkers(owner)))) {
      releaseSlot(owner);
    }
  }

  private void leftWorkers(Connection owner) {
    releaseSlot(owner);
    Optional<PendingTask> next = forWorkers.take(this::hasCapacity);
    while (next.isPresent()) {
      handOver(next.get());
      next = forWorkers.take(this::hasCapacity);
    }
  }

  private void releaseSlot(Connection owner) {
    allAtWorkers--;
    atWorkers.computeIfPresent(owner, (key, count) -> count == 1 ? null : count - 1);
  }
}
