package io.whence.source.kafka.replica;

/** A ListOffsets result. Each value is negative if the leader did not return it. */
public record LeaderOffset(long offset, long timestampMs, int leaderEpoch) {
  public boolean isFound() {
    return offset >= 0;
  }
}
