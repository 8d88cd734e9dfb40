package io.whence.model;

/** Divides {@code [fromMs, toMs)} into buckets of {@code widthMs}. The last one may be narrower. */
public record TimeBuckets(long fromMs, long toMs, long widthMs) {
  public static final int MAX_COUNT = 10_000;

  /** Rejects an empty or overflowing span, and more than {@link #MAX_COUNT} buckets. */
  public TimeBuckets {
    if (toMs <= fromMs
        || toMs - fromMs < 0
        || widthMs < 1
        || (toMs - fromMs - 1) / widthMs >= MAX_COUNT) {
      throw new IllegalArgumentException(
          "cannot divide [" + fromMs + ", " + toMs + ") into buckets of " + widthMs + " ms");
    }
  }

  public int count() {
    return indexOf(toMs - 1) + 1;
  }

  public boolean contains(long timestampMs) {
    return fromMs <= timestampMs && timestampMs < toMs;
  }

  /**
   * Returns the index of the bucket for a timestamp, which must be within {@code [fromMs, toMs)}.
   */
  public int indexOf(long timestampMs) {
    return (int) ((timestampMs - fromMs) / widthMs);
  }

  /** Returns the end of a bucket, exclusive. */
  public long endMs(int bucket) {
    long startMs = fromMs + bucket * widthMs;
    return startMs + Math.min(widthMs, toMs - startMs);
  }
}
