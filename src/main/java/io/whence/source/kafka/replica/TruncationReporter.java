package io.whence.source.kafka.replica;

/**
 * Reports a truncation once the leader accepts the fetch position again, because finding the
 * divergence point can take several steps. Confined to the fetcher's worker thread.
 */
final class TruncationReporter {
  private final ReplicaOptions.TruncationListener listener;

  /** The log end before a divergence or reset that has not been reported yet, or -1. */
  private long previousEnd = -1;

  private boolean wasReset;

  TruncationReporter(ReplicaOptions.TruncationListener listener) {
    this.listener = listener;
  }

  void beforeTruncation(long replicaEnd) {
    previousEnd = Math.max(previousEnd, replicaEnd);
  }

  void beforeReset(long replicaEnd) {
    beforeTruncation(replicaEnd);
    wasReset = true;
  }

  /** Reports nothing if the end has moved forwards, as in a reset after retention. */
  void onPositionAccepted(long replicaEnd, long leaderEnd) {
    // A reset replica starts again far below the records that Kafka has kept.
    long newEnd = wasReset ? leaderEnd : replicaEnd;
    long oldEnd = previousEnd;
    previousEnd = -1;
    wasReset = false;
    if (newEnd < oldEnd) {
      listener.truncated(oldEnd, newEnd);
    }
  }
}
