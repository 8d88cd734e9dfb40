package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.remote.Bounded;
import io.whence.service.request.ScanProtos;
import io.whence.service.request.Target;
import io.whence.source.LogViews;
import io.whence.v1.TimestampAnswer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the timestamp lookups that replicas cannot serve, in one batch. It takes over every
 * lookup of an affected partition, so that they share one view of the log (I4). Thread safety: one
 * thread at a time.
 */
final class BrokerFallback {
  private final LogViews views;
  private final IsolationLevel isolation;
  private final long serverTimeMs;
  private final Set<TopicPartition> partitions = new HashSet<>();
  private @Nullable Function<Lookup, TimestampAnswer> results;

  /** One position in one partition. */
  record Lookup(TopicPartition partition, Target target) {}

  BrokerFallback(LogViews views, IsolationLevel isolation, long serverTimeMs) {
    this.views = views;
    this.isolation = isolation;
    this.serverTimeMs = serverTimeMs;
  }

  void add(TopicPartition partition) {
    partitions.add(partition);
  }

  boolean isResolved() {
    return results != null;
  }

  /** Resolves those of the request's lookups whose partition was added. */
  Uni<Void> resolveAll(Stream<Lookup> lookups) {
    return views
        .resolveAll(
            lookups.filter(lookup -> partitions.contains(lookup.partition())).toList(),
            this::resolve)
        .invoke(resolved -> results = resolved)
        .invoke(views::requestIndexes)
        .replaceWithVoid();
  }

  private TimestampAnswer resolve(Lookup lookup) {
    TopicPartition partition = lookup.partition();
    if (lookup.target().position() instanceof Position.Tiered boundary) {
      return new TimestampProtos(serverTimeMs, 0)
          .answer(
              partition.partition(),
              lookup.target(),
              views.leader(partition, isolation).resolve(boundary));
    }
    Bounded<Resolution> result =
        views.view(partition, isolation).resolve(lookup.target().position());
    long stalenessMs = views.stalenessMs(partition, isolation);
    views
        .reads()
        .requireFresh(partition, lookup.target().position(), result.value().outcome(), stalenessMs);
    TimestampAnswer answer =
        new TimestampProtos(serverTimeMs, stalenessMs)
            .answer(partition.partition(), lookup.target(), result.value());
    return ScanProtos.bounded(result)
        .map(bounded -> answer.toBuilder().setBounded(bounded).build())
        .orElse(answer);
  }

  /**
   * Returns a resolved lookup's result or throws its failure. Returns null for any other lookup.
   */
  @Nullable TimestampAnswer result(Lookup lookup) {
    return results != null && partitions.contains(lookup.partition())
        ? results.apply(lookup)
        : null;
  }
}
