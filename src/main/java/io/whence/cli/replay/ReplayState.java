package io.whence.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.whence.cli.export.ExportPlan;
import io.whence.cli.output.BadInputException;
import io.whence.v1.ExportRange;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the offset ranges that the replay command has not copied yet, and saves them in the resume
 * file ({@code --resume}), from which an interrupted replay can continue. The file records only
 * progress that the destination has acknowledged. Thread-safe.
 */
final class ReplayState {
  /**
   * Version 1 has no partitioner, merge flag or leader epochs. A release that writes it rejects
   * version 2, instead of resuming with murmur2.
   */
  private static final int VERSION = 2;

  private static final long MAX_FILE_BYTES = 64 << 20;
  private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The prefix of the placeholder topic IDs that Whence uses if a Kafka cluster has no topic IDs.
   */
  private static final String PLACEHOLDER_ID_PREFIX = "bm9Ub3Bj";

  private static final Gson JSON = new GsonBuilder().setPrettyPrinting().create();

  /**
   * The settings that must be unchanged for a replay to resume.
   *
   * @param options a hash of the command-line options and of any input file; the options themselves
   *     are not stored, because they can contain personal data
   * @param clusters the addresses of the clusters that the replay reads from and writes to; they
   *     are compared only if Kafka provides no ID for one of the topics
   */
  record Identity(
      String options, String topic, String topicId, int partitionCount, String clusters) {
    static Identity of(String options, TopicSummary destination, String clusters) {
      return new Identity(
          options,
          destination.getTopic(),
          destination.getTopicId(),
          destination.getPartitionCount(),
          clusters);
    }

    boolean hasSameDestination(Identity other) {
      return topic.equals(other.topic)
          && topicId.equals(other.topicId)
          && partitionCount == other.partitionCount;
    }
  }

  /**
   * An offset range in the resume file. {@code next} is the next offset to copy, and {@code end} is
   * exclusive. {@code lastLeaderEpoch} identifies the history of the log before {@code next}.
   */
  private record Range(
      String topic,
      String topicId,
      int partition,
      long next,
      long end,
      @Nullable Integer lastLeaderEpoch) {}

  /** The JSON contents of the resume file. */
  private record Document(
      int version,
      @Nullable Identity replay,
      long fromMs,
      long toMs,
      long copied,
      boolean bounded,
      boolean merged,
      @Nullable KeyPartitioner partitioner,
      @Nullable List<Range> remaining) {}

  final long fromMs;
  final long toMs;
  private final Identity identity;

  /** The remaining range of each partition. The keys come from {@link ExportPlan#partitionKey}. */
  private final Map<ExportRange, ExportRange> remaining = new LinkedHashMap<>();

  private long copied;
  private boolean bounded;
  private boolean merged;
  private KeyPartitioner partitioner = KeyPartitioner.murmur2;
  private @Nullable Path file;
  private long lastSaveNanos;

  ReplayState(Identity identity, long fromMs, long toMs, List<ExportRange> ranges) {
    this.identity = identity;
    this.fromMs = fromMs;
    this.toMs = toMs;
    ranges.forEach(range -> remaining.put(ExportPlan.partitionKey(range), range));
  }

  /** Loads the resume file, and throws if it was written by a replay with different settings. */
  static ReplayState load(Path file, Identity identity) {
    Document saved = read(file);
    Identity savedIdentity = saved == null ? null : saved.replay();
    if (saved == null
        || savedIdentity == null
        || saved.remaining() == null
        || saved.version() < 1) {
      throw invalid(file, "is not a resume file; specify a new file to start a replay");
    }
    if (saved.version() > VERSION || (saved.version() > 1 && saved.partitioner() == null)) {
      throw invalid(file, "was edited, or written by a newer release; resume with that release");
    }
    requireSameReplay(file, identity, savedIdentity);
    ReplayState state =
        new ReplayState(
            identity,
            saved.fromMs(),
            saved.toMs(),
            saved.remaining().stream().map(range -> parse(file, range)).toList());
    if (state.lacksTopicIds() && !identity.clusters().equals(savedIdentity.clusters())) {
      throw invalid(
          file,
          "belongs to a replay "
              + savedIdentity.clusters()
              + "; repeat the original command, or specify a new resume file");
    }
    state.copied = saved.copied();
    state.bounded = saved.bounded();
    state.merged = saved.merged();
    state.partitioner = Objects.requireNonNullElse(saved.partitioner(), KeyPartitioner.murmur2);
    return state;
  }

  private static void requireSameReplay(Path file, Identity identity, Identity savedIdentity) {
    if (!identity.options().equals(savedIdentity.options())) {
      throw invalid(
          file,
          "belongs to a replay with other options or another input file; repeat the original command, or specify a new resume file");
    }
    if (!identity.hasSameDestination(savedIdentity)) {
      throw invalid(
          file,
          "was written before %s was recreated or repartitioned, or for another cluster; specify a new resume file to replay from the start"
              .formatted(identity.topic()));
    }
  }

