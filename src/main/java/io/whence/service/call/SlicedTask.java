package io.whence.service.call;

import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;

/**
 * Resumable work that runs on an event loop until it needs I/O. Thread safety: one thread at a
 * time.
 */
public interface SlicedTask<R> {
  /** Why a slice ended. */
  enum Step {
    DONE,
    /**
     * The slice is used up, or the rest needs enough memory that it must queue behind other large
     * tasks.
     */
    YIELD,
    /** The next unit needs a worker. */
    NEEDS_IO,
    /** The task can advance again once {@link #awaited} has completed. */
    WAITING
  }

  /** Continues without blocking. */
  Step advance(TimeSlice slice);

  /** Returns what a {@link Step#WAITING} task waits for. It completes by the deadline. */
  CompletableFuture<?> awaited();

  /** Completes the remaining work on a worker. It may block on files, but not on brokers. */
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
