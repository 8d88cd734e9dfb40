package io.whence.source.kafka.index;

import io.whence.log.UnfollowedHead;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.LeaderFailures;
import io.whence.source.kafka.replica.LeaderOffset;
import io.whence.source.kafka.replica.Leaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offsets from which replicas need a backfill. A partition is checked again only when its
 * demand grows or its log is truncated, so backfill never restores what retention has just dropped.
 * Thread safety: the indexer thread writes; {@link #isPending} is thread-safe.
 */
public final class BackfillPlanner {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final IndexDemand demand;
  private final Leaders leaders;
  private final Duration timeout;
  private final Map<FollowedPartition, Goal> reached = new ConcurrentHashMap<>();
  private final Map<FollowedPartition, Retry> retries = new ConcurrentHashMap<>();

  private record Goal(long requestedMs, int cuts) {}

  private record Retry(long atNanos, String problem) {}

  private record Lookup(FollowedPartition partition, Goal goal, UnfollowedHead head, long fromMs) {}

  public BackfillPlanner(IndexDemand demand, Leaders leaders, Duration timeout) {
    this.demand = demand;
    this.leaders = leaders;
    this.timeout = timeout;
  }

  private Goal goal(FollowedPartition partition) {
    return new Goal(demand.requestedMs(partition.topicId()), partition.cuts());
  }

  /** Returns whether the partition may still lack records that should be indexed. */
  boolean isPending(FollowedPartition partition) {
    return isUnchecked(partition)
        && mayLack(partition.log().snapshot().head(), demand.fromMs(partition.topicId()));
  }

  private boolean isUnchecked(FollowedPartition partition) {
    return !goal(partition).equals(reached.get(partition));
  }

  private static boolean mayLack(@Nullable UnfollowedHead head, long fromMs) {
    return head != null && fromMs != IndexDemand.LOG_END && (fromMs == 0 || head.mayHave(fromMs));
  }

  boolean isDue(FollowedPartition partition) {
    Retry retry = retries.get(partition);
    return partition.isCaughtUp()
        && partition.fault().isEmpty()
        && isUnchecked(partition)
        && (retry == null || System.nanoTime() - retry.atNanos() >= 0);
  }

  /**
   * Returns each partition's backfill offset, or empty if it needs none. Failed partitions are
   * omitted.
   */
  Map<FollowedPartition, OptionalLong> plan(List<FollowedPartition> due) {
    Map<FollowedPartition, OptionalLong> plan = new HashMap<>();
    List<Lookup> lookups = new ArrayList<>();
    Map<TopicPartition, Position> positions = new HashMap<>();
    for (FollowedPartition partition : due) {
      retries.remove(partition);
      Goal goal = goal(partition);
      long fromMs = demand.fromMs(partition.topicId());
      UnfollowedHead head = partition.log().snapshot().head();
      if (head == null || !mayLack(head, fromMs) || !partition.log().canPrepend()) {
        reached.put(partition, goal);
        plan.put(partition, OptionalLong.empty());
      } else if (fromMs == 0) {
        plan.put(partition, OptionalLong.of(head.startOffset()));
      } else {
        lookups.add(new Lookup(partition, goal, head, fromMs));
        positions.put(partition.partition(), new Position.AtOrAfter(fromMs));
      }
    }
    var responses = new HashMap<>(leaders.ask(positions, IsolationLevel.READ_UNCOMMITTED, timeout));
    responses.replaceAll(
        (name, response) -> response.orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS));
    for (Lookup lookup : lookups) {
      FollowedPartition partition = lookup.partition();
      try {
        plan.put(
            partition,
            offset(lookup, Objects.requireNonNull(responses.get(partition.partition())).join()));
      } catch (CompletionException e) {
        retryLater(partition, "ListOffsets failed: " + LeaderFailures.of(e).message());
      }
    }
    return plan;
  }

  private OptionalLong offset(Lookup lookup, LeaderOffset found) {
    UnfollowedHead head = lookup.head();
    if (found.isFound() && found.offset() < head.endOffset()) {
      return OptionalLong.of(Math.max(found.offset(), head.startOffset()));
    }
    if (found.isFound() && lookup.goal().cuts() == lookup.partition().cuts()) {
      lookup.partition().log().proveHead(head.endOffset(), lookup.fromMs());
    }
    reached.put(lookup.partition(), lookup.goal());
    return OptionalLong.empty();
  }

  void retryLater(FollowedPartition partition, String problem) {
    retries.put(partition, new Retry(System.nanoTime() + RETRY_DELAY.toNanos(), problem));
  }

  void forEachProblem(BiConsumer<FollowedPartition, String> action) {
    retries.forEach((partition, retry) -> action.accept(partition, retry.problem()));
  }

  void retain(Set<FollowedPartition> current) {
    reached.keySet().retainAll(current);
    retries.keySet().retainAll(current);
  }
}
