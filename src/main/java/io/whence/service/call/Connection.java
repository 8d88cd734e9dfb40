package io.whence.service.call;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A connection of a client, with what it has in work; gone when the connection is. Thread safety:
 * thread-safe.
 */
public final class Connection {

  private final UnreadAnswers unread;
  private final HeldRequests held;
  private final AtomicInteger callsInFlight = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private final AtomicInteger watchedPartitions = new AtomicInteger();

  /** Makes a connection that shares nothing with others. */
  public Connection() {
    this(new AtomicLong(), new AtomicLong());
  }

  /** Makes a connection that shares these counts of bytes with others. */
  public Connection(AtomicLong unreadBytesOfAll, AtomicLong heldBytesOfAll) {
    unread = new UnreadAnswers(unreadBytesOfAll);
    held = new HeldRequests(heldBytesOfAll);
  }

  public UnreadAnswers unread() {
    return unread;
  }

  public HeldRequests held() {
    return held;
  }

  public AtomicInteger callsInFlight() {
    return callsInFlight;
  }

  public AtomicInteger watches() {
    return watches;
  }

  public AtomicInteger watchedPartitions() {
    return watchedPartitions;
  }
}
