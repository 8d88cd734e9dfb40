package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * Marks a blocking Kafka call, so that the worker pool can run another task in the meantime. This
 * prevents an unresponsive Kafka cluster from delaying unrelated requests.
 *
 * <p>Use this class only for calls that must block, such as consumer reads. Elsewhere, use the
 * non-blocking {@code BrokerWait}. Create instances in try-with-resources statements, which may be
 * nested. An instance must stay on the thread that created it.
 */
public final class KafkaWait implements AutoCloseable {
  /**
   * The current thread's listener. It is unset during a wait, so that nested waits are not
   * reported.
   */
  private static final ThreadLocal<WaitListener> CURRENT_LISTENER = new ThreadLocal<>();

  /** A listener for the start and end of each wait. It is called on the thread that blocks. */
  public interface WaitListener {
    /**
     * Called before the thread blocks. Throws an {@code OVERLOADED} error to prevent the wait if
     * too many threads are already blocked.
     */
    void onWaitStart();

    void onWaitEnd();
  }

  private final @Nullable WaitListener waitListener;

  private KafkaWait(@Nullable WaitListener listener) {
    this.waitListener = listener;
  }

  /** Runs a task and reports its blocking Kafka calls to {@code listener}. */
  public static void run(Runnable task, WaitListener listener) {
    CURRENT_LISTENER.set(listener);
    try {
      task.run();
    } finally {
      CURRENT_LISTENER.remove();
    }
  }

  /**
   * Marks the start of a wait. Call this before sending the Kafka request.
   *
   * @throws WhenceException {@code OVERLOADED} if too many of the pool's threads are blocked
   */
  public static KafkaWait begin() {
    WaitListener listener = CURRENT_LISTENER.get();
    if (listener != null) {
      listener.onWaitStart();
      CURRENT_LISTENER.remove();
    }
    return new KafkaWait(listener);
  }

  @Override
  public void close() {
    if (waitListener != null) {
      CURRENT_LISTENER.set(waitListener);
      waitListener.onWaitEnd();
    }
  }
}
