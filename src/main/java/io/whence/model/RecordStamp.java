package io.whence.model;

import java.util.OptionalInt;

/**
 * The offset and timestamp of a record.
 *
 * @param timestampMs epoch milliseconds; negative if the record has no timestamp
 * @param partitionLeaderEpoch the leader epoch of its batch; negative if unknown
 */
public record RecordStamp(
    long offset, long timestampMs, TimestampType timestampType, int partitionLeaderEpoch) {

  /** Returns whether the record has a timestamp. Kafka writes -1 for a record without one. */
  public boolean hasTimestamp() {
    return timestampMs >= 0;
  }

  /** Returns the leader epoch in which the record was written, if known. */
  public OptionalInt leaderEpoch() {
    return partitionLeaderEpoch < 0 ? OptionalInt.empty() : OptionalInt.of(partitionLeaderEpoch);
  }
}
