package io.whence.model;

/** Counts the heap that one call holds against {@link HeapShare#CALLS}. Thread-safe. */
public interface CallMemory {
  /** For background work, which limits its own concurrency. */
  CallMemory UNLIMITED =
      new CallMemory() {
        @Override
        public void reserve(long bytes) {}

        @Override
        public void release(long bytes) {}
      };

  /**
   * Reserves bytes until they are released or the call ends. A write must reserve before it changes
   * anything.
   *
   * @throws WhenceException {@code OVERLOADED} if other calls have used up the share, or {@code
   *     LIMIT_EXCEEDED} if this call alone would exceed it
   */
  void reserve(long bytes);

  void release(long bytes);
}
