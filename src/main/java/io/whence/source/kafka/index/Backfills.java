package io.whence.source.kafka.index;

import io.whence.kafka.Bandwidth;
import io.whence.log.follower.BackfillLog;
import io.whence.model.WhenceException;
import io.whence.source.IndexProgress;
import io.whence.source.kafka.fetch.FetchLane;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.Lanes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs backfills on a fetcher of their own, so that they never delay new records. Thread safety:
 * the indexer thread writes; progress and warnings are thread-safe.
 */
public final class Backfills {
  /** Bounds the open staging logs. */
  private static final int MAX_RUNNING = 256;

  private final BackfillPlanner planner;
  private final Supplier<FetchLane> fetchers;
  private final Lanes lanes;
  private final Bandwidth bandwidth;
  private final Map<FollowedPartition, Backfill> running = new ConcurrentHashMap<>();
  private @Nullable FetchLane fetcher;

  /**
   * {@code fetchers} starts the backfill fetcher on first use; {@code lanes} fetch the replicas.
   */
  public Backfills(
      BackfillPlanner planner, Supplier<FetchLane> fetchers, Lanes lanes, Bandwidth bandwidth) {
    this.planner = planner;
    this.fetchers = fetchers;
    this.lanes = lanes;
    this.bandwidth = bandwidth;
  }

  /**
   * Installs completed backfills and starts new ones, which call {@code onComplete} when they are
   * fetched.
   */
  void update(Set<FollowedPartition> partitions, Runnable onComplete, BooleanSupplier closed) {
    planner.retain(partitions);
    running.forEach(
        (partition, backfill) -> {
          if (!closed.getAsBoolean()
              && (backfill.isComplete()
                  || backfill.isObsolete()
                  || !partitions.contains(partition))) {
            finish(partition, backfill);
          }
        });
    List<FollowedPartition> due =
        partitions.stream()
            .filter(partition -> !isRunning(partition) && planner.isDue(partition))
            .limit(MAX_RUNNING - (long) running.size())
            .toList();
    planner
        .plan(due)
        .forEach(
            (partition, offset) -> {
              if (!closed.getAsBoolean()) {
                start(partition, offset, onComplete);
              }
            });
  }

  private void start(FollowedPartition partition, OptionalLong offset, Runnable onComplete) {
    try {
      if (offset.isEmpty()) {
        BackfillLog.delete(partition.log());
        return;
      }
      Backfill backfill =
          new Backfill(
              partition,
              BackfillLog.open(partition.log(), offset.getAsLong()),
              bandwidth,
              onComplete);
      fetcher().follow(backfill);
      running.put(partition, backfill);
    } catch (IOException | WhenceException e) {
      planner.retryLater(partition, e.toString());
    }
  }

  private void finish(FollowedPartition partition, Backfill backfill) {
    fetcher().unfollow(backfill).toCompletableFuture().join();
    try {
      backfill.log().close();
      if (backfill.isComplete()
          && !backfill.isObsolete()
          && partition.log().prepend(backfill.log())) {
        lanes.reposition(partition); // An empty replica now has an epoch for divergence checks.
      } else {
        planner.retryLater(partition, "the leader's log changed");
      }
      BackfillLog.delete(partition.log());
    } catch (IOException | WhenceException e) {
      planner.retryLater(partition, e.toString());
    } finally {
      running.remove(partition);
    }
  }

  private FetchLane fetcher() {
    if (fetcher == null) {
      fetcher = fetchers.get();
    }
    return fetcher;
  }

  boolean isRunning(FollowedPartition partition) {
    return running.containsKey(partition);
  }

  IndexProgress progress(FollowedPartition partition) {
    Backfill backfill = running.get(partition);
    if (backfill != null) {
      return backfill.progress();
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
