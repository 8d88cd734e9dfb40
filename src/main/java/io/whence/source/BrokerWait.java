package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.model.CallMemory;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets one client call wait for broker responses without blocking a thread. Thread-safe.
 *
 * @param cancellation ends the wait early when the call is cancelled
 * @param executor runs the call's work that may block
 * @param permits limits the number of concurrent waits across all calls
 * @param continuationExecutor runs the code that follows a wait (the continuation), to keep that
 *     code off the Kafka client's network thread
 * @param mayRetry whether {@link #backOff} allows retries
 * @param memory counts what the call holds while it waits
 */
public record BrokerWait(
    Cancellation cancellation,
    Executor executor,
    Semaphore permits,
    Executor continuationExecutor,
    boolean mayRetry,
    CallMemory memory) {
  private static final long POLL_MS = 10;

  /** The permits that {@link #backOff} leaves for calls whose partitions are healthy. */
  private static final int RESERVED_PERMITS = 64;

  public BrokerWait(Cancellation cancellation, Executor executor, Semaphore permits) {
    this(cancellation, executor, permits, executor, true, CallMemory.UNLIMITED);
  }

  /** Returns a copy that resumes on an event loop. Use it only if the continuation never blocks. */
  public BrokerWait resumingOn(Executor loop) {
    return new BrokerWait(cancellation, executor, permits, loop, mayRetry, memory);
  }

  /** Returns a copy for a request that has an alternative to waiting for an election. */
  public BrokerWait withoutRetries() {
    return new BrokerWait(cancellation, executor, permits, continuationExecutor, false, memory);
  }

  /**
   * Sends broker requests. The returned {@code Uni} completes on {@link #continuationExecutor} once
   * all requests have completed or the timeout has passed. The caller inspects each response, so
   * that one slow broker fails only its own partitions.
   *
   * @param send sends the requests; not called if no permit is available
   * @param responses extracts the response futures from the result of {@code send}
   * @return the result of {@code send}; fails with {@code OVERLOADED} if no permit is available, or
   *     with the cancellation error if the call is cancelled
   */
  public <T> Uni<T> await(
      Duration timeout,
      Supplier<T> send,
      Function<T, Collection<? extends CompletableFuture<?>>> responses) {
    return Uni.createFrom()
        .deferred(
            () -> {
              cancellation.check();
              if (!permits.tryAcquire()) {
                throw WhenceException.of(
                    ErrorReason.OVERLOADED,
                    "too many requests are waiting for Kafka brokers; retry later");
              }
              T requests;
              CompletableFuture<Void> allResponses;
              try {
                requests = send.get();
                allResponses =
                    CompletableFuture.allOf(
                        responses.apply(requests).toArray(CompletableFuture<?>[]::new));
              } catch (RuntimeException e) {
                permits.release();
                throw e;
              }
              return resumeAfter(
                      allResponses.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS),
                      permits::release)
                  .replaceWith(requests);
            });
  }

  /** Completes on {@link #continuationExecutor} after a retry backoff. */
  public Uni<Void> pause(Duration delay) {
    return after(new CompletableFuture<>().orTimeout(delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  /**
   * Like {@link #pause}, but holds a permit, which bounds the number of calls that wait for an
   * election. Emits false immediately if the call may not retry or too few permits are free.
   */
  public Uni<Boolean> backOff(Duration delay) {
    if (!mayRetry || isCrowded()) {
      return Uni.createFrom().item(false);
    }
    return await(delay, CompletableFuture<Void>::new, List::of)
        .replaceWith(true)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(false);
  }

  /** Returns whether only the permits for calls whose partitions are healthy remain. */
  public boolean isCrowded() {
    return permits.availablePermits() <= RESERVED_PERMITS;
  }

  private Uni<Void> resumeAfter(CompletableFuture<?> event, Runnable onWake) {
    CompletableFuture<Boolean> wakeup = event.handle((ignored, failure) -> true);
    Runnable unregister = cancellation.onCancel(() -> wakeup.complete(false));
    return Uni.createFrom()
        .completionStage(wakeup)
        .eventually(unregister)
        .eventually(onWake)
        .chain(() -> Uni.createFrom().voidItem().runSubscriptionOn(continuationExecutor))
        .invoke(cancellation::check);
  }

  /**
   * Completes on {@link #continuationExecutor} once a future has completed. The future must enforce
   * its own timeout.
   */
  public Uni<Void> after(CompletableFuture<?> event) {
    return resumeAfter(event, () -> {});
  }

  /**
   * Runs an operation to completion on the calling thread, which blocks. Never call it on an event
   * loop.
   */
  public static <T> T block(Cancellation cancellation, Function<BrokerWait, Uni<T>> operation) {
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    BrokerWait wait = new BrokerWait(cancellation, tasks::add, new Semaphore(Integer.MAX_VALUE));
    CompletableFuture<T> result = operation.apply(wait).subscribeAsCompletionStage();
    try {
      while (!result.isDone()) {
        cancellation.check();
        Runnable task = tasks.poll(POLL_MS, TimeUnit.MILLISECONDS);
        if (task != null) {
          task.run();
        }
      }
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error fatal) {
        throw fatal;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    } finally {
      result.cancel(false);
    }
  }

  /** Returns whether a wait failed because no permit was available. */
  public static boolean isOverloaded(Throwable failure) {
    return failure instanceof WhenceException whenceError
        && whenceError.reason() == ErrorReason.OVERLOADED;
  }
}
