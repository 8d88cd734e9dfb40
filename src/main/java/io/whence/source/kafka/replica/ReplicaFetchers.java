package io.whence.source.kafka.replica;

import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import java.util.List;
import java.util.Objects;

/**
 * The connections that fetch, and which partition is fetched by which. Thread safety: thread-safe.
 */
public final class ReplicaFetchers implements Follower, AutoCloseable {
  private final List<ReplicaFetcher> lanes;

  public ReplicaFetchers(List<ReplicaFetcher> lanes) {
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
    return lanes.stream().anyMatch(ReplicaFetcher::fetchesByName);
  }

  /** Always the same one, so that a partition is never fetched by two. */
  private ReplicaFetcher of(FollowedPartition partition) {
    int hash = Objects.hash(partition.topicId(), partition.partition().partition());
    return lanes.get(Math.floorMod(hash, lanes.size()));
  }

  /** Ends all of them, side by side: within two seconds. */
  @Override
  public void close() {
    lanes.forEach(ReplicaFetcher::stop);
    lanes.forEach(ReplicaFetcher::close);
  }
}
