package io.whence.kafka.protocol.fetch;

/**
 * Where to fetch a partition from.
 *
 * @param lastEpoch the leader epoch of the last stored batch, or -1; the leader uses it to detect
 *     log divergence
 */
public record FetchPosition(long nextOffset, int lastEpoch) {
  public FetchPosition {
    if (nextOffset < 0) {
      throw new IllegalArgumentException("next offset " + nextOffset + " is negative");
    }
    if (lastEpoch < -1) {
      throw new IllegalArgumentException("last epoch " + lastEpoch + " is below -1");
    }
  }
}
