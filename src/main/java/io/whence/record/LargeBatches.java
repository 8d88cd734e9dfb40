package io.whence.record;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A fair, single-permit semaphore that lets only one thread at a time decompress a large batch, so
 * that concurrent threads cannot exhaust the heap. To guarantee that waiting threads make progress,
 * a thread must not block while it holds the permit. Thread-safe.
 */
final class LargeBatches {
  /** Shared by the whole process. Every worker may hold a batch of the threshold's size. */
  static final LargeBatches SHARED =
      new LargeBatches((int) Math.min(16 << 20, HeapShare.BATCH.bytes() / 8));

  private final int thresholdBytes;
  private final Semaphore permit = new Semaphore(1, true);

  /** A batch is large if it decompresses to more than {@code thresholdBytes}. */
  LargeBatches(int thresholdBytes) {
    this.thresholdBytes = thresholdBytes;
  }

  int thresholdBytes() {
    return thresholdBytes;
  }

  /**
   * Acquires the permit, waiting no longer than the caller's deadline.
   *
   * @throws WhenceException {@code DEADLINE_EXCEEDED} if the deadline passes or the caller cancels;
   *     {@code DRAINING} if the thread is interrupted
   */
  void acquire(Cancellation cancellation) {
    try {
      if (!permit.tryAcquire(cancellation.remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw WhenceException.of(
            ErrorReason.DEADLINE_EXCEEDED,
            "deadline exceeded while waiting to decompress: batches over "
                + thresholdBytes
                + " bytes are decompressed one at a time; retry with a longer deadline");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    }
    try {
      cancellation.check();
    } catch (RuntimeException e) {
      release();
      throw e;
    }
  }

  /** Returns the approximate number of waiting threads. */
  int waitingThreadCount() {
    return permit.getQueueLength();
  }

  void release() {
    permit.release();
  }
}
