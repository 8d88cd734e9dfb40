package io.whence.model;

import org.jspecify.annotations.Nullable;

/**
 * Marks a blocking Kafka call, so that the worker pool can run another task in the meantime and an
 * unresponsive Kafka cluster does not delay requests to other sources. It is needed only for calls
 * that must block, such as consumer reads; elsewhere use the non-blocking {@code BrokerWait}. Use
 * it in try-with-resources; it may be nested. An instance must stay on the thread that created it.
 */
public final class KafkaWait implements AutoCloseable {
  /**
   * The current thread's listener. It is unset during a wait, so that nested waits are not
   * reported.
   */
  private static final ThreadLocal<Waiter> WAITER = new ThreadLocal<>();

  /** A listener for the start and end of each wait. It is called on the thread that blocks. */
  public interface Waiter {
    /** Throws {@code OVERLOADED} to prevent the wait if too many threads are blocked. */
    void waitBegins();

    void waitEnds();
  }

  private final @Nullable Waiter waiter;

  private KafkaWait(@Nullable Waiter waiter) {
    this.waiter = waiter;
  }

  /** Runs a task and reports its waits to {@code waiter}. */
  public static void run(Runnable task, Waiter waiter) {
    WAITER.set(waiter);
    try {
      task.run();
    } finally {
      WAITER.remove();
    }
  }

  /**
   * Marks the start of a wait. Call this before sending the Kafka request.
   *
   * @throws WhenceException {@code OVERLOADED} if too many of the pool's threads are blocked
   */
  public static KafkaWait begin() {
    Waiter waiter = WAITER.get();
    if (waiter != null) {
      waiter.waitBegins();
      WAITER.remove();
    }
    return new KafkaWait(waiter);
  }

  @Override
  public void close() {
    if (waiter != null) {
      WAITER.set(waiter);
      waiter.waitEnds();
    }
  }
}
