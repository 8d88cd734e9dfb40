package io.whence.source;

import java.util.OptionalLong;

/**
 * The state of a Kafka partition's index and of its running download, if any.
 *
 * @param fetchedOffsets the number of offsets downloaded so far
 * @param remainingOffsets the number of offsets that remain to be downloaded
 * @param remainingMs the remaining time at the average rate so far; empty until a rate is known
 */
public record IndexProgress(
    State state, long fetchedOffsets, long remainingOffsets, OptionalLong remainingMs) {
  /** What the indexer is doing with a partition. */
  public enum State {
    NOT_INDEXED,
    CATCHING_UP,
    BACKFILLING,
    FOLLOWING
  }

  /** Returns a state without a running download. */
  public static IndexProgress of(State state) {
    return new IndexProgress(state, 0, 0, OptionalLong.empty());
  }
}
