package io.whence.source.embedded;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.file.LogEvents;
import io.whence.log.leader.DataDirectory;
import io.whence.log.leader.PartitionLog;
import io.whence.log.leader.TopicsFile;
import io.whence.log.segment.LogConfig;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The topics that this server stores itself (the embedded source). The data directory's {@link
 * TopicsFile} is authoritative: a topic exists once the file lists it, and is deleted once the file
 * marks it as deleted. Only existing topics accept writes. Thread-safe.
 */
final class EmbeddedTopics {
  private final Object lock = new Object();
  private final DataDirectory data;
  private final TopicDirectories directories;
  private final LogEvents events;
  private final ConcurrentSkipListMap<String, EmbeddedTopic> topics = new ConcurrentSkipListMap<>();

  /** Deleted topics whose directories still exist. */
  @GuardedBy("lock")
  private final List<TopicsFile.Entry> pendingDeletions = new ArrayList<>();

  @GuardedBy("lock")
  private boolean closed;

  EmbeddedTopics(DataDirectory data, TopicDirectories directories, LogEvents events) {
    this.data = data;
    this.directories = directories;
    this.events = events;
  }

  /**
   * Opens the logs of all topics and finishes operations that a crash interrupted.
   *
   * @return warnings for the operator
   */
  List<String> load() throws IOException {
    synchronized (lock) {
      List<String> warnings = new ArrayList<>();
      for (TopicsFile.Entry entry : data.topics().read()) {
        if (entry.isDeleting()) {
          pendingDeletions.add(entry);
        } else {
          topics.put(entry.name(), directories.open(entry));
        }
      }
      for (TopicsFile.Entry entry : List.copyOf(pendingDeletions)) {
        removeDirectories(entry).ifPresent(warnings::add);
      }
      var knownPartitions =
          logs().stream().map(PartitionLog::partition).collect(Collectors.toSet());
      for (Path unknownDirectory : directories.deleteEmptyOrphanDirectories(knownPartitions)) {
        warnings.add(
            unknownDirectory + ": ignored because its topic is not in " + TopicsFile.FILE_NAME);
      }
      return warnings;
    }
  }

  List<EmbeddedTopic> all() {
    return List.copyOf(topics.values());
  }

  List<PartitionLog> logs() {
    return topics.values().stream().flatMap(topic -> topic.logs().stream()).toList();
  }

  Optional<EmbeddedTopic> find(String name) {
    return Optional.ofNullable(topics.get(name));
  }

  EmbeddedTopic create(String name, int partitionCount, Map<String, String> config)
      throws IOException {
    TopicName.requireValid(name);
    LogConfig.of(config); // Throws if the configuration is invalid.
    requirePartitionCount(partitionCount);
    synchronized (lock) {
      requireOpen();
      requireNew(name);
      for (TopicsFile.Entry deleted : List.copyOf(pendingDeletions)) {
        if (deleted.name().equals(name)) {
          directories.remove(deleted);
          pendingDeletions.remove(deleted);
        }
      }
      EmbeddedTopic created =
          directories.create(
              new TopicsFile.Entry(name, new TopicId(UUID.randomUUID()), partitionCount, config));
      List<EmbeddedTopic> updatedTopics = new ArrayList<>(topics.values());
      updatedTopics.add(created);
      try {
        data.topics().write(entries(updatedTopics));
      } catch (IOException e) {
        rollBackCreation(created, e);
        throw e;
      }
      topics.put(name, created);
      return created;
    }
  }

  EmbeddedTopic findOrCreate(String name, int partitionCount, Map<String, String> config)
      throws IOException {
    synchronized (lock) {
      EmbeddedTopic existing = topics.get(name);
      return existing != null ? existing : create(name, partitionCount, config);
    }
  }

  private void rollBackCreation(EmbeddedTopic created, IOException cause) {
    try {
      for (PartitionLog log : created.logs()) {
        log.closeForDeletion();
      }
      directories.remove(created.entry());
    } catch (IOException e) {
      cause.addSuppressed(e); // The directories are empty, so the next startup deletes them.
    }
  }

