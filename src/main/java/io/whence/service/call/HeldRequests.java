package io.whence.service.call;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of queued and running requests, per connection and per server. A sole request
 * is admitted regardless of size, or it could never run. Thread safety: thread-safe.
 */
public final class HeldRequests {
  /** The server limit is the maximum heap divided by this. */
  private static final int MEMORY_SHARE = 8;

  /** The connection limit is the server limit divided by this. */
  private static final int CONNECTION_SHARE = 4;

  private final AtomicLong bytesOfAll;
  private final AtomicLong bytes = new AtomicLong();

  HeldRequests(AtomicLong bytesOfAll) {
    this.bytesOfAll = bytesOfAll;
  }

  public static long maxBytesOfAll() {
    return Runtime.getRuntime().maxMemory() / MEMORY_SHARE;
  }

  public static long maxBytes() {
    return maxBytesOfAll() / CONNECTION_SHARE;
  }

  /** Charges a request until {@link #leave}, or returns a rejection reason and charges nothing. */
  public Optional<String> enter(long requestBytes) {
    long before = bytes.getAndAdd(requestBytes);
    long beforeOfAll = bytesOfAll.getAndAdd(requestBytes);
    Optional<String> rejection = Optional.empty();
    if (before > 0 && before + requestBytes > maxBytes()) {
      rejection =
          Optional.of(
              "pending requests on this connection already use " + before + " bytes of memory");
    } else if (beforeOfAll > 0 && beforeOfAll + requestBytes > maxBytesOfAll()) {
      rejection =
          Optional.of(
              "server overloaded: pending requests already use "
                  + beforeOfAll
                  + " bytes of memory");
    }
    if (rejection.isPresent()) {
      leave(requestBytes);
    }
    return rejection;
  }

  public void leave(long requestBytes) {
    bytes.addAndGet(-requestBytes);
    bytesOfAll.addAndGet(-requestBytes);
  }

  public long bytes() {
    return bytes.get();
  }
}
