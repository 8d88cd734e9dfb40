package io.whence.source.kafka.replica;

import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import java.util.List;
import java.util.Objects;

/**
 * Distributes the partitions of a Kafka source among its fetchers. To follow a partition means to
 * replicate it. Thread-safe.
 */
public final class ReplicaFetchers implements Follower, AutoCloseable {
  private final List<ReplicaFetcher> fetchers;

  public ReplicaFetchers(List<ReplicaFetcher> fetchers) {
    this.fetchers = List.copyOf(fetchers);
  }

  @Override
  public void follow(FollowedPartition partition) {
    fetcherFor(partition).follow(partition);
  }

  /**
   * Notifies a partition's fetcher that the fetch position has changed. See {@link
   * ReplicaFetcher#reposition}.
   */
  public void reposition(FollowedPartition partition) {
    fetcherFor(partition).reposition(partition);
  }

  @Override
  public void unfollow(FollowedPartition partition) {
    fetcherFor(partition).unfollow(partition).toCompletableFuture().join();
  }

  /**
   * Returns whether any fetcher identifies topics by name, because its broker does not support
   * topic IDs in Fetch requests.
   */
  public boolean fetchesByName() {
    return fetchers.stream().anyMatch(ReplicaFetcher::fetchesByName);
  }

  /**
   * Returns a partition's fetcher. The mapping is fixed, so a partition is never assigned to two
   * fetchers.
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
