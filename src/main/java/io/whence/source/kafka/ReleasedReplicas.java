package io.whence.source.kafka;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.FirstFailure;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.Follower;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Holds released replicas, which this node no longer needs because the partition moved to another
 * Whence node or the topic's index was dropped. A released replica stays open and keeps fetching
 * for a while, so that requests that are still using it can finish. One thread at a time may write;
 * any thread may read.
 */
final class ReleasedReplicas {
  private final Follower follower;
  private final Map<TopicPartition, Release> releases = new ConcurrentHashMap<>();

  private record Release(FollowedPartition replica, long atNanos) {}

  ReleasedReplicas(Follower follower) {
    this.follower = follower;
  }

  void add(FollowedPartition replica) {
    releases.put(replica.partition(), new Release(replica, System.nanoTime()));
  }

  /** Cancels the release of a replica that is assigned to this node again. */
  void remove(FollowedPartition replica) {
    releases.remove(replica.partition());
  }

  Optional<FollowedPartition> find(TopicPartition partition) {
    return Optional.ofNullable(releases.get(partition)).map(Release::replica);
  }

  boolean isEmpty() {
    return releases.isEmpty();
  }

  List<FollowedPartition> all() {
    return releases.values().stream().map(Release::replica).toList();
  }

  /** Closes the replicas released at least {@code age} ago; returns whether there were any. */
  boolean closeOlderThan(Duration age) throws IOException {
    return close(release -> System.nanoTime() - release.atNanos() >= age.toNanos());
  }

  void closeTopic(TopicId topic) throws IOException {
    close(release -> release.replica().topicId().equals(topic));
  }

  /** Stops replicating the matching replicas and closes their logs without flushing. */
  private boolean close(Predicate<Release> filter) throws IOException {
    List<FollowedPartition> toClose =
        releases.values().stream().filter(filter).map(Release::replica).toList();
    FirstFailure failures = new FirstFailure();
    for (FollowedPartition replica : toClose) {
      remove(replica);
      replica.endWaits();
      follower.unfollow(replica);
      failures.run(replica.log()::abandon);
    }
    failures.throwIfAny();
    return !toClose.isEmpty();
  }
}