  private synchronized boolean lacksTopicIds() {
    return Stream.concat(
            Stream.of(identity.topicId()),
            remaining.keySet().stream()
                .filter(range -> !range.getTopic().isEmpty())
                .map(ExportRange::getTopicId))
        .anyMatch(id -> id.isEmpty() || id.startsWith(PLACEHOLDER_ID_PREFIX));
  }

  private static @Nullable Document read(Path file) {
    try {
      return Files.size(file) > MAX_FILE_BYTES
          ? null
          : JSON.fromJson(new String(Files.readAllBytes(file), UTF_8), Document.class);
    } catch (JsonParseException e) {
      return null;
    } catch (IOException e) {
      throw invalid(file, "is not a readable file");
    }
  }

  private static ExportRange parse(Path file, @Nullable Range range) {
    if (range == null
        || range.topic() == null
        || range.topicId() == null
        || range.next() < 0
        || range.next() >= range.end()) {
      throw invalid(
          file, "has an invalid range; specify a new resume file to replay from the start");
    }
    ExportRange.Builder parsed =
        ExportRange.newBuilder()
            .setTopic(range.topic())
            .setTopicId(range.topicId())
            .setPartition(range.partition())
            .setStartOffset(range.next())
            .setEndOffset(range.end());
    Optional.ofNullable(range.lastLeaderEpoch()).ifPresent(parsed::setLastLeaderEpoch);
    return parsed.build();
  }

  private static BadInputException invalid(Path file, String problem) {
    return new BadInputException("--resume", "--resume " + file + " " + problem);
  }

  /**
   * Marks the replay as bounded, which means that it skips some offsets and can therefore miss
   * records whose timestamps are out of order.
   */
  synchronized void markBounded() {
    bounded = true;
  }

  synchronized boolean isBounded() {
    return bounded;
  }

  /** Marks the replay as one that merges its partitions by timestamp. */
  synchronized void markMerged() {
    merged = true;
  }

  synchronized boolean isMerged() {
    return merged;
  }

  /** Sets the rule for keys. It has no effect on a replay that keeps partition numbers. */
  synchronized void usePartitioner(KeyPartitioner rule) {
    partitioner = rule;
  }

  synchronized KeyPartitioner partitioner() {
    return partitioner;
  }

  /** Returns a new state of the same replay, in which the given ranges remain. */
  ReplayState withRanges(List<ExportRange> ranges) {
    return new ReplayState(identity, fromMs, toMs, ranges);
  }

  synchronized List<ExportRange> remaining() {
    return List.copyOf(remaining.values());
  }

  /**
   * Returns the number of records that the destination has acknowledged, including in earlier runs.
   */
  synchronized long copied() {
    return copied;
  }

  /**
   * Records acknowledged progress by advancing the start of each remaining range.
   *
   * @param nextOffsets the next offset to copy in each range; if several ranges belong to one
   *     partition, the highest offset applies, with the leader epoch of its range
   * @param records the number of newly acknowledged records
   */
  synchronized void acknowledge(Map<ExportRange, Long> nextOffsets, int records)
      throws IOException {
    nextOffsets.forEach(
        (readRange, next) ->
            remaining.computeIfPresent(
                ExportPlan.partitionKey(readRange),
                (partition, range) ->
                    next >= range.getEndOffset() ? null : advance(range, readRange, next)));
    copied += records;
    if (file != null && System.nanoTime() - lastSaveNanos >= SAVE_INTERVAL_NANOS) {
      saveTo(file);
    }
  }

  private static ExportRange advance(ExportRange range, ExportRange readRange, long next) {
    if (next <= range.getStartOffset()) {
      return range;
    }
    ExportRange.Builder advanced = range.toBuilder().setStartOffset(next).clearLastLeaderEpoch();
    if (readRange.hasLastLeaderEpoch()) {
      advanced.setLastLeaderEpoch(readRange.getLastLeaderEpoch());
    }
    return advanced.build();
  }

  /**
   * Replaces the resume file atomically. From then on, {@link #acknowledge} saves to the same file
   * about once per second.
   */
  synchronized void saveTo(Path target) throws IOException {
    List<Range> ranges =
        remaining.values().stream()
            .map(
                range ->
                    new Range(
                        range.getTopic(),
                        range.getTopicId(),
                        range.getPartition(),
                        range.getStartOffset(),
                        range.getEndOffset(),
                        range.hasLastLeaderEpoch() ? range.getLastLeaderEpoch() : null))
            .toList();
    Path temporary = Path.of(target + ".tmp");
    try {
      Files.writeString(
          temporary,
          JSON.toJson(
              new Document(
                  VERSION, identity, fromMs, toMs, copied, bounded, merged, partitioner, ranges)));
      fsync(temporary);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      fsync(target.toAbsolutePath().resolveSibling("."));
    } catch (IOException e) {
      throw new IOException(
          "cannot write --resume "
              + target
              + "; use a writable directory with free space ("
              + e
              + ")",
          e);
    }
    file = target;
    lastSaveNanos = System.nanoTime();
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
