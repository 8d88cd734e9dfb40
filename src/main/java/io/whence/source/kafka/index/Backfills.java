package io.whence.source.kafka.index;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.follower.BackfillLog;
import io.whence.model.WhenceException;
import io.whence.source.IndexProgress;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.ReplicaFetchers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs backfills, which extend replicas to older offsets. Backfills use a dedicated fetcher, so
 * that they never delay the replication of new records. A backfill proceeds in chunks of offsets.
 * Each chunk is downloaded into a staging log and then prepended to its replica. Thread safety:
 * only the indexer thread modifies the state; any thread may read the progress and the warnings.
 *
 * <p>A <i>followed</i> partition is one that Whence replicates from its leader.
 */
public final class Backfills {
  /** Limits the number of open staging logs. */
  private static final int MAX_RUNNING = 256;

  private final BackfillPlanner planner;
  private final Supplier<ReplicaFetcher> fetcherFactory;
  private final ReplicaFetchers replicaFetchers;
  private final Bandwidth bandwidth;
  private final Map<FollowedPartition, Backfill> running = new ConcurrentHashMap<>();
  private final Map<FollowedPartition, BackfillRange> ranges = new ConcurrentHashMap<>();
  private @Nullable ReplicaFetcher fetcher;

  /**
   * Creates the backfill runner.
   *
   * @param fetcherFactory starts the dedicated backfill fetcher when it is first needed
   * @param replicaFetchers the regular fetchers, which replicate new records
   */
  public Backfills(
      BackfillPlanner planner,
      Supplier<ReplicaFetcher> fetcherFactory,
      ReplicaFetchers replicaFetchers,
      Bandwidth bandwidth) {
    this.planner = planner;
    this.fetcherFactory = fetcherFactory;
    this.replicaFetchers = replicaFetchers;
    this.bandwidth = bandwidth;
  }

  /**
   * Adds completed chunks to their replicas and starts new chunks. {@code onComplete} runs whenever
   * a chunk has been fetched.
   */
  void update(Set<FollowedPartition> partitions, Runnable onComplete, BooleanSupplier closed) {
    planner.retain(partitions);
    ranges.keySet().retainAll(partitions);
    running.forEach(
        (partition, backfill) -> {
          if (!closed.getAsBoolean()
              && (backfill.isComplete()
                  || backfill.isObsolete()
                  || !partitions.contains(partition))) {
            finish(partition, backfill);
          } else if (!closed.getAsBoolean() && backfill.isLimitReached()) {
            suspend(partition);
          }
        });
    planner
        .plan(partitions.stream().filter(planner::isDue).toList())
        .forEach(
            (partition, offset) -> {
              if (!closed.getAsBoolean()) {
                setRange(partition, offset);
              }
            });
    Set<FollowedPartition> selected = select();
    for (FollowedPartition partition : running.keySet()) {
      if (!closed.getAsBoolean() && !selected.contains(partition)) {
        suspend(partition);
      }
    }
    for (FollowedPartition partition : selected) {
      if (!closed.getAsBoolean() && !running.containsKey(partition)) {
        start(partition, onComplete);
      }
    }
  }

  /** Sets the offset to backfill from, or cancels the backfill if the offset is empty. */
  private void setRange(FollowedPartition partition, OptionalLong startOffset) {
    if (startOffset.isPresent()) {
      ranges.merge(
          partition,
          new BackfillRange(startOffset.getAsLong(), partition.log().firstOffset()),
          (existing, next) -> existing.startingAt(next.startOffset()));
      return;
    }
    ranges.remove(partition);
    suspend(partition);
    try {
      if (partition.log().hasMemoryForBackfill()) { // Otherwise it may resume later.
        BackfillLog.delete(partition.log());
      }
    } catch (IOException e) {
      planner.retryLater(partition, e.toString());
    }
  }

  /**
   * Selects the partitions to backfill, in rounds of one partition per topic. Subject to that rule,
   * partitions with a chunk in progress come first, followed by the partitions with the fewest
   * backfilled offsets.
   */
  private Set<FollowedPartition> select() {
    Map<FollowedPartition, Long> priorities = new HashMap<>();
    ranges.forEach(
        (partition, range) -> {
          if (running.containsKey(partition)) {
            priorities.put(partition, Long.MIN_VALUE);
          } else if (planner.isPlanned(partition)) {
            priorities.put(partition, range.endOffset() - partition.log().firstOffset());
          }
        });
    return FairSlots.select(
        priorities.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList(),
        FollowedPartition::topicId,
        MAX_RUNNING);
  }