  private static void requirePartitionCount(int partitionCount) {
    if (partitionCount < 1 || partitionCount > TopicsFile.MAX_PARTITIONS) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT,
          "partition_count: " + partitionCount + "; expected 1 to " + TopicsFile.MAX_PARTITIONS,
          "field",
          "partition_count",
          "value",
          partitionCount);
    }
  }

  @GuardedBy("lock")
  private void requireNew(String name) {
    EmbeddedTopic existing = topics.get(name);
    if (existing != null) {
      throw WhenceException.of(
          ErrorReason.TOPIC_EXISTS,
          "topic '" + name + "' already exists; delete it first, or choose another name",
          "topic",
          name,
          "topic_id",
          existing.entry().id());
    }
  }

  /**
   * Deletes a topic. The deletion takes effect even if some files cannot be removed yet.
   *
   * @param topicLookup returns the topic, or throws if it does not exist
   * @param expectedId if present, the topic must have this ID
   */
  EmbeddedTopic delete(Supplier<EmbeddedTopic> topicLookup, Optional<TopicId> expectedId)
      throws IOException {
    synchronized (lock) {
      requireOpen();
      EmbeddedTopic deleted = topicLookup.get();
      requireId(deleted.entry(), expectedId);
      TopicsFile.Entry deletionMarker =
          new TopicsFile.Entry(deleted.entry().name(), deleted.entry().id(), 0, Map.of());
      pendingDeletions.add(deletionMarker);
      try {
        data.writeTopicsAfterDeletion(
            entries(topics.values().stream().filter(topic -> !topic.equals(deleted)).toList()));
      } catch (IOException e) {
        pendingDeletions.remove(deletionMarker);
        throw e;
      }
      topics.remove(deletionMarker.name());
      removeFiles(deleted, deletionMarker);
      return deleted;
    }
  }

  private static void requireId(TopicsFile.Entry entry, Optional<TopicId> expectedId) {
    if (expectedId.isPresent() && !expectedId.get().equals(entry.id())) {
      throw WhenceException.of(
          ErrorReason.STALE_TOPIC,
          "topic_id: topic '"
              + entry.name()
              + "' has ID "
              + entry.id()
              + ", not "
              + expectedId.get()
              + "; it may have been recreated",
          "topic",
          entry.name(),
          "topic_id",
          entry.id());
    }
  }

  @GuardedBy("lock")
  private void removeFiles(EmbeddedTopic deleted, TopicsFile.Entry deletionMarker)
      throws IOException {
    for (PartitionLog log : deleted.logs()) {
      log.closeForDeletion();
    }
    removeDirectories(deletionMarker)
        .ifPresent(warning -> events.warned(deleted.logs().get(0).partition(), warning));
  }

  /** Rejects further creations and deletions. */
  void close() {
    synchronized (lock) {
      closed = true;
    }
  }

  @GuardedBy("lock")
  private void requireOpen() {
    if (closed) {
      throw WhenceException.of(
          ErrorReason.DRAINING, "the server is shutting down; nothing was created or deleted");
    }
  }

  /**
   * Removes a deleted topic's directories, and returns a warning if that fails. The topic then
   * stays marked as deleted, and the removal is retried later.
   */
  @GuardedBy("lock")
  private Optional<String> removeDirectories(TopicsFile.Entry deletionMarker) {
    try {
      directories.remove(deletionMarker);
      pendingDeletions.remove(deletionMarker);
      data.writeTopicsAfterDeletion(entries(topics.values()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "topic '"
              + deletionMarker.name()
              + "' was deleted, but some of its files could not be removed: "
              + e);
    }
  }

  @GuardedBy("lock")
  private List<TopicsFile.Entry> entries(Iterable<EmbeddedTopic> existing) {
    List<TopicsFile.Entry> entries = new ArrayList<>(pendingDeletions);
    existing.forEach(topic -> entries.add(topic.entry()));
    return entries;
  }
}
