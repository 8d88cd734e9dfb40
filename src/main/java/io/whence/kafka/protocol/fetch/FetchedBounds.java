package io.whence.kafka.protocol.fetch;

/**
 * The log offsets that a leader reported in a Fetch response. The broker reads them before it reads
 * the records, so the records in the same response can extend beyond the high watermark.
 *
 * @param highWatermark the high watermark, which can decrease when the leader changes
 * @param lastStableOffset the last stable offset. It can be outdated on an idle partition, because
 *     an incremental response omits a partition if only its last stable offset changed
 * @param leaderEpoch the epoch in the request, or -1 if the Kafka cluster reports no epochs
 * @param asOfNanos the {@link System#nanoTime} at which the request was sent; the bounds cover all
 *     records committed before that time
 */
public record FetchedBounds(
    long logStartOffset,
    long highWatermark,
    long lastStableOffset,
    int leaderEpoch,
    long asOfNanos) {

  /**
   * Returns a copy with a new leader epoch and request time. Used when a later Fetch shows that the
   * offsets have not changed.
   */
  FetchedBounds asOf(int epoch, long nanos) {
    return new FetchedBounds(logStartOffset, highWatermark, lastStableOffset, epoch, nanos);
  }

  /** Returns whether all components except {@code asOfNanos} are equal. */
  public boolean isSameAs(FetchedBounds other) {
    return logStartOffset == other.logStartOffset
        && highWatermark == other.highWatermark
        && lastStableOffset == other.lastStableOffset
        && leaderEpoch == other.leaderEpoch;
  }
}
