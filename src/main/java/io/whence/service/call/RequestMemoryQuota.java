package io.whence.service.call;

import io.whence.model.HeapShare;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory used by queued and running requests, per connection and per server. A request
 * is admitted regardless of its size if no other request is pending, because it could otherwise
 * never run. Thread-safe.
 */
public final class RequestMemoryQuota {

  /** The per-connection limit is the server-wide limit divided by this value. */
  private static final int CONNECTION_DIVISOR = 4;

  private final AtomicLong serverBytes;
  private final AtomicLong bytes = new AtomicLong();

  RequestMemoryQuota(AtomicLong serverBytes) {
    this.serverBytes = serverBytes;
  }

  /** Leaves a part of the calls' share for running the requests. */
  public static long maxServerBytes() {
    return HeapShare.CALLS.bytes() * 9 / 16;
  }

  public static long maxConnectionBytes() {
    return maxServerBytes() / CONNECTION_DIVISOR;
  }

  /**
   * Reserves memory for a request until {@link #release} is called. If the reservation would exceed
   * a limit, reserves nothing and returns the reason to reject the request.
   */
  public Optional<String> tryReserve(long requestBytes) {
    long connectionBefore = bytes.getAndAdd(requestBytes);
    long serverBefore = serverBytes.getAndAdd(requestBytes);
    Optional<String> rejection = Optional.empty();
    if (connectionBefore > 0 && connectionBefore + requestBytes > maxConnectionBytes()) {
      rejection =
          Optional.of(
              "pending requests on this connection already use "
                  + connectionBefore
                  + " bytes of memory");
    } else if (serverBefore > 0 && serverBefore + requestBytes > maxServerBytes()) {
      rejection =
          Optional.of(
              "server overloaded: pending requests already use "
                  + serverBefore
                  + " bytes of memory");
    }
    if (rejection.isPresent()) {
      release(requestBytes);
    }
    return rejection;
  }

  public void release(long requestBytes) {
    bytes.addAndGet(-requestBytes);
    serverBytes.addAndGet(-requestBytes);
  }

  public long bytes() {
    return bytes.get();
  }
}
