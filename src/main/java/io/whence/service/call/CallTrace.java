package io.whence.service.call;

/** Records one call for tracing. Implementations are thread-safe. */
public interface CallTrace {
  CallTrace NONE = new CallTrace() {};

  /** Records the source that the call uses. */
  default void source(String name) {}

  /** Returns a listener that adds events to this trace and then passes them to {@code listener}. */
  default CallListener decorate(CallListener listener) {
    return listener;
  }
}
