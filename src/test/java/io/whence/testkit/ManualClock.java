package io.whence.testkit;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that changes only when a test advances it. Thread-safe. */
public final class ManualClock implements InstantSource {
  private final AtomicLong nowMs;

  public ManualClock(long nowMs) {
    this.nowMs = new AtomicLong(nowMs);
  }

  public void advance(long byMs) {
    nowMs.addAndGet(byMs);
  }

  @Override
  public long millis() {
    return nowMs.get();
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(nowMs.get());
  }
}
