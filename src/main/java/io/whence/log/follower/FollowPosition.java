package io.whence.log.follower;

/**
 * A replica's fetch position. Immutable.
 *
 * @param lastEpoch the leader epoch of the last batch, or {@link #NO_EPOCH}
 */
public record FollowPosition(long nextOffset, int lastEpoch) {
  public static final int NO_EPOCH = -1;

  public FollowPosition {
    if (nextOffset < 0) {
      throw new IllegalArgumentException("next offset " + nextOffset + " is negative");
    }
  }
}
