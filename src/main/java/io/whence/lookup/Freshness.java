package io.whence.lookup;

import io.whence.model.ErrorReason;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.WhenceException;
import io.whence.source.LogSource;
import io.whence.source.Replication.Demand;
import java.util.OptionalLong;

/**
 * Decides which of a request's results must be confirmed with the partition leader. A
 * <i>confirmation</i> fetches the leader's log end offset and waits for the local replica to reach
 * that offset. <i>Staleness</i> is the time since the last confirmation.
 *
 * <p>Once the first record at or after a timestamp is found, later appends cannot change that
 * result, so it needs no confirmation. A lookup of the log start offset does not need a
 * confirmation either. Every other result depends on the log end. Immutable.
 *
 * @param usesBrokers whether the source replicates a Kafka cluster and the request allows
 *     contacting that cluster's brokers
 * @param acceptStalenessMs the staleness up to which no result needs a confirmation and above which
 *     every result does, or -1 if that depends on the result
 * @param sourceStalenessMs the source's staleness at the start of the request
 */
record Freshness(
    LogSource source,
    boolean usesBrokers,
    long maxStalenessMs,
    long acceptStalenessMs,
    long sourceStalenessMs) {

  static Freshness of(
      LogSource source, boolean localOnly, long maxStalenessMs, OptionalLong acceptStalenessMs) {
    boolean usesBrokers = source.isFollower() && !localOnly;
    long acceptMs = usesBrokers ? Math.min(acceptStalenessMs.orElse(-1), maxStalenessMs) : -1;
    return new Freshness(source, usesBrokers, maxStalenessMs, acceptMs, source.stalenessMs());
  }

  Demand demand() {
    if (maxStalenessMs != LookupOptions.ANY_STALENESS) {
      return usesBrokers ? Demand.READS_REPLICA : Demand.FAILS_IF_STALE;
    }
    return usesBrokers && !acceptsStaleness() ? Demand.CONFIRMS : Demand.READS_REPLICA;
  }

  /** Returns whether staleness alone decides which partitions need a confirmation. */
  boolean acceptsStaleness() {
    return acceptStalenessMs >= 0;
  }

  /** Staleness is rounded down, so a limit of 0 accepts nothing. */
  boolean accepts(long stalenessMs) {
    return acceptStalenessMs > 0 && stalenessMs <= acceptStalenessMs;
  }

  /**
   * Returns the maximum staleness at which a FOUND result needs no confirmation, or -1 if a result
   * for this position always needs a confirmation.
   */
  long maxStalenessWithoutConfirmationMs(Position position) {
    if (needsConfirmation(position, Outcome.FOUND, 0)) {
      return -1;
    }
    return acceptsStaleness() ? acceptStalenessMs : maxStalenessMs;
  }

  /**
   * Returns whether a result needs a confirmation. Staleness is rounded down, so a limit of 0
   * requires a confirmation even if the staleness is 0.
   */
  boolean needsConfirmation(Position position, Outcome outcome, long stalenessMs) {
    if (acceptsStaleness()) {
      return !accepts(stalenessMs);
    }
    return usesBrokers
        && (stalenessMs > maxStalenessMs
            || maxStalenessMs == 0
            || dependsOnLogEnd(position, outcome));
  }

  private static boolean dependsOnLogEnd(Position position, Outcome outcome) {
    return !(position instanceof Position.Earliest)
        && !(position instanceof Position.AtOrAfter && outcome == Outcome.FOUND);
  }

  /** Throws if the age of a topic's cached partition list exceeds the request's staleness limit. */
  void requireFreshPartitionList(String topic, long ageMs) {
    if (ageMs > maxStalenessMs) {
      throw WhenceException.of(
          ErrorReason.LEADER_UNAVAILABLE,
          "the partition list of topic '%s' was last checked %s ms ago; this exceeds max_staleness_ms %s, so retry, name the partitions or omit local_only"
              .formatted(topic, ageMs, maxStalenessMs),
          "topic",
          topic,
          "max_staleness_ms",
          maxStalenessMs);
    }
  }

  /** Throws if a result that will not be confirmed exceeds the request's staleness limit. */
  void requireWithinStalenessLimit(String topic, int partition, long stalenessMs) {
    if (stalenessMs <= maxStalenessMs) {
      return;
    }
    String remedy =
        source.isFollower()
            ? "omit local_only to confirm it with the leader"
            : "source '" + source.name() + "' receives no updates, so raise or omit the limit";
    throw WhenceException.of(
        source.isFollower() ? ErrorReason.LEADER_UNAVAILABLE : ErrorReason.UNSUPPORTED,
        "partition %s of topic '%s' was last confirmed %s ms ago, which exceeds max_staleness_ms %s; %s"
            .formatted(partition, topic, stalenessMs, maxStalenessMs, remedy),
        "topic",
        topic,
        "partition",
        partition);
  }
}
