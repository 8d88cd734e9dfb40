package io.whence.kafka.protocol.fetch;

/**
 * A leader's bounds for its log. The broker reads them before the records in the same response, so
 * those records can extend beyond the high watermark.
 *
 * @param highWatermark can decrease when the leader changes
 * @param lastStableOffset can be outdated on an idle partition, because an incremental response
 *     omits a partition if only this changed
 * @param leaderEpoch the epoch in the request, or -1 if the cluster has none
 * @param asOfNanos the {@link System#nanoTime} at which the request was sent; the bounds cover all
 *     records committed before it
 */
public record FetchedBounds(
    long logStartOffset,
    long highWatermark,
    long lastStableOffset,
    int leaderEpoch,
    long asOfNanos) {

  /** Returns the same bounds, confirmed by a later request. */
  FetchedBounds asOf(int epoch, long nanos) {
    return new FetchedBounds(logStartOffset, highWatermark, lastStableOffset, epoch, nanos);
  }

  /** Compares everything but the time. */
  public boolean isSameAs(FetchedBounds other) {
    return logStartOffset == other.logStartOffset
        && highWatermark == other.highWatermark
        && lastStableOffset == other.lastStableOffset
        && leaderEpoch == other.leaderEpoch;
  }
}
