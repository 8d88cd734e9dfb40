package io.whence.source.kafka;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.log.segment.LogSetting;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.FirstFailure;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.Follower;
import io.whence.source.kafka.replica.ReplicaDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Opens, closes and deletes the replicas of a source. Directories are named by topic ID, so a
 * recreated topic never mixes with its predecessor. Changes run under the lock of {@link
 * KafkaTopicCache}.
 */
final class ReplicaStore {
  /**
   * Larger segments would slow down lookups from disk, which read a segment's whole block index.
   */
  private static final LogConfig LOG_CONFIG =
      LogConfig.of(Map.of(LogSetting.SEGMENT_BYTES.key(), String.valueOf(8 << 20)));

  private static final int CLOSING_THREADS = 8;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final String source;
  private final Path directory;
  private final LogEnvironment environment;
  private final ReplicaFactory replicaFactory;
  private final Follower follower;
  private final ReleasedReplicas released;

  /** Wraps an opened log in a replica. */
  @FunctionalInterface
  interface ReplicaFactory {
    FollowedPartition create(TopicId id, FollowedLog log);
  }

  ReplicaStore(
      String source,
      Path directory,
      LogEnvironment environment,
      ReplicaFactory replicaFactory,
      Follower follower) {
    this.source = source;
    this.directory = directory;
    this.environment = environment;
    this.replicaFactory = replicaFactory;
    this.follower = follower;
    this.released = new ReleasedReplicas(follower);
  }

  ReleasedReplicas released() {
    return released;
  }

  Path path(TopicId id) {
    return directory.resolve(id.toString());
  }

  /** Deletes the files of a topic that has no replicas other than released ones. */
  void deleteIndex(String name, TopicId id) throws IOException {
    released.closeTopic(id);
    for (int number : ReplicaDirectories.storedPartitions(directory, id, name)) {
      ReplicaDirectories.delete(directory, id, new TopicPartition(name, number));
    }
    ReplicaDirectories.delete(directory, id);
  }

  /** Deletes the files of the selected partitions, unless their replicas are open. */
  void deleteClosed(FollowedTopic topic, IntPredicate selected, FirstFailure failures)
      throws IOException {
    for (int number : ReplicaDirectories.storedPartitions(directory, topic.id(), topic.name())) {
      TopicPartition partition = new TopicPartition(topic.name(), number);
      boolean isOpen = topic.hasReplica(number) || released.find(partition).isPresent();
      if (!isOpen && selected.test(number)) {
        failures.run(() -> ReplicaDirectories.delete(directory, topic.id(), partition));
      }
    }
  }

  /**
   * Opens a replica for each partition and starts fetching. If any replica fails to open, the
   * replicas opened so far are closed again.
   */
  List<FollowedPartition> openAndStartReplication(
      List<TopicPartition> partitions,
      TopicId id,
      List<FollowedPartition> replaced,
      BooleanSupplier isShuttingDown)
      throws IOException {
    List<FollowedPartition> added = new ArrayList<>();
    try {
      for (TopicPartition partition : partitions) {
        if (isShuttingDown.getAsBoolean()) {
          throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
        }
        added.add(open(partition, id));
      }
      // Stop the old topic's replicas first, because a fetcher cannot have two partitions with the
      // same topic name and partition number.
      replaced.forEach(follower::unfollow);
      added.forEach(follower::follow);
      return added;
    } catch (IOException | RuntimeException e) {
      FirstFailure failures = new FirstFailure();
      added.forEach(
          partition -> failures.run(() -> stopReplication(partition, FollowedLog::close)));
      throw e;
    }
  }

  private FollowedPartition open(TopicPartition partition, TopicId id) throws IOException {
    Path path = ReplicaDirectories.path(directory, id, partition);
    FollowedLog log = FollowedLog.open(path, partition, LOG_CONFIG, environment, source, 0);
    return replicaFactory.create(id, log);
  }

  /**
   * Closes a topic that the listing omits. Its files are kept, because the topic may still exist
   * with its DESCRIBE ACL revoked. {@link DeletedTopicCleaner} decides whether to delete them.
   */
  void stopReplication(FollowedTopic topic) throws IOException {
    FirstFailure failures = new FirstFailure();
    failures.run(() -> released.closeTopic(topic.id()));
    for (FollowedPartition partition : topic.partitions()) {
      failures.run(() -> stopReplication(partition, FollowedLog::abandon));
    }
    failures.throwIfAny();
  }

  void delete(FollowedTopic topic) throws IOException {
    if (!topic.isIndexed()) {
      released.closeTopic(topic.id());
      return;
    }
    FirstFailure failures = new FirstFailure();
    failures.run(() -> stopReplication(topic));
    failures.run(() -> ReplicaDirectories.delete(directory, topic.id()));
    failures.throwIfAny();
  }

  private void stopReplication(FollowedPartition partition, LogCloser closer) throws IOException {
    partition.endWaits();
    follower.unfollow(partition);
    closer.close(partition.log());
  }

  /** Closes a log, with or without flushing it. */
  @FunctionalInterface
  private interface LogCloser {
    void close(FollowedLog log) throws IOException;
  }

  /**
   * Flushes and closes the hosted and the released replicas, and throws the first failure. It uses
   * several threads, because thousands of logs need several fsyncs each within the shutdown
   * timeout.
   *
   * @return false if it timed out, in which case files are still being written
   */
  boolean close(List<FollowedPartition> hosted, ThreadFactory threads) throws IOException {
    Queue<FollowedPartition> remaining = new ConcurrentLinkedQueue<>(hosted);
    remaining.addAll(released.all());
    FirstFailure failures = new FirstFailure();
    List<BackgroundTask> closers =
        Stream.generate(() -> new BackgroundTask(threads, () -> closeAll(remaining, failures)))
            .limit(CLOSING_THREADS)
            .toList();
    closers.forEach(BackgroundTask::start);
    Deadline deadline = Deadline.in(CLOSE_TIMEOUT);
    boolean isClosed = closers.stream().allMatch(closer -> closer.awaitStop(deadline));
    // After a timeout, the threads are still running and may record more failures.
    if (isClosed) {
      failures.throwIfAny();
    }
    return isClosed;
  }

  private static void closeAll(Queue<FollowedPartition> remaining, FirstFailure failures) {
    for (FollowedPartition next = remaining.poll(); next != null; next = remaining.poll()) {
      failures.run(next.log()::closeAtShutdown);
    }
  }
}
