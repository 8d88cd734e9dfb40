package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import io.whence.model.CallMemory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs {@link SlicedTask}s. A task's first time slice runs immediately on the calling event loop,
 * so a small in-memory lookup never queues. Thread-safe.
 */
final class SliceScheduler {
  private final CallThreads threads;
  private final Map<EventLoop, EventLoopQueue> queues = new ConcurrentHashMap<>();

  SliceScheduler(CallThreads threads) {
    this.threads = threads;
  }

  <R> Uni<R> run(SlicedTask<R> task, RequestContext context, CallMemory memory) {
    SlicedTask.AdvanceStatus status = task.advance(new TimeSlice(threads.nanoClock()));
    if (status == SlicedTask.AdvanceStatus.DONE) {
      return Uni.createFrom().item(task.result());
    }
    memory.reserve(RequestSize.CALL_BYTES + task.requestBytes());
    return Uni.createFrom()
        .<R>emitter(
            emitter -> {
              EventLoop loop = threads.currentLoop().get();
              scheduleRemainingWork(PendingTask.start(task, context, emitter, loop), status, loop);
            });
  }

  private void scheduleRemainingWork(
      PendingTask pending, SlicedTask.AdvanceStatus status, EventLoop loop) {
    if (status == SlicedTask.AdvanceStatus.YIELD) {
      queues.computeIfAbsent(loop, key -> new EventLoopQueue(threads, key)).add(pending);
    } else if (status == SlicedTask.AdvanceStatus.NEEDS_IO) {
      pending.finishOnWorker(threads, () -> {});
    } else if (pending.claim()) {
      pending.park(loop, () -> resume(pending, loop));
    }
  }

  /**
   * Resumes a small task that was waiting for a broker's response. The task's next time slice runs
   * immediately, without being queued.
   */
  private void resume(PendingTask pending, EventLoop loop) {
    if (!pending.claim()) {
      return;
    }
    SlicedTask.AdvanceStatus status;
    try {
      status = pending.task().advance(new TimeSlice(threads.nanoClock()));
    } catch (RuntimeException | Error e) {
      pending.end(e);
      return;
    }
    if (status == SlicedTask.AdvanceStatus.DONE) {
      pending.end(null);
    } else if (pending.unclaim()) {
      scheduleRemainingWork(pending, status, loop);
    }
  }
}
