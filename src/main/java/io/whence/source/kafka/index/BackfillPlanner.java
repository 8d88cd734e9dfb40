package io.whence.source.kafka.index;

import io.whence.kafka.KafkaFault;
import io.whence.log.LogSnapshot;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.FollowedPartition;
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
 * Determines the offset at which each replica's backfill must start. A backfill extends a replica
 * to older offsets, back to the time that {@link IndexDemand} requires for the topic. A partition
 * is checked again when queries request an earlier time, its log is truncated or its first offset
 * moves. Thread safety: the indexer thread writes; any thread may read.
 *
 * <p>The unreplicated prefix of a partition is the range of offsets that the leader has before the
 * replica's first offset.
 */
public final class BackfillPlanner {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /**
   * The initial and the maximum number of offsets to backfill at the end (the tail) of an idle
   * partition. A partition is idle if it has no record at or after the requested time.
   */
  private static final long MIN_TAIL_OFFSETS = 64;

  private static final long MAX_TAIL_OFFSETS = 1 << 14;

  private final IndexDemand indexDemand;
  private final Leaders leaders;
  private final Duration timeout;
  private final Map<FollowedPartition, Check> checks = new ConcurrentHashMap<>();
  private final Map<FollowedPartition, Retry> retries = new ConcurrentHashMap<>();

  /** The inputs of a partition's check. The partition is checked again when any of them changes. */
  private record BackfillInputs(
      long requestedMs, int truncationCount, int shrinkCount, boolean limitReached) {}

  private enum Result {
    /** A backfill is needed, and its start offset is known. */
    PLANNED,
    /** No further backfill is needed. */
    REACHED,
    /**
     * Older records are missing but cannot be added, for example because of retention or the
     * backfill limit.
     */
    BLOCKED
  }

  private record Check(BackfillInputs inputs, Result result) {}

  private record Retry(long atNanos, String problem) {}

  private record Lookup(
      FollowedPartition partition, BackfillInputs inputs, UnreplicatedPrefix prefix, long fromMs) {}

  public BackfillPlanner(IndexDemand indexDemand, Leaders leaders, Duration timeout) {
    this.indexDemand = indexDemand;
    this.leaders = leaders;
    this.timeout = timeout;
  }

  IndexDemand indexDemand() {
    return indexDemand;
  }

  private BackfillInputs currentInputs(FollowedPartition partition) {
    TopicId topic = partition.topicId();
    return new BackfillInputs(
        indexDemand.requestedMs(topic),
        partition.truncationCount(),
        partition.log().shrinkCount(),
        indexDemand.isBackfillLimitReached(topic) || !partition.log().hasMemoryForBackfill());
  }

  /** Returns whether the partition may still lack records that should be indexed. */
  boolean isPending(FollowedPartition partition) {
    return (isUnchecked(partition) || isPlanned(partition))
        && mayLackRecords(
            partition.log().snapshot().unreplicatedPrefix(),
            indexDemand.fromMs(partition.topicId()));
  }

  boolean isUnchecked(FollowedPartition partition) {
    return result(partition) == null;
  }

  boolean isPlanned(FollowedPartition partition) {
    return result(partition) == Result.PLANNED;
  }

  boolean isBlocked(FollowedPartition partition) {
    return result(partition) == Result.BLOCKED;
  }

  private @Nullable Result result(FollowedPartition partition) {
    Check check = checks.get(partition);
    return check != null && check.inputs().equals(currentInputs(partition)) ? check.result() : null;
  }

  void replan(FollowedPartition partition) {
    checks.remove(partition);
  }

  private static boolean mayLackRecords(@Nullable UnreplicatedPrefix prefix, long fromMs) {
    return prefix != null
        && fromMs != IndexDemand.LOG_END
        && (fromMs == 0 || prefix.mayContainAtOrAfter(fromMs));
  }

  boolean isDue(FollowedPartition partition) {
    Retry retry = retries.get(partition);
    return partition.isCaughtUp()
        && partition.fault().isEmpty()
        && isUnchecked(partition)
        && (retry == null || System.nanoTime() - retry.atNanos() >= 0);
  }

  /**
   * Returns the offset at which each partition's backfill starts, or empty if the partition will
   * not be backfilled. Partitions whose ListOffsets request failed are omitted.
   */
  Map<FollowedPartition, OptionalLong> plan(List<FollowedPartition> duePartitions) {
    Map<FollowedPartition, OptionalLong> plan = new HashMap<>();
    List<Lookup> lookups = new ArrayList<>();

    for (FollowedPartition partition : duePartitions) {
      retries.remove(partition);
      BackfillInputs inputs = currentInputs(partition);
      long fromMs = indexDemand.fromMs(partition.topicId());
      UnreplicatedPrefix prefix = partition.log().snapshot().unreplicatedPrefix();
      if (prefix == null || !mayLackRecords(prefix, fromMs)) {
        plan.put(partition, markFinished(partition, inputs, Result.REACHED));
      } else if (!partition.log().canPrepend()) {
        plan.put(partition, markFinished(partition, inputs, Result.BLOCKED));
      } else if (fromMs == 0) {
        plan.put(partition, markPlanned(new Lookup(partition, inputs, prefix, 0), 0));
      } else {
        lookups.add(new Lookup(partition, inputs, prefix, fromMs));
      }
    }
    List<Lookup> idleLookups = new ArrayList<>();
    listOffsets(
        lookups,
        (lookup, found) -> {
          if (found.isFound()) {
            plan.put(lookup.partition(), planFromOffset(lookup, found.offset()));
          } else {
            idleLookups.add(lookup);
          }
        });
    planTails(idleLookups, plan);
    return plan;
  }

