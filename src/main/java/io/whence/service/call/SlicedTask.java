package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;

/**
 * Resumable work that runs on an event loop in short time slices, until it completes or needs I/O.
 * Not thread-safe.
 */
public interface SlicedTask<R> {
  /** The status of the task when {@link SlicedTask#advance} returns. */
  enum AdvanceStatus {
    DONE,
    /**
     * The time slice has elapsed, or the task is about to allocate large buffers. Yielding first
     * lets the scheduler limit how many large tasks run concurrently.
     */
    YIELD,
    /** The next unit of work needs I/O, so the task must move to a worker. */
    NEEDS_IO,
    /** The task can advance again once {@link #awaitedFuture} has completed. */
    WAITING
  }

  /** Continues the work, without blocking, for at most one time slice. */
  AdvanceStatus advance(TimeSlice slice);

  /**
   * Returns the future that a {@link AdvanceStatus#WAITING} task is waiting for. The future
   * completes no later than the call's deadline.
   */
  CompletableFuture<?> awaitedFuture();

  /**
   * Completes the remaining work on a worker thread. This method may block on file I/O, but must
   * not block while waiting for a broker.
   */
  Uni<Void> finish();

  /** Returns the response of a completed task. */
  R result();

  /** Releases buffers and discards all progress. */
  void reset();

  /** Estimates the heap used by the request message. */
  long requestBytes();

  /** Estimates the heap that {@link #reset} would release. */
  long bufferBytes();
}
