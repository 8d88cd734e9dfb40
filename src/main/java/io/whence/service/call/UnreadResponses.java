package io.whence.service.call;

import io.whence.model.HeapShare;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of responses that clients have not read yet, per connection and per server.
 * These responses occupy memory, so large lookup requests are rejected while either count exceeds
 * its limit. Thread-safe.
 */
public final class UnreadResponses {
  /** The limit per connection. */
  public static final long MAX_BYTES = 32L << 20;

  private final AtomicLong serverBytes;
  private final AtomicLong bytes = new AtomicLong();

  public UnreadResponses(AtomicLong serverBytes) {
    this.serverBytes = serverBytes;
  }

  /**
   * Adds the size of a sent response. A negative count subtracts bytes that the client has read.
   */
  public void add(long count) {
    bytes.addAndGet(count);
    serverBytes.addAndGet(count);
  }

  public long bytes() {
    return bytes.get();
  }

  /** Returns the reason to reject a large lookup, if any. */
  public Optional<String> rejection() {
    if (bytes.get() > MAX_BYTES) {
      return Optional.of(
          "the client has not read " + bytes + " bytes of responses on this connection");
    }
    return serverRejection();
  }

  Optional<String> serverRejection() {
    return serverBytes.get() > HeapShare.UNREAD_RESPONSES.bytes()
        ? Optional.of("clients have not read " + serverBytes + " bytes of responses")
        : Optional.empty();
  }
}
