package io.whence.source;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a Kafka partition's index and of its running download, if any.
 *
 * @param fetchedOffsets the number of offsets downloaded so far
 * @param remainingOffsets the number of offsets that remain to be downloaded
 * @param remainingMs the estimated remaining time, based on the average download rate so far; empty
 *     until a rate is known
 * @param problem why the replica cannot be opened or updated
 */
public record IndexProgress(
    State state,
    long fetchedOffsets,
    long remainingOffsets,
    OptionalLong remainingMs,
    Optional<String> problem) {
  public IndexProgress(
      State state, long fetchedOffsets, long remainingOffsets, OptionalLong remainingMs) {
    this(state, fetchedOffsets, remainingOffsets, remainingMs, Optional.empty());
  }

  /** The replication state of a partition. */
  public enum State {
    NOT_INDEXED,
    /** Downloading records up to the log end for the first time. */
    CATCHING_UP,
    /** Extending the index to older offsets. */
    BACKFILLING,
    /** Caught up, and replicating new records as they arrive. */
    FOLLOWING
  }

  /** Returns a state without a running download. */
  public static IndexProgress of(State state) {
    return new IndexProgress(state, 0, 0, OptionalLong.empty());
  }

  public IndexProgress withProblem(Optional<String> cause) {
    return new IndexProgress(state, fetchedOffsets, remainingOffsets, remainingMs, cause);
  }
}
