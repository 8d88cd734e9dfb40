package io.whence.source.kafka;

import io.whence.log.LogWatch;
import io.whence.source.Replication.Demand;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Tracks whether any caller needs fresh replicas. While none does, the source is <i>idle</i> and
 * fetches less often, because a broker reads every partition of a session for each Fetch request.
 * The fetchers poll this object, so a query neither takes a lock nor wakes a thread. Thread-safe.
 */
final class FetchDemand {
  /** How long one query keeps the source from becoming idle. */
  static final Duration QUERY_DEMAND = Duration.ofSeconds(30);

  /** Concurrent queries write the shared timestamp at most this often. */
  private static final long UPDATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How many partitions a broker is asked to read per millisecond while all queries confirm. Such a
   * query fetches its own partitions, but must wait for a Fetch that is in flight.
   */
  private static final int PARTITIONS_PER_MS = 25;

  private final long idleIntervalMs;
  private final LongSupplier nanoTime;
  private final AtomicInteger watches = new AtomicInteger();
  private volatile long lastQueryNanos;
  private volatile long lastReplicaReadNanos;
  private volatile boolean permanent;

  FetchDemand(KafkaOptions.Timing timing, LongSupplier nanoTime) {
    // An idle replica must stay well within max-staleness.
    this.idleIntervalMs =
        Math.min(timing.idleFetchInterval().toMillis(), timing.maxStaleness().toMillis() / 4);
    this.nanoTime = nanoTime;
    // Callers that were active before a restart are probably still there.
    this.lastQueryNanos = nanoTime.getAsLong();
    this.lastReplicaReadNanos = lastQueryNanos - 2 * QUERY_DEMAND.toNanos();
  }

  /** See {@link io.whence.source.Replication#recordDemand}. */
  void recordQuery(Demand demand) {
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - lastQueryNanos > UPDATE_NANOS) {
      lastQueryNanos = nowNanos;
    }
    if (demand != Demand.CONFIRMS && nowNanos - lastReplicaReadNanos > UPDATE_NANOS) {
      lastReplicaReadNanos = nowNanos;
    }
    if (demand == Demand.FAILS_IF_STALE && !permanent) {
      permanent = true;
    }
  }

  /** Counts a watch as demand until the returned watch is closed. */
  LogWatch track(LogWatch watch) {
    watches.incrementAndGet();
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true)) {
        recordQuery(Demand.READS_REPLICA);
        watches.decrementAndGet();
      }
      watch.close();
    };
  }

  /** Returns the minimum time between the Fetch requests of a session, or 0 for the full rate. */
  long fetchIntervalMs(int partitions) {
    if (permanent || watches.get() > 0 || isRecent(lastReplicaReadNanos)) {
      return 0;
    }
    return isRecent(lastQueryNanos)
        ? Math.min(idleIntervalMs, partitions / PARTITIONS_PER_MS)
        : idleIntervalMs;
  }

  private boolean isRecent(long nanos) {
    return nanoTime.getAsLong() - nanos <= QUERY_DEMAND.toNanos();
  }
}
