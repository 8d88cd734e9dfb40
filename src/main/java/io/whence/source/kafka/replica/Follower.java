package io.whence.source.kafka.replica;

/**
 * Starts and stops the replication of partitions. To follow a partition means to replicate it.
 * Thread-safe.
 */
public interface Follower {
  /** Starts fetching a partition once its start offset is known. */
  void follow(FollowedPartition partition);

  /**
   * Stops fetching a partition, and blocks until the fetcher has stopped writing to the partition's
   * replica.
   */
  void unfollow(FollowedPartition partition);
}
