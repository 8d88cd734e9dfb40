package io.whence.service.call;

/** Receives service events for metrics. Implementations are thread-safe. */
public interface CallListener {
  CallListener NOOP = new CallListener() {};

  /**
   * Counts lookup results by the kind of log position that was requested, such as {@code
   * at_or_after}, and by outcome, such as {@code found}. The position is {@code none} if it does
   * not apply to the call. In this method, {@link #onLookups}, {@link #onCommits} and {@link
   * #onAppends}, {@code count} is always positive.
   */
  default void onResults(String rpc, String position, String outcome, long count) {}

  /** Counts lookups by how they were served, such as {@code memory}. */
  default void onLookups(String rpc, String servedBy, long count) {}

  /** Records the number of partitions in a request. */
  default void onPartitions(String rpc, int count) {}

  /**
   * Counts the entries of offset commit requests. {@code result} is a commit outcome, an error
   * reason, or {@code replayed} for a retry of an earlier request.
   */
  default void onCommits(String result, int count) {}

  /**
   * Counts the entries of append requests. {@code result} is {@code appended} or an error reason.
   */
  default void onAppends(String result, int count) {}

  /** Called when a call is rejected because the server is overloaded. */
  default void onOverload(String rpc) {}

  /** Called when a call is cancelled or exceeds its deadline before it completes. */
  default void onAbandoned(String rpc) {}

  /** Called when a call, or one partition in a call, fails with an internal error. */
  default void onInternalError(String rpc) {}

  /**
   * Returns a listener that passes on only internal errors. It is used for calls that another
   * Whence node forwarded, because the node that received the client's request counts their
   * results.
   */
  default CallListener internalErrorsOnly() {
    CallListener delegate = this;
    return new CallListener() {
      @Override
      public void onInternalError(String rpc) {
        delegate.onInternalError(rpc);
      }
    };
  }
}
