package io.whence.service.call;

import io.smallrye.mutiny.Uni;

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
    /** The next unit needs a file or a broker. */
    NEEDS_IO
  }

  /** Continues without blocking. */
  Step advance(TimeSlice slice);

  /** Completes the remaining work on a worker. It may block on files, but not on brokers. */
  Uni<Void> finish();

  /** Returns the response of a completed task. */
  R result();

  /** Releases buffers and discards all progress. */
  void reset();

  /** Estimates the heap used by the request message. */
  long requestBytes();
}
