package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs {@link SlicedTask}s. A task's first time slice runs immediately on the calling event loop,
 * so a small in-memory lookup never queues. Thread-safe.
 */
final class SliceScheduler {
  private final CallThreads threads;
  private final Map<EventLoop, LoopQueue> queues = new ConcurrentHashMap<>();

  SliceScheduler(CallThreads threads) {
    this.threads = threads;
  }

  <R> Uni<R> run(SlicedTask<R> task, RequestContext context) {
    SlicedTask.Step step = task.advance(new TimeSlice(threads.nanoClock()));
    if (step == SlicedTask.Step.DONE) {
      return Uni.createFrom().item(task.result());
    }
    return Uni.createFrom()
        .<R>emitter(
            done -> {
              EventLoop loop = threads.currentLoop().get();
              proceed(PendingTask.start(task, context, done, loop), step, loop);
            });
  }

  private void proceed(PendingTask queued, SlicedTask.Step step, EventLoop loop) {
    if (step == SlicedTask.Step.YIELD) {
      queues.computeIfAbsent(loop, key -> new LoopQueue(threads, key)).add(queued);
    } else if (step == SlicedTask.Step.NEEDS_IO) {
      queued.finishOnWorker(threads, () -> {});
    } else if (queued.claim()) {
      queued.park(loop, () -> resume(queued, loop));
    }
  }

  /**
   * Runs another slice immediately, without queueing, for a small task whose wait for a broker has
   * completed.
   */
  private void resume(PendingTask work, EventLoop loop) {
    if (!work.claim()) {
      return;
    }
    SlicedTask.Step step;
    try {
      step = work.task().advance(new TimeSlice(threads.nanoClock()));
    } catch (RuntimeException | Error e) {
      work.end(e);
      return;
    }
    if (step == SlicedTask.Step.DONE) {
      work.end(null);
    } else if (work.unclaim()) {
      proceed(work, step, loop);
    }
  }
}
