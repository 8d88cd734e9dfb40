package io.whence.source;

import java.util.OptionalLong;

/**
 * A snapshot of a source's health. Immutable.
 *
 * @param partitions replica statistics; the counts are 0 if the source does not track them
 * @param reason a description of the first problem; empty if there is none
 */
public record SourceHealth(State state, Partitions partitions, String reason) {
  private static final Partitions NO_STATISTICS = new Partitions(0, 0, 0, 0, -1, -1);

  /** The overall state of a source. */
  public enum State {
    /** The source is still loading, or catching up with its leaders for the first time. */
    LOADING,
    /** All partitions are served. */
    READY,
    /**
     * The source is serving, but some partitions are unavailable or may soon become unavailable.
     */
    STALE,
    /** No partition is served. */
    NOT_SERVING
  }

  /**
   * Statistics of a source's replicas.
   *
   * @param replicaCount the number of replicas
   * @param caughtUp the number of replicas that have caught up with their leaders since startup
   * @param serving the number of replicas that serve lookups, because they have caught up and are
   *     not too stale
   * @param failing the number of replicas whose fetches currently fail for a known reason
   * @param maxStalenessMs the longest time since any replica was last known to be in sync with its
   *     leader; negative if none has been in sync yet
   * @param compactionCheckAgeMs the longest time since any replica was checked for records that
   *     Kafka's log cleaner removed; negative if no partition has been checked. This value is an
   *     upper bound on how long a removed record may have remained in a replica.
   */
  public record Partitions(
      int replicaCount,
      int caughtUp,
      int serving,
      int failing,
      long maxStalenessMs,
      long compactionCheckAgeMs) {
    /** Returns {@link #maxStalenessMs}, or empty if no replica has been in sync yet. */
    public OptionalLong oldestStalenessMs() {
      return maxStalenessMs < 0 ? OptionalLong.empty() : OptionalLong.of(maxStalenessMs);
    }
  }

  /** Returns a health status without replica statistics. */
  public static SourceHealth of(State state, String reason) {
    return new SourceHealth(state, NO_STATISTICS, reason);
  }

  public boolean isServing() {
    return state == State.READY || state == State.STALE;
  }
}
