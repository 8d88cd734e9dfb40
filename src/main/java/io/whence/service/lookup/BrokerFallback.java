package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupResults;
import io.whence.lookup.PartitionAccess;
import io.whence.lookup.PartitionLookups;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.remote.Bounded;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.service.request.Target;
import io.whence.v1.TimestampAnswer;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the timestamp lookups that Whence's replicas cannot serve, by querying the Kafka brokers
 * in one batch. If any lookup for a partition must be sent to the brokers, all lookups for that
 * partition are sent, so that their results come from the same view of the log. Not thread-safe.
 */
final class BrokerFallback {
  private final PartitionLookups lookups;
  private final long serverTimeMs;
  private final Set<TopicPartition> partitions = new HashSet<>();
  private @Nullable LookupResults<Lookup, TimestampAnswer> results;

  /** A request for one target, such as a timestamp, in one partition. */
  record Lookup(TopicPartition partition, Target target) {}

  BrokerFallback(PartitionLookups lookups, long serverTimeMs) {
    this.lookups = lookups;
    this.serverTimeMs = serverTimeMs;
  }

  void add(TopicPartition partition) {
    partitions.add(partition);
  }

  boolean isResolved() {
    return results != null;
  }

  /** Resolves the request's lookups on the partitions that were passed to {@link #add}. */
  Uni<Void> resolveAll(Stream<Lookup> allLookups) {
    return lookups
        .run(
            allLookups.filter(lookup -> partitions.contains(lookup.partition())).toList(),
            Lookup::partition,
            FreshnessRule.when((lookup, log) -> true, this::needsLogEnd),
            this::resolve)
        .invoke(resolved -> results = resolved)
        .replaceWithVoid();
  }

  /** Returns whether the result must be checked against the leader's current log end offset. */
  private boolean needsLogEnd(Lookup lookup, TimestampAnswer answer) {
    Position position = lookup.target().position();
    Outcome outcome = answer.hasOffset() ? Outcome.FOUND : Outcome.AFTER_END;
    return !(position instanceof Position.Tiered)
        && lookups.reads().needsConfirmation(position, outcome, answer.getStalenessMs());
  }

  private TimestampAnswer resolve(Lookup lookup, PartitionAccess log) {
    int partition = lookup.partition().partition();
    if (lookup.target().position() instanceof Position.Tiered tieredPosition) {
      return new TimestampProtos(serverTimeMs, 0)
          .answer(partition, lookup.target(), log.leader().resolve(tieredPosition));
    }
    Bounded<Resolution> result = log.view().resolve(lookup.target().position());
    TimestampAnswer.Builder answer =
        new TimestampProtos(serverTimeMs, log.stalenessMs())
            .answer(partition, lookup.target(), result.value()).toBuilder();
    if (TimestampProtos.dependsOnTimestamps(lookup.target())) {
      answer.setUntimedCount(log.view().untimedCount());
    }
    ScanProtos.bounded(result).ifPresent(answer::setBounded);
    Protos.setAge(log.compactionCheckAgeMs(), answer::setCompactionCheckAgeMs);
    return answer.build();
  }

  /**
   * Returns the result of a lookup that {@link #resolveAll} ran, or throws the lookup's error.
   * Returns null if the lookup has not been run.
   */
  @Nullable TimestampAnswer result(Lookup lookup) {
    return results != null && partitions.contains(lookup.partition()) ? results.of(lookup) : null;
  }
}
