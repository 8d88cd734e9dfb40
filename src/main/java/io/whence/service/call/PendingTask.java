package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A task that did not finish in its first time slice, the short period for which a task may run on
 * the event loop before it must yield. Until it ends, the task is either queued or <i>claimed</i>,
 * which means that one thread has exclusive ownership of it. Its request counts against the
 * connection's memory quota during that time. When a queued task is cancelled, it ends immediately.
 * It also drops its references to the request and its buffers, so that their memory can be freed
 * even if a queue still references this object. Thread-safe.
 */
final class PendingTask {
  private enum State {
    QUEUED,
    CLAIMED,
    ENDED
  }

  private record Payload<R>(SlicedTask<R> task, UniEmitter<? super R> emitter) {
    void complete() {
      Uni.createFrom().item(task::result).subscribe().with(emitter::complete, emitter::fail);
    }
  }

  private static final Runnable NO_OP = () -> {};

  private final AtomicReference<Runnable> release = new AtomicReference<>(NO_OP);
  private final RequestContext context;
  private final long bytes;
  private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);
  private volatile @Nullable Payload<?> payload;
  private volatile Runnable removeCancelListener = () -> {};
  private volatile Runnable stopTimer = () -> {};

  private PendingTask(Payload<?> payload, RequestContext context) {
    this.payload = payload;
    this.context = context;
    this.bytes = payload.task().requestBytes();
  }

  /** Returns a queued task, or throws {@link Overload.Rejection} if the memory quota is used up. */
  static <R> PendingTask start(
      SlicedTask<R> task, RequestContext context, UniEmitter<? super R> emitter, EventLoop loop) {
    PendingTask pending = new PendingTask(new Payload<>(task, emitter), context);
    Optional<String> rejection = pending.connection().requestMemory().tryReserve(pending.bytes);
    if (rejection.isPresent()) {
      task.reset();
      throw new Overload.Rejection(rejection.get());
    }
    pending.removeCancelListener = context.onCancel(() -> loop.execute(pending::endIfCancelled));
    return pending;
  }

  /**
   * Starts a timer that fails the task if it is still queued at its deadline. Must be called on the
   * event loop, before the first {@link #claim}.
   */
  void expireAtDeadline(EventLoop loop) {
    stopTimer =
        loop.schedule(
            () -> failIfQueued(CallErrors.deadlineExceeded()),
            Duration.ofNanos(context.remainingNanos()));
  }

  Connection connection() {
    return context.caller().connection();
  }

  /** Takes exclusive ownership. Returns false if the task has ended. */
  boolean claim() {
    endIfCancelled();
    return state.compareAndSet(State.QUEUED, State.CLAIMED);
  }

  /** Gives up ownership. Returns false if the task was cancelled in the meantime. */
  boolean unclaim() {
    state.set(State.QUEUED);
    endIfCancelled();
    return state.get() != State.ENDED;
  }

  /** Returns the underlying task. The calling thread must have claimed it. */
  SlicedTask<?> task() {
    return Objects.requireNonNull(payload, "the task has ended").task();
  }

  /**
   * Submits this queued task to a worker. If the worker pool rejects it, completes the task with an
   * error and returns false.
   *
   * @param onFinished runs after the task has ended, but only if the worker pool accepted it
   */
  boolean finishOnWorker(CallThreads threads, Runnable onFinished) {
    try {
      threads.submit(WorkerPool.LOOKUPS, context, () -> finish(onFinished));
      return true;
    } catch (Overload.Rejection e) {
      failIfQueued(e);
      return false;
    }
  }

  /**
   * Gives up ownership of a task that is waiting for a broker, and runs {@code resume} on the event
   * loop when the wait completes.
   */
  void park(EventLoop loop, Runnable resume) {
    CompletableFuture<?> awaited = task().awaitedFuture();
    if (unclaim()) {
      var unused = awaited.whenComplete((result, failure) -> loop.execute(resume));
    }
  }

  /** Sets a cleanup action that runs once, when {@link #release} is called or the task ends. */
  void onRelease(Runnable action) {
    release.set(action);
  }

  void release() {
    release.getAndSet(NO_OP).run();
  }

  private void finish(Runnable onFinished) {
    if (claim()) {
      Uni.createFrom()
          .deferred(task()::finish)
          .onItemOrFailure()
          .invoke((ignored, failure) -> end(failure))
          .subscribe()
          .with(ignored -> onFinished.run(), failure -> onFinished.run());
    } else {
      onFinished.run();
    }
  }

  private void endIfCancelled() {
    try {
      context.check();
    } catch (WhenceException e) {
      failIfQueued(e);
    }
  }

  private void failIfQueued(Throwable failure) {
    if (state.compareAndSet(State.QUEUED, State.CLAIMED)) {
      end(failure);
    }
  }

  /**
   * Ends a claimed task. It completes with its result if {@code failure} is null, and fails
   * otherwise.
   */
  void end(@Nullable Throwable failure) {
    Payload<?> finalPayload = Objects.requireNonNull(payload, "the task has ended");
    payload = null;
    state.set(State.ENDED);
    removeCancelListener.run();
    stopTimer.run();
    release();
    connection().requestMemory().release(bytes);
    if (failure == null) {
      finalPayload.complete();
    } else {
      finalPayload.task().reset();
      finalPayload.emitter().fail(failure);
    }
  }
}
