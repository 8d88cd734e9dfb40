package io.whence.kafka;

/** Exponentially growing pauses between the retries of one operation. Not thread-safe. */
public final class Backoff {
  private static final long MAX_NANOS = 100_000_000;

  private long nanos;

  private Backoff(long nanos) {
    this.nanos = nanos;
  }

  /** Waits for transaction markers, which take about a millisecond on a local network. */
  public static Backoff forMarkers() {
    return new Backoff(150_000);
  }

  public static Backoff forFailures() {
    return new Backoff(10_000_000);
  }

  public void pause(Deadline deadline) {
    deadline.pause(nanos);
    nanos = Math.min(MAX_NANOS, nanos + nanos / 2);
  }
}