  private OptionalLong planFromOffset(Lookup lookup, long foundOffset) {
    if (foundOffset >= lookup.prefix().endOffset()) {
      return storeTimestampBound(lookup);
    }
    FollowedPartition partition = lookup.partition();
    boolean expired =
        indexDemand
            .retention()
            .filter(age -> RetentionFloor.isReached(partition.log(), age))
            .isPresent();
    return expired
        ? markFinished(partition, lookup.inputs(), Result.BLOCKED)
        : markPlanned(lookup, foundOffset);
  }

  /**
   * Plans the backfill of partitions for which ListOffsets found no record at or after the
   * requested time. An empty result does not prove an upper bound for the timestamps in the
   * unreplicated prefix. The planner therefore backfills the last few records of such a partition.
   * It then looks up their largest timestamp with ListOffsets, and extends the backfill to the
   * offset that is returned.
   */
  private void planTails(List<Lookup> idleLookups, Map<FollowedPartition, OptionalLong> plan) {
    List<Lookup> lookups = new ArrayList<>();
    for (Lookup lookup : idleLookups) {
      LogSnapshot log = lookup.partition().log().snapshot();
      long firstOffset = lookup.prefix().endOffset();
      long largestMs = log.largestTimestampMs(firstOffset);
      if (largestMs >= 0) {
        lookups.add(
            new Lookup(
                lookup.partition(),
                lookup.inputs(),
                lookup.prefix(),
                Math.min(largestMs, lookup.fromMs())));
      } else {
        plan.put(
            lookup.partition(),
            planTail(
                lookup,
                firstOffset - Math.max(MIN_TAIL_OFFSETS, log.highWatermark() - firstOffset)));
      }
    }
    listOffsets(
        lookups,
        (lookup, found) ->
            plan.put(
                lookup.partition(),
                found.isFound()
                    ? planTail(lookup, found.offset())
                    : markFinished(lookup.partition(), lookup.inputs(), Result.REACHED)));
  }

  private OptionalLong planTail(Lookup lookup, long offset) {
    if (offset >= lookup.prefix().endOffset()) {
      return storeTimestampBound(lookup);
    }
    return lookup.partition().log().snapshot().highWatermark() - offset <= MAX_TAIL_OFFSETS
        ? markPlanned(lookup, offset)
        : markFinished(lookup.partition(), lookup.inputs(), Result.REACHED);
  }

  private void listOffsets(List<Lookup> lookups, BiConsumer<Lookup, LeaderOffset> onResponse) {
    Map<TopicPartition, Position> positions = new HashMap<>();
    lookups.forEach(
        lookup ->
            positions.put(lookup.partition().partition(), new Position.AtOrAfter(lookup.fromMs())));
    var responses =
        new HashMap<>(leaders.listOffsets(positions, IsolationLevel.READ_UNCOMMITTED, timeout));
    responses.replaceAll(
        (name, response) -> response.orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS));
    for (Lookup lookup : lookups) {
      FollowedPartition partition = lookup.partition();
      try {
        onResponse.accept(
            lookup, Objects.requireNonNull(responses.get(partition.partition())).join());
      } catch (CompletionException e) {
        retryLater(partition, "ListOffsets failed: " + KafkaFault.of(e).message());
      }
    }
  }

  private OptionalLong markPlanned(Lookup lookup, long offset) {
    if (lookup.inputs().limitReached()) {
      return markFinished(lookup.partition(), lookup.inputs(), Result.BLOCKED);
    }
    checks.put(lookup.partition(), new Check(lookup.inputs(), Result.PLANNED));
    return OptionalLong.of(Math.max(offset, lookup.prefix().startOffset()));
  }

  /**
   * Stores the lookup's time as an upper bound for the timestamps in the unreplicated prefix, which
   * then needs no backfill. The bound is not stored if the log was truncated in the meantime.
   */
  private OptionalLong storeTimestampBound(Lookup lookup) {
    if (lookup.inputs().truncationCount() == lookup.partition().truncationCount()) {
      lookup
          .partition()
          .log()
          .setPrefixTimestampBound(lookup.prefix().endOffset(), lookup.fromMs());
    }
    return markFinished(lookup.partition(), lookup.inputs(), Result.REACHED);
  }

  private OptionalLong markFinished(
      FollowedPartition partition, BackfillInputs inputs, Result result) {
    checks.put(partition, new Check(inputs, result));
    partition.log().notifyWatchers();
    return OptionalLong.empty();
  }

  void retryLater(FollowedPartition partition, String problem) {
    replan(partition);
    retries.put(partition, new Retry(System.nanoTime() + RETRY_DELAY.toNanos(), problem));
  }

  void forEachProblem(BiConsumer<FollowedPartition, String> action) {
    retries.forEach((partition, retry) -> action.accept(partition, retry.problem()));
  }

  void retain(Set<FollowedPartition> current) {
    checks.keySet().retainAll(current);
    retries.keySet().retainAll(current);
  }
}
