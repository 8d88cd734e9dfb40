package io.whence.service.call;

/** Follows one call, for traces. Thread safety: implementations are thread-safe. */
public interface CallTrace {
  /** Follows nothing. */
  CallTrace NONE = new CallTrace() {};

  /** The call is about a source. */
  default void source(String name) {}

  /** Returns a listener that is to be told in place of another one, and tells that one. */
  default CallListener heard(CallListener listener) {
    return listener;
  }
}
