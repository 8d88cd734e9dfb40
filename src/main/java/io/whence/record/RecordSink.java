package io.whence.record;

/** Receives the offset and timestamp of each record in a batch. */
@FunctionalInterface
public interface RecordSink {
  /** Ignores all records. */
  RecordSink NO_OP = (offsetDelta, timestampMs) -> {};

  /**
   * Receives one record.
   *
   * @param offsetDelta relative to the batch's base offset
   * @param timestampMs epoch milliseconds; negative for none
   */
  void accept(int offsetDelta, long timestampMs);
}
