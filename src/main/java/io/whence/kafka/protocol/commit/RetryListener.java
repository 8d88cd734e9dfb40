package io.whence.kafka.protocol.commit;

/** Is notified before a thread pauses to repeat a request. It can throw to end the retries. */
public interface RetryListener {
  RetryListener NONE = cause -> {};

  void beforeRetry(RuntimeException cause);
}
