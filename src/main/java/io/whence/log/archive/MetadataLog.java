package io.whence.log.archive;

import io.whence.log.AbortedTransactions;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.RegularFiles;
import io.whence.log.file.SegmentFile;
import io.whence.log.index.SegmentScanner;
import io.whence.model.Cancellation;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads partition counts from a KRaft metadata log: the latest snapshot, then the records after it.
 * Immutable once read.
 *
 * <p>Each record value starts with three bytes: the frame version (always 1), the record type and
 * the record version. The following fields come next:
 *
 * <pre>
 *   TopicRecord        compact string name, topic ID
 *   PartitionRecord    int32 partition, topic ID, ...
 *   RemoveTopicRecord  topic ID
 * </pre>
 */
public final class MetadataLog {
  private static final Pattern SNAPSHOT = Pattern.compile("00([0-9]{18})-[0-9]{10}[.]checkpoint");
  private static final int FRAME_VERSION = 1;
  private static final int TOPIC_RECORD = 2;
  private static final int PARTITION_RECORD = 3;
  private static final int REMOVE_TOPIC_RECORD = 9;

  private final Map<String, TopicId> ids = new HashMap<>();
  private final Map<TopicId, Integer> counts = new HashMap<>();

  private MetadataLog() {}

  /** Reads as much as possible, and adds a warning if a file is unreadable. */
  public static MetadataLog read(Path directory, List<String> warnings) {
    MetadataLog log = new MetadataLog();
    try {
      log.readDirectory(directory, warnings);
    } catch (IOException | UncheckedIOException | WhenceException e) {
      warnings.add(warning(directory + ": " + e.getMessage()));
    }
    return log;
  }

  /**
   * Returns the partition count, or 0 if unknown. The topic is looked up by ID if one is given, and
   * otherwise by name.
   */
  public int partitionCount(String topic, @Nullable TopicId id) {
    TopicId key = id == null ? ids.get(topic) : id;
    return key == null ? 0 : counts.getOrDefault(key, 0);
  }

  private static String warning(String problem) {
    return problem + "; partition counts may be too low";
  }

  private void readDirectory(Path directory, List<String> warnings) throws IOException {
    TreeMap<Long, Path> snapshots = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          snapshots.put(Long.parseLong(name.group(1)), file);
        }
      }
    }
    long fromOffset = 0;
    if (!snapshots.isEmpty()) {
      readFile(snapshots.lastEntry().getValue(), 0, 0, warnings);
      fromOffset = snapshots.lastKey();
    }
    TreeMap<Long, Path> segments = ArchivedSegments.list(directory, ArchivedScan::nextOffset);
    Long first = segments.floorKey(fromOffset);
    for (Map.Entry<Long, Path> segment : segments.tailMap(first == null ? 0 : first).entrySet()) {
      readFile(segment.getValue(), segment.getKey(), fromOffset, warnings);
    }
  }

  private void readFile(Path path, long baseOffset, long fromOffset, List<String> warnings)
      throws IOException {
    RegularFiles.require(path);
    SegmentFile file = new SegmentFile(path, false);
    try {
      SegmentScanner.Result scan =
          ArchivedScan.of(file, baseOffset, SegmentScanner.OnFault.STOP, OptionalLong.empty(), 0);
      scan.tail().ifPresent(tail -> warnings.add(warning(tail.toString())));
      SegmentView view = new SegmentView(file, scan.index(), Optional.empty());
      LogSnapshot log =
          new LogSnapshot(
              List.of(view),
              baseOffset,
              scan.index().nextOffset(),
              AbortedTransactions.NONE,
              List.of());
      log.readAll(fromOffset, (batch, record) -> visit(record.value()), Cancellation.NONE);
    } finally {
      file.close();
    }
  }

  private boolean visit(byte @Nullable [] value) {
    try {
      if (value != null) {
        apply(ByteBuffer.wrap(value));
      }
    } catch (BufferUnderflowException e) {
      // Ignore a record that is too short to describe a topic or a partition.
    }
    return true;
  }

  private void apply(ByteBuffer value) {
    if (value.get() != FRAME_VERSION) {
      return;
    }
    int type = value.get();
    value.get(); // All record versions start with the same fields.
    switch (type) {
      case TOPIC_RECORD -> ids.put(topicName(value), topicId(value));
      case PARTITION_RECORD -> {
        int partition = value.getInt();
        counts.merge(topicId(value), partition + 1, Math::max);
      }
      case REMOVE_TOPIC_RECORD -> counts.remove(topicId(value));
      default -> {}
    }
  }

  /**
   * Reads a compact string. A topic name has at most 249 bytes, so its varint (the length plus one)
   * has at most two bytes.
   */
  private static String topicName(ByteBuffer value) {
    int low = value.get();
    int varint = low >= 0 ? low : (low & 0x7f) | (value.get() << 7);
    byte[] name = new byte[Math.max(0, varint - 1)];
    value.get(name);
    return new String(name, StandardCharsets.UTF_8);
  }

  private static TopicId topicId(ByteBuffer value) {
    return new TopicId(new UUID(value.getLong(), value.getLong()));
  }
}
