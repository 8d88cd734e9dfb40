package io.whence.source.kafka.replica;

import io.whence.source.kafka.fetch.FetchLane;
import java.util.List;
import java.util.Objects;

/**
 * The connections that fetch, and which partition is fetched by which. Thread safety: thread-safe.
 */
public final class Lanes implements Follower, AutoCloseable {
  private final List<FetchLane> lanes;

  public Lanes(List<FetchLane> lanes) {
    this.lanes = List.copyOf(lanes);
  }

  @Override
  public void follow(FollowedPartition partition) {
    of(partition).follow(partition);
  }

  /** Lets the lane ask where to go on. */
  public void reposition(FollowedPartition partition) {
    of(partition).reposition(partition);
  }

  @Override
  public void unfollow(FollowedPartition partition) {
    of(partition).unfollow(partition).toCompletableFuture().join();
  }

  /** Returns whether a connected broker cannot fetch by topic ID. */
  public boolean fetchesByName() {
    return lanes.stream().anyMatch(FetchLane::fetchesByName);
  }

  /** Always the same one, so that a partition is never fetched by two. */
  private FetchLane of(FollowedPartition partition) {
    int hash = Objects.hash(partition.topicId(), partition.partition().partition());
    return lanes.get(Math.floorMod(hash, lanes.size()));
  }

  /** Ends all of them, side by side: within two seconds. */
  @Override
  public void close() {
    lanes.forEach(FetchLane::stop);
    lanes.forEach(FetchLane::close);
  }
}
