package io.whence.lookup;

import io.whence.model.IsolationLevel;
import io.whence.remote.ScanLimits;
import io.whence.source.BrokerWait;

/**
 * The lookup options of one request.
 *
 * @param limits how much the request may fetch from the brokers when it scans a log
 * @param peers provides access to the replicas on the other nodes of a Whence cluster
 * @param brokerWait lets the request wait for broker responses without blocking a thread
 * @param localOnly whether the request must not contact the brokers
 * @param maxStalenessMs the maximum time since a replica or a topic's partition list was last
 *     checked against Kafka
 * @param mayRequestIndexes whether the request may create or extend an on-demand index, and whether
 *     it resets that index's idle timeout. An on-demand index consists of local replicas of a topic
 *     that are created when queries need them and deleted when idle.
 */
public record LookupOptions(
    IsolationLevel isolation,
    ScanLimits limits,
    PeerViews peers,
    BrokerWait brokerWait,
    boolean localOnly,
    long maxStalenessMs,
    boolean mayRequestIndexes) {
  /** A staleness limit that accepts any replica. */
  public static final long ANY_STALENESS = Long.MAX_VALUE;

  /** Creates the options of a request that sets neither local_only nor max_staleness_ms. */
  public LookupOptions(
      IsolationLevel isolation, ScanLimits limits, PeerViews peers, BrokerWait brokerWait) {
    this(isolation, limits, peers, brokerWait, false, ANY_STALENESS, true);
  }

  public LookupOptions withLocalOnly(boolean local) {
    return new LookupOptions(
        isolation, limits, peers, brokerWait, local, maxStalenessMs, mayRequestIndexes);
  }

  public LookupOptions withMaxStalenessMs(long ms) {
    return new LookupOptions(
        isolation, limits, peers, brokerWait, localOnly, ms, mayRequestIndexes);
  }

  public LookupOptions withoutIndexRequests() {
    return new LookupOptions(
        isolation, limits, peers, brokerWait, localOnly, maxStalenessMs, false);
  }

  public LookupOptions withoutRetries() {
    return new LookupOptions(
        isolation,
        limits,
        peers,
        brokerWait.withoutRetries(),
        localOnly,
        maxStalenessMs,
        mayRequestIndexes);
  }
}
