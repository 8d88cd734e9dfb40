package io.whence.grpc;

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
  Connection() {
    this(new AtomicLong(), new AtomicLong());
  }

  /** Makes a connection that shares these counts of bytes with others. */
  Connection(AtomicLong unreadBytesOfAll, AtomicLong heldBytesOfAll) {
    unread = new UnreadAnswers(unreadBytesOfAll);
    held = new HeldRequests(heldBytesOfAll);
  }

  UnreadAnswers unread() {
    return unread;
  }

  HeldRequests held() {
    return held;
  }

  AtomicInteger callsInFlight() {
    return callsInFlight;
  }

  AtomicInteger watches() {
    return watches;
  }

  AtomicInteger watchedPartitions() {
    return watchedPartitions;
  }
}
