package io.whence.model;

/** Signals that the caller has cancelled the work or its deadline has passed. Thread-safe. */
@FunctionalInterface
public interface Cancellation {
  /** A cancellation that never triggers. */
  Cancellation NONE = () -> {};

  /**
   * Throws if the deadline has passed or the caller has cancelled. Cheap enough to call for every
   * few kilobytes read.
   *
   * @throws WhenceException with reason {@code DEADLINE_EXCEEDED}
   */
  void check();

  /**
   * Returns the time until the deadline: 0 or less once it has passed, {@link Long#MAX_VALUE} if
   * there is none.
   */
  default long remainingNanos() {
    return Long.MAX_VALUE;
  }

  /**
   * Runs a non-blocking action when the client cancels, or immediately if it has already cancelled.
   *
   * @return a callback that unregisters the action
   */
  default Runnable onCancel(Runnable action) {
    return () -> {};
  }
}
