package io.whence.source.kafka.replica;

import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import java.util.List;
import java.util.Objects;

/** Spreads a source's partitions over its fetchers. Thread-safe. */
public final class ReplicaFetchers implements Follower, AutoCloseable {
  private final List<ReplicaFetcher> fetchers;

  public ReplicaFetchers(List<ReplicaFetcher> fetchers) {
    this.fetchers = List.copyOf(fetchers);
  }

  @Override
  public void follow(FollowedPartition partition) {
    fetcherFor(partition).follow(partition);
  }

  /** See {@link ReplicaFetcher#reposition}. */
  public void reposition(FollowedPartition partition) {
    fetcherFor(partition).reposition(partition);
  }

  @Override
  public void unfollow(FollowedPartition partition) {
    fetcherFor(partition).unfollow(partition).toCompletableFuture().join();
  }

  /** Returns whether a connected broker cannot fetch by topic ID. */
  public boolean fetchesByName() {
    return fetchers.stream().anyMatch(ReplicaFetcher::fetchesByName);
  }

  /**
   * Returns a partition's fetcher. The mapping is fixed, so no partition is ever on two fetchers.
   */
  private ReplicaFetcher fetcherFor(FollowedPartition partition) {
    int hash = Objects.hash(partition.topicId(), partition.partition().partition());
    return fetchers.get(Math.floorMod(hash, fetchers.size()));
  }

  /** Closes the fetchers in parallel, within two seconds. */
  @Override
  public void close() {
    fetchers.forEach(ReplicaFetcher::stop);
    fetchers.forEach(ReplicaFetcher::close);
  }
}
