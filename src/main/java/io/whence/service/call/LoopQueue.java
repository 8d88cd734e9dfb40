package io.whence.service.call;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Schedules one event loop's multi-slice tasks, one at a time and round-robin by connection. Other
 * loop work runs between slices. A task that needs I/O moves to a worker: at most {@value
 * #MAX_AT_WORKERS} in total and {@value #MAX_AT_WORKERS_OF_ONE} per connection. Beyond that, it
 * releases its buffers and queues to restart on a worker. Thus only active tasks hold large
 * buffers, and in-memory lookups never wait for I/O. A queued task holds its request, which {@link
 * HeldRequests} counts, and at most a small partial response. Thread safety: thread-safe.
 */
public final class LoopQueue {
  public static final int MAX_AT_WORKERS = 4;

  static final int MAX_AT_WORKERS_OF_ONE = 2;

  private final CallThreads threads;
  private final EventLoop loop;

  // Confined to the event loop.
  private final FairQueue forLoop = new FairQueue();
  private final FairQueue forWorkers = new FairQueue();
  private final Map<Connection, Integer> atWorkers = new IdentityHashMap<>();
  private int allAtWorkers;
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
    try {
      step = work.task().advance(new TimeSlice(threads.nanoClock()));
    } catch (RuntimeException | Error e) {
      leaveLoop(() -> work.end(e));
      return;
    }
    switch (step) {
      case DONE -> leaveLoop(() -> work.end(null));
      case YIELD -> loop.execute(() -> advance(work));
      case NEEDS_IO -> leaveLoop(() -> needsIo(work));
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
        && atWorkers.getOrDefault(owner, 0) < MAX_AT_WORKERS_OF_ONE;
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
