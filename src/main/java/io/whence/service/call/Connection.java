package io.whence.service.call;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks one client connection's quota usage: the memory for pending requests and for responses
 * that the client has not read yet, the calls in flight, and the open WatchTimestamp streams.
 * Thread-safe.
 */
public final class Connection {

  private final AtomicLong serverUnreadResponseBytes;
  private final AtomicLong serverRequestBytes;
  private final UnreadResponses unreadResponses;
  private final RequestMemoryQuota requestMemory;
  private final AtomicInteger callsInFlight = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private final AtomicInteger watchedPartitions = new AtomicInteger();

  /** Creates a standalone connection, which shares no counters with other connections. */
  public Connection() {
    this(new AtomicLong(), new AtomicLong());
  }

  /** Creates a connection whose memory use is also added to the given server-wide counters. */
  public Connection(AtomicLong serverUnreadResponseBytes, AtomicLong serverRequestBytes) {
    this.serverUnreadResponseBytes = serverUnreadResponseBytes;
    this.serverRequestBytes = serverRequestBytes;
    unreadResponses = new UnreadResponses(serverUnreadResponseBytes);
    requestMemory = new RequestMemoryQuota(serverRequestBytes);
  }

  /** Returns a new connection that shares this connection's server-wide counters. */
  Connection newWithSameServerCounters() {
    return new Connection(serverUnreadResponseBytes, serverRequestBytes);
  }

  public UnreadResponses unreadResponses() {
    return unreadResponses;
  }

  public RequestMemoryQuota requestMemory() {
    return requestMemory;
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
