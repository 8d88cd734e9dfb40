package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs {@link SlicedTask}s. The first slice runs immediately on the calling event loop, so a small
 * in-memory lookup never queues. Thread safety: thread-safe.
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
              PendingTask pending = PendingTask.start(task, context, done, loop);
              if (step == SlicedTask.Step.YIELD) {
                queues.computeIfAbsent(loop, key -> new LoopQueue(threads, key)).add(pending);
              } else if (step == SlicedTask.Step.WAITING) {
                pending.finishOnLoop(threads, loop, () -> {});
              } else {
                pending.finishOnWorker(threads, () -> {});
              }
            });
  }
}
