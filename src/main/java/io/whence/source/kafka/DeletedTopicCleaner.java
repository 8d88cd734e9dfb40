package io.whence.source.kafka;

import io.whence.model.TopicId;
import io.whence.source.FirstFailure;
import io.whence.source.kafka.replica.ReplicaDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Deletes the replicas of topics that no longer exist. Not thread-safe.
 *
 * <p>Invariant: files are deleted only after Kafka has reported several times in a row that their
 * topic does not exist. The files are kept if a topic is merely excluded by the topic filter or
 * hidden by ACLs. If the Kafka cluster has none of the topics that were on disk at startup, the
 * files of those topics are also kept, because the source may be connected to a different cluster.
 */
final class DeletedTopicCleaner {
  /**
   * The number of consecutive responses that must report a topic as missing. A single response may
   * come from a broker with stale metadata.
   */
  private static final int ABSENCES_UNTIL_DELETED = 2;

  private final Path directory;
  private final Function<Collection<String>, Map<String, CompletableFuture<TopicId>>> topicIdLookup;
  private final Duration timeout;
  private final Map<TopicId, Integer> absenceCounts = new HashMap<>();
  private Set<TopicId> topicsAtStartup = Set.of();
  private boolean isSameCluster;

  /**
   * @param topicIdLookup requests the current topic ID for each of the given topic names
   */
  DeletedTopicCleaner(
      Path directory,
      Function<Collection<String>, Map<String, CompletableFuture<TopicId>>> topicIdLookup,
      Duration timeout) {
    this.directory = directory;
    this.topicIdLookup = topicIdLookup;
    this.timeout = timeout;
  }

  /** Records which topics are on disk at startup. Must be called before any replica is opened. */
  void recordTopicsAtStartup() throws IOException {
    topicsAtStartup = Set.copyOf(topicIdsOnDisk());
  }

  /**
   * Deletes the replicas of topics that are confirmed as deleted.
   *
   * @param liveTopics the topics that are in Kafka's latest topic listing or are currently
   *     replicated
   * @throws IOException if a deletion failed; the next call retries it
   */
  void removeDeletedReplicas(Set<TopicId> liveTopics) throws IOException, InterruptedException {
    isSameCluster |= topicsAtStartup.stream().anyMatch(liveTopics::contains);
    Map<TopicId, String> names = new HashMap<>();
    for (TopicId id : topicIdsOnDisk()) {
      if (!liveTopics.contains(id) && (isSameCluster || !topicsAtStartup.contains(id))) {
        readTopicName(id).ifPresent(name -> names.put(id, name));
      }
    }
    Set<TopicId> deleted = findDeletedTopics(names);
    absenceCounts.keySet().retainAll(deleted);
    FirstFailure failures = new FirstFailure();
    for (TopicId id : deleted) {
      if (absenceCounts.merge(id, 1, Integer::sum) >= ABSENCES_UNTIL_DELETED) {
        failures.run(() -> ReplicaDirectories.delete(directory, id));
      }
    }
    failures.throwIfAny();
  }

  /** Returns the topics whose name is unknown to Kafka or now has another ID. */
  private Set<TopicId> findDeletedTopics(Map<TopicId, String> names) throws InterruptedException {
    Set<TopicId> deleted = new HashSet<>();
    if (names.isEmpty()) {
      return deleted;
    }
    Map<String, CompletableFuture<TopicId>> responses =
        topicIdLookup.apply(new HashSet<>(names.values()));
    for (Map.Entry<TopicId, String> each : names.entrySet()) {
      if (isDeleted(
          each.getKey(), Objects.requireNonNull(responses.get(each.getValue()), "an id"))) {
        deleted.add(each.getKey());
      }
    }
    return deleted;
  }

  private boolean isDeleted(TopicId id, CompletableFuture<TopicId> response)
      throws InterruptedException {
    try {
      return !response.get(timeout.toMillis(), TimeUnit.MILLISECONDS).equals(id);
    } catch (ExecutionException e) {
      // An authorization error does not reveal whether the topic exists.
      return e.getCause() instanceof UnknownTopicOrPartitionException;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private List<TopicId> topicIdsOnDisk() throws IOException {
    List<TopicId> found = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.filter(Files::isDirectory).toList()) {
        topicId(String.valueOf(child.getFileName())).ifPresent(found::add);
      }
    }
    return found;
  }

  private static Optional<TopicId> topicId(String name) {
    try {
      return Optional.of(TopicId.parse(name)).filter(id -> id.toString().equals(name));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Reads a topic's name from its partition directories. */
  private Optional<String> readTopicName(TopicId id) throws IOException {
    try (Stream<Path> partitions = Files.list(directory.resolve(id.toString()))) {
      return partitions
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> name.matches(".+-\\d+"))
          .map(name -> name.substring(0, name.lastIndexOf('-')))
          .findFirst();
    }
  }
}
