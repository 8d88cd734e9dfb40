package io.whence.source.kafka.replica;

/** Starts and stops the replication of partitions. Thread-safe. */
public interface Follower {
  /** Starts fetching a partition once its start offset is known. */
  void follow(FollowedPartition partition);

  /** Returns once the partition is no longer written to. */
  void unfollow(FollowedPartition partition);
}