  private void start(FollowedPartition partition, Runnable onComplete) {
    BackfillRange range = Objects.requireNonNull(ranges.get(partition));
    UnreplicatedPrefix prefix = partition.log().snapshot().unreplicatedPrefix();
    if (prefix == null) {
      planner.replan(partition); // The leader deleted the range while it was queued.
      return;
    }
    try {
      BackfillLog log =
          BackfillLog.open(
              partition.log(),
              Math.max(range.startOffset(), prefix.startOffset()),
              range.nextChunkSize(prefix.endOffset()));
      Backfill backfill =
          new Backfill(
              partition, log, range.fetchSizes(), bandwidth, planner.indexDemand(), onComplete);
      if (log.endOffset() == range.endOffset()) {
        ranges.put(partition, range.resumed(backfill.stagedOffsetCount()));
      }
      fetcher().follow(backfill);
      running.put(partition, backfill);
    } catch (IOException | WhenceException e) {
      ranges.remove(partition);
      planner.retryLater(partition, e.toString());
    }
  }

  /**
   * Stops a partition's backfill and keeps its staged records, so that another partition can be
   * backfilled.
   */
  private void suspend(FollowedPartition partition) {
    Backfill backfill = running.remove(partition);
    if (backfill != null) {
      fetcher().unfollow(backfill).toCompletableFuture().join();
      try {
        backfill.log().close();
      } catch (IOException | WhenceException e) {
        planner.retryLater(partition, e.toString());
      }
    }
  }

  private void finish(FollowedPartition partition, Backfill backfill) {
    fetcher().unfollow(backfill).toCompletableFuture().join();
    try {
      backfill.log().close();
      if (backfill.isComplete() && !backfill.isObsolete() && backfill.prepend()) {
        // If the replica was empty, it now has a leader epoch, which its fetcher must send for
        // divergence checks.
        replicaFetchers.reposition(partition);
      } else {
        // Start again with a small chunk, which is more likely to finish before Kafka's retention
        // deletes its records.
        ranges.remove(partition);
        planner.retryLater(partition, "the leader's log changed");
      }
      BackfillLog.delete(partition.log());
    } catch (IOException | WhenceException e) {
      planner.retryLater(partition, e.toString());
    } finally {
      planner.replan(partition);
      running.remove(partition);
    }
  }

  private ReplicaFetcher fetcher() {
    if (fetcher == null) {
      fetcher = fetcherFactory.get();
    }
    return fetcher;
  }

  boolean isFinished(FollowedPartition partition) {
    return partition.isCaughtUp() && !isActive(partition) && !planner.isUnchecked(partition);
  }

  boolean isActive(FollowedPartition partition) {
    return ranges.containsKey(partition);
  }

  BackfillPlanner planner() {
    return planner;
  }

  IndexProgress progress(FollowedPartition partition) {
    Backfill backfill = running.get(partition);
    BackfillRange range = ranges.get(partition);
    if (range != null) {
      return backfill == null
          ? range.progress(partition.log().firstOffset(), 0)
          : range.progress(backfill.log().endOffset(), backfill.stagedOffsetCount());
    }
    return IndexProgress.of(
        planner.isPending(partition)
            ? IndexProgress.State.BACKFILLING
            : IndexProgress.State.FOLLOWING);
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    BiConsumer<FollowedPartition, String> addWarning =
        (partition, problem) ->
            warnings.add(partition.partition() + ": retrying the backfill: " + problem);
    planner.forEachProblem(addWarning);
    running.forEach(
        (partition, backfill) ->
            backfill.problem().ifPresent(problem -> addWarning.accept(partition, problem)));
    return warnings;
  }

  /** Stops fetching and keeps the staged records for the next startup. */
  void close() throws IOException {
    if (fetcher != null) {
      fetcher.close();
    }
    for (Backfill backfill : running.values()) {
      backfill.log().close();
    }
  }
}
