package io.whence.source.kafka.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.file.CorruptFileException;
import io.whence.model.TopicId;
import io.whence.source.kafka.index.TopicDemand.StoredDemand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the state of on-demand indexing as {@link CheckpointLines}. An unreadable file is treated
 * as empty, which costs at most a repeated download. Callers must not write concurrently.
 *
 * <p>An index is <i>pinned</i> if an operator started it. When the brokers serve a lookup of
 * unindexed offsets, the queried time is recorded so that indexing can later start from that time.
 * A topic that has such a recorded time is <i>primed</i>. The files and their fields are:
 *
 * <pre>
 * TOPIC_ID/index-from    fromMs
 * TOPIC_ID/index-usage   pinned(0|1) lastUsedMs backfilledBytes; absent in directories of older releases
 * index-primed           topicId fromMs, for each topic that had a lookup of unindexed offsets
 * index-pinned           topicName fromMs, for each index that an operator started
 * </pre>
 */
record DemandFiles(Path directory) {
  private static final String FROM = "index-from";
  private static final String USAGE = "index-usage";
  private static final String PRIMED = "index-primed";
  private static final String PINNED = "index-pinned";

  /**
   * Reads the stored start time and usage of a topic's index. If no last-use time is stored, {@code
   * nowMs} is used instead.
   */
  Optional<StoredDemand> read(TopicId topic, long nowMs) {
    if (!Files.exists(directory.resolve(topic.toString()).resolve(FROM))) {
      return Optional.empty();
    }
    long fromMs = IndexDemand.LOG_END;
    try {
      for (CheckpointLines.Line line : CheckpointLines.read(file(topic, FROM), 1)) {
        fromMs = Math.min(fromMs, line.number(0, IndexDemand.LOG_END));
      }
      List<CheckpointLines.Line> usage = CheckpointLines.read(file(topic, USAGE), 3);
      if (!usage.isEmpty()) {
        CheckpointLines.Line line = usage.get(0);
        return Optional.of(
            new StoredDemand(
                fromMs,
                line.number(0, 1) == 1,
                line.number(1, Long.MAX_VALUE),
                line.number(2, Long.MAX_VALUE)));
      }
    } catch (IOException | CorruptFileException e) {
      // The indexer rewrites both files.
    }
    return Optional.of(new StoredDemand(fromMs, false, nowMs, 0));
  }

  boolean exists(TopicId topic) {
    return Files.isDirectory(directory.resolve(topic.toString()));
  }

  void write(TopicId topic, StoredDemand stored) throws IOException {
    if (!exists(topic)) {
      Files.createDirectories(directory.resolve(topic.toString()));
      AtomicFile.forceDirectory(directory);
    }
    CheckpointLines.write(
        file(topic, USAGE),
        List.of(
            (stored.pinned() ? "1 " : "0 ")
                + stored.lastUsedMs()
                + " "
                + stored.backfilledBytes()));
    CheckpointLines.write(file(topic, FROM), List.of(Long.toString(stored.fromMs())));
  }

  Map<TopicId, Long> readPrimed() {
    Map<TopicId, Long> primed = new HashMap<>();
    try {
      for (CheckpointLines.Line line : CheckpointLines.read(primedFile(), 2)) {
        primed.put(TopicId.parse(line.text(0)), line.number(1, IndexDemand.LOG_END));
      }
    } catch (IOException | CorruptFileException | IllegalArgumentException e) {
      // The next lookup outside the index rewrites the file.
    }
    return primed;
  }

  void writePrimed(Map<TopicId, Long> primed) throws IOException {
    CheckpointLines.write(
        primedFile(),
        primed.entrySet().stream().map(topic -> topic.getKey() + " " + topic.getValue()).toList());
  }

  Map<String, Long> readPinned() {
    Map<String, Long> pinned = new HashMap<>();
    try {
      for (CheckpointLines.Line line : CheckpointLines.read(pinnedFile(), 2)) {
        pinned.put(line.text(0), line.number(1, IndexDemand.LOG_END));
      }
    } catch (IOException | CorruptFileException e) {
      // The indexer rewrites the file from the indexes that are currently pinned.
    }
    return pinned;
  }

  void writePinned(Map<String, Long> pinned) throws IOException {
    CheckpointLines.write(
        pinnedFile(),
        pinned.entrySet().stream().map(topic -> topic.getKey() + " " + topic.getValue()).toList());
  }

  private AtomicFile pinnedFile() {
    return new AtomicFile(directory.resolve(PINNED));
  }

  private AtomicFile primedFile() {
    return new AtomicFile(directory.resolve(PRIMED));
  }

  private AtomicFile file(TopicId topic, String name) {
    return new AtomicFile(directory.resolve(topic.toString()).resolve(name));
  }
}
