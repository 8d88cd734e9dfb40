package io.whence.source.kafka.replica;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.remote.Brokers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Checks with ListOffsets whether the leaders of failing or stale replicas respond. If one does,
 * the problem is this server's, and lookups use the brokers. Otherwise they fail without waiting
 * for a leader that is known to be unavailable. Thread-safe.
 */
public final class LeaderProbes {
  /** Probes start this early, so that their result is known when a replica becomes too stale. */
  private static final long LEAD_TIME_MS = 5_000;

  private final Supplier<List<FollowedPartition>> replicas;
  private final Brokers brokers;
  private final Set<FollowedPartition> inFlight = ConcurrentHashMap.newKeySet();

  public LeaderProbes(Supplier<List<FollowedPartition>> replicas, Brokers brokers) {
    this.replicas = replicas;
    this.brokers = brokers;
  }

  /** Sends the probes that are due, without blocking. */
  public void run() {
    for (FollowedPartition replica : replicas.get()) {
      if (!needsProbe(replica)) {
        replica.faults().setLeaderResponds(false);
      } else if (inFlight.add(replica)) {
        probe(replica);
      }
    }
    brokers.flush();
  }

  private static boolean needsProbe(FollowedPartition replica) {
    KafkaFault fault = replica.state().fault;
    if (fault != null) {
      // These faults send lookups to the brokers anyway, and further logins could lock an account.
      return fault.reason() != ErrorReason.NOT_AUTHORIZED && !replica.isUnsupported();
    }
    long limitMs = replica.state().maxStalenessMs();
    return replica.isCaughtUp()
        && replica.stalenessMs() > Math.max(limitMs / 2, limitMs - LEAD_TIME_MS);
  }

  private void probe(FollowedPartition replica) {
    var target =
        new Brokers.Target(replica.partition(), replica.topicId(), IsolationLevel.READ_UNCOMMITTED);
    var unused =
        brokers
            .listOffset(target, Brokers.LATEST, brokers.limits().requestTimeout())
            .whenComplete(
                (end, failure) -> {
                  replica.faults().setLeaderResponds(failure == null);
                  inFlight.remove(replica);
                });
  }
}
