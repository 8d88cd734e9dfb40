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
 * Runs backfills, which extend replicas to older offsets. They use a dedicated fetcher, so that
 * they never delay new records. Each chunk is downloaded into a staging log and then prepended to
 * its replica. Thread safety: the indexer thread writes; progress and warnings are thread-safe.
 */
public final class Backfills {
  /** Limits the number of open staging logs. */
  private static final int MAX_RUNNING = 256;

  private final BackfillPlanner planner;
  private final Supplier<ReplicaFetcher> fetchers;
  private final ReplicaFetchers replicaFetchers;
  private final Bandwidth bandwidth;
  private final Map<FollowedPartition, Backfill> running = new ConcurrentHashMap<>();
  private final Map<FollowedPartition, BackfillRange> ranges = new ConcurrentHashMap<>();
  private @Nullable ReplicaFetcher fetcher;

  /**
   * {@code fetchers} starts the backfill fetcher on first use; {@code replicaFetchers} fetch new
   * records.
   */
  public Backfills(
      BackfillPlanner planner,
      Supplier<ReplicaFetcher> fetchers,
      ReplicaFetchers replicaFetchers,
      Bandwidth bandwidth) {
    this.planner = planner;
    this.fetchers = fetchers;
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
          } else if (!closed.getAsBoolean() && backfill.isCapped()) {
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

  private void setRange(FollowedPartition partition, OptionalLong offset) {
    if (offset.isPresent()) {
      ranges.merge(
          partition,
          new BackfillRange(offset.getAsLong(), partition.log().firstOffset()),
          (known, next) -> known.startingAt(next.startOffset()));
      return;
    }
    ranges.remove(partition);
    suspend(partition);
    try {
      BackfillLog.delete(partition.log());
    } catch (IOException e) {
      planner.retryLater(partition, e.toString());
    }
  }

  /**
   * Selects the partitions to backfill. Running chunks come first, followed by the partitions that
   * have backfilled the least.
   */
  private Set<FollowedPartition> select() {
    Map<FollowedPartition, Long> order = new HashMap<>();
    ranges.forEach(
        (partition, range) -> {
          if (running.containsKey(partition)) {
            order.put(partition, Long.MIN_VALUE);
          } else if (planner.isPlanned(partition)) {
            order.put(partition, range.endOffset() - partition.log().firstOffset());
          }
        });
    return FairSlots.select(
        order.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList(),
        FollowedPartition::topicId,
        MAX_RUNNING);
  }

  private void start(FollowedPartition partition, Runnable onComplete) {
    BackfillRange range = Objects.requireNonNull(ranges.get(partition));
    UnreplicatedPrefix head = partition.log().snapshot().unreplicatedPrefix();
    if (head == null) {
      planner.replan(partition); // The leader deleted the range while it was queued.
      return;
    }
    try {
      BackfillLog log =
          BackfillLog.open(
              partition.log(),
              Math.max(range.startOffset(), head.startOffset()),
              range.chunkOffsets(head.endOffset()));
      Backfill backfill = new Backfill(partition, log, bandwidth, planner.demand(), onComplete);
      if (log.endOffset() == range.endOffset()) {
        ranges.put(partition, range.resumed(backfill.stagedOffsets()));
      }
      fetcher().follow(backfill);
      running.put(partition, backfill);
    } catch (IOException | WhenceException e) {
      ranges.remove(partition);
      planner.retryLater(partition, e.toString());
    }
  }

  /**
   * Stops a partition's backfill and keeps its staged records, so that another partition can run.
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
        replicaFetchers.reposition(
            partition); // A previously empty replica now has a leader epoch for divergence checks.
      } else {
        // Restart with small chunks, which complete before Kafka's retention deletes their records.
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
      fetcher = fetchers.get();
    }
    return fetcher;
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
          : range.progress(backfill.log().endOffset(), backfill.stagedOffsets());
    }
    return IndexProgress.of(
        planner.isPending(partition)
            ? IndexProgress.State.BACKFILLING
            : IndexProgress.State.FOLLOWING);
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    BiConsumer<FollowedPartition, String> add =
        (partition, problem) ->
            warnings.add(partition.partition() + ": retrying the backfill: " + problem);
    planner.forEachProblem(add);
    running.forEach(
        (partition, backfill) ->
            backfill.problem().ifPresent(problem -> add.accept(partition, problem)));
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
