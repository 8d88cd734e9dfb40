package io.whence.source.kafka.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.file.CorruptFileException;
import io.whence.model.TopicId;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The topics and times that should be indexed, according to the settings and past queries. An
 * on-demand topic's earliest requested time is stored in its directory. Thread-safe.
 */
public final class IndexDemand {
  /** The time that stands for "new records only". */
  public static final long LOG_END = Long.MAX_VALUE;

  private static final String FILE_NAME = "index-from";

  /** Indexed before a queried time, because many lookups also need the preceding record. */
  private static final long MARGIN_MS = 60_000;

  private final Path directory;
  private final StartPoint start;
  private final IndexLimits limits;
  private final InstantSource clock;
  private final Map<TopicId, Long> requested = new ConcurrentHashMap<>();
  private final Map<TopicId, String> unsaved = new ConcurrentHashMap<>();

  public IndexDemand(Path directory, StartPoint start, IndexLimits limits, InstantSource clock) {
    this.directory = directory;
    this.start = start;
    this.limits = limits;
    this.clock = clock;
  }

  /** Records a query without I/O; returns whether it extends the demand. */
  boolean request(FollowedTopic topic, long fromMs) {
    if (!(start instanceof StartPoint.OnDemand)) {
      return false;
    }
    Long known = requested.get(topic.id());
    if (known != null && known <= Math.max(0, fromMs)) {
      return false;
    }
    requested.merge(
        topic.id(),
        fromMs == LOG_END ? LOG_END : Math.max(MARGIN_MS, fromMs) - MARGIN_MS,
        Math::min);
    unsaved.put(topic.id(), topic.name());
    return true;
  }

  /** Returns the times from which the queried ones among these topics are indexed. */
  public Map<TopicId, Long> export(Collection<FollowedTopic> topics) {
    return topics.stream()
        .map(FollowedTopic::id)
        .filter(requested::containsKey)
        .collect(Collectors.toMap(id -> id, this::requestedMs));
  }

  /** Adds the demand that other nodes {@link #export exported}. */
  public void merge(Collection<FollowedTopic> topics, Map<TopicId, Long> exported) {
    for (FollowedTopic topic : topics) {
      Long fromMs = exported.get(topic.id());
      if (fromMs != null
          && (!requested.containsKey(topic.id()) || fromMs < requestedMs(topic.id()))) {
        requested.merge(topic.id(), fromMs, Math::min);
        unsaved.put(topic.id(), topic.name());
      }
    }
  }

  /** Returns the names of the topics whose demand grew since the last call. */
  List<String> takeChanged() {
    List<String> names = new ArrayList<>();
    unsaved.forEach(
        (id, name) -> {
          unsaved.remove(id);
          names.add(name);
        });
    return names;
  }

  void save(TopicId topic) throws IOException {
    CheckpointLines.write(file(topic), List.of(Long.toString(requestedMs(topic))));
  }

  /**
   * Returns whether a topic needs replicas, restoring its demand from an earlier run if there is
   * one.
   */
  public boolean includes(TopicId topic) {
    if (!(start instanceof StartPoint.OnDemand)) {
      return start.isEager();
    }
    if (Files.exists(path(topic))) {
      requested.merge(topic, storedMs(topic), Math::min);
    }
    return requested.containsKey(topic);
  }

  private long storedMs(TopicId topic) {
    try {
      return CheckpointLines.read(file(topic), 1).stream()
          .mapToLong(line -> line.number(0, LOG_END))
          .min()
          .orElse(LOG_END);
    } catch (IOException | CorruptFileException e) {
      return LOG_END; // The next query outside the index rewrites the file.
    }
  }

  private AtomicFile file(TopicId topic) {
    return new AtomicFile(path(topic));
  }

  private Path path(TopicId topic) {
    return directory.resolve(topic.toString()).resolve(FILE_NAME);
  }

  long requestedMs(TopicId topic) {
    return requested.getOrDefault(topic, LOG_END);
  }

  /**
   * Returns the time from which a topic should be indexed now: 0 for all records, or {@link
   * #LOG_END}.
   */
  public long fromMs(TopicId topic) {
    if (start instanceof StartPoint.Ago ago) {
      return Math.max(cutoffMs(), clock.millis() - ago.span().toMillis());
    }
    return Math.max(cutoffMs(), start instanceof StartPoint.Earliest ? 0 : requestedMs(topic));
  }

  /** Returns whether a query for this time makes the index cover it. */
  public boolean extendsTo(long fromMs) {
    return start instanceof StartPoint.OnDemand && Math.max(0, fromMs) >= cutoffMs();
  }

  Optional<Duration> retention() {
    return limits.retention();
  }

  /** Returns the time before which records have expired; 0 without retention. */
  long cutoffMs() {
    return retention().map(age -> Math.max(0, clock.millis() - age.toMillis())).orElse(0L);
  }
}
