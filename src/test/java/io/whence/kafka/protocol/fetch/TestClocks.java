package io.whence.kafka.protocol.fetch;

/** Drives a {@link SessionClock} without a fetcher. */
public final class TestClocks {
  private TestClocks() {}

  public static SessionClock at(long nanos) {
    return new SessionClock(nanos);
  }

  public static void advance(SessionClock clock, long nanos) {
    clock.advance(nanos, () -> nanos);
  }
}
