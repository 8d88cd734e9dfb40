package io.whence.service.call;

/** Receives service events for metrics. Implementations are thread-safe. */
public interface CallListener {
  CallListener NOOP = new CallListener() {};

  /**
   * Counts results by position kind, such as {@code at_or_after} or {@code none}, and by outcome,
   * such as {@code found}. The count is always positive, here and in {@link #onLookups}, {@link
   * #onCommits} and {@link #onAppends}.
   */
  default void onResults(String rpc, String position, String outcome, long count) {}

  /** Counts lookups by the path that served them, such as {@code memory}. */
  default void onLookups(String rpc, String path, long count) {}

  /** Records the number of partitions in a request. */
  default void onPartitions(String rpc, int count) {}

  /**
   * Counts commit entries. {@code result} is a commit outcome, an error reason or {@code replayed}.
   */
  default void onCommits(String result, int count) {}

  /** Counts append entries. {@code result} is {@code appended} or an error reason. */
  default void onAppends(String result, int count) {}

  /** A call was rejected because the server is overloaded. */
  default void onOverload(String rpc) {}

  /** A call was cancelled or passed its deadline before completing. */
  default void onAbandoned(String rpc) {}

  /** A call or partition failed with an internal error. */
  default void onFault(String rpc) {}

  /**
   * Returns a listener that passes on only internal errors. It is used for forwarded calls, because
   * the node that received the client's request counts their results.
   */
  default CallListener faultsOnly() {
    CallListener all = this;
    return new CallListener() {
      @Override
      public void onFault(String rpc) {
        all.onFault(rpc);
      }
    };
  }
}
