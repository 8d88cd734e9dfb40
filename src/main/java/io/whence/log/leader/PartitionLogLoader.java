package io.whence.log.leader;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.Damage;
import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.segment.LoadedSegment;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogEnvironment;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.PartitionFiles;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a log for which this server is the leader, scanning only bytes after the last index
 * checkpoint. An incomplete, unacknowledged write at the end of the log is truncated. Corrupt data
 * that was already acknowledged is left on disk, and its offsets are reported as a {@link Damage}
 * (an unreadable range) and skipped. Not thread-safe; use one loader per partition.
 */
public final class PartitionLogLoader {
  /** Suffixes of files that recovery deletes. */
  private static final List<String> LEFTOVER_SUFFIXES =
      List.of(SegmentNames.DELETED, SegmentNames.CLEANED, AtomicFile.TEMPORARY_SUFFIX);

  private final LogContext context;
  private final long recoveryPoint;
  private final List<LogSegment> segments = new ArrayList<>();
  private final List<Damage> damages = new ArrayList<>();

  /** The most recently loaded segment. It becomes the active segment if no later segment exists. */
  private Optional<UncheckedSegment> lastLoaded = Optional.empty();

  /**
   * A loaded segment whose end has not yet been checked for incomplete or missing batches. Unless
   * it is the last segment, it must contain all offsets up to {@code acknowledgedEnd} (exclusive).
   */
  private record UncheckedSegment(LoadedSegment loaded, long acknowledgedEnd) {}

  private PartitionLogLoader(LogContext context, long recoveryPoint) {
    this.context = context;
    this.recoveryPoint = recoveryPoint;
  }

  /**
   * Opens a log, or creates one if the directory is empty.
   *
   * @param recoveryPoint all offsets below it are known to have been acknowledged
   * @param logStartOffset the checkpointed log start offset, or 0 if there is none
   */
  public static PartitionLog open(
      Path directory,
      TopicPartition partition,
      LogConfig config,
      LogEnvironment environment,
      long recoveryPoint,
      long logStartOffset)
      throws IOException {
    LogContext context = new LogContext(directory, partition, config, environment);
    PartitionLogLoader loader = new PartitionLogLoader(context, recoveryPoint);
    PartitionLog log = new PartitionLog(context, loader.load(logStartOffset));
    environment.memory().sealer().enforceLimit();
    return log;
  }

  private LeaderSegments load(long storedStartOffset) throws IOException {
    TreeMap<Long, Path> logs =
        PartitionFiles.cleanAndListLogs(context.directory(), LEFTOVER_SUFFIXES, context::warn);
    PartitionFiles.finishTrim(context.directory(), logs, storedStartOffset);
    for (long baseOffset : List.copyOf(logs.keySet())) {
      loadSegment(baseOffset, logs, storedStartOffset);
    }
    if (lastLoaded.isPresent()) {
      recoverTail(lastLoaded.get().loaded(), recoveryPoint, storedStartOffset);
    }
    long firstOffset = segments.isEmpty() ? 0 : segments.get(0).baseOffset();
    long logStartOffset = Math.max(storedStartOffset, firstOffset);
    addAppendableSegment(logStartOffset);
    damages.removeIf(damage -> damage.range().endOffset() <= logStartOffset);
    for (Damage damage : damages) {
      context.warn("corrupt data: " + damage);
    }
    writeLeaderEpochCheckpoint();
    return new LeaderSegments(segments, damages, logStartOffset);
  }

  private void loadSegment(long baseOffset, NavigableMap<Long, Path> logs, long logStartOffset)
      throws IOException {
    Path path = Objects.requireNonNull(logs.get(baseOffset), "segment file");
    long end = segments.isEmpty() ? 0 : segments.get(segments.size() - 1).nextOffset();
    if (baseOffset < end) {
      deleteOverlappingSegment(path, baseOffset, end);
      return;
    }
    Long nextBaseOffset = findNextBaseOffset(baseOffset, logs);
    LoadedSegment loaded =
        LoadedSegment.load(
            path,
            baseOffset,
            nextBaseOffset == null ? Long.MAX_VALUE : nextBaseOffset,
            new LoadedSegment.Recovery(
                recoveryPoint, context.environment().memory().timelines().maxTimelineBytesAtOpen()),
            context);
    if (lastLoaded.isPresent()) {
      recoverSealed(lastLoaded.get(), logStartOffset);
    }
    lastLoaded =
        Optional.of(
            new UncheckedSegment(loaded, nextBaseOffset == null ? recoveryPoint : nextBaseOffset));
    segments.add(loaded.segment());
    loaded.warnings().forEach(context::warn);
  }

  private void recoverSealed(UncheckedSegment sealed, long logStartOffset) throws IOException {
    recoverTail(sealed.loaded(), sealed.acknowledgedEnd(), logStartOffset);
    seal(sealed.loaded().segment());
  }

  private void seal(LogSegment segment) {
    segment.closeForAppends();
    repairIndexes(segment);
    if (segment.releaseBlockIndex(context.environment().memory())) {
      segment.evictTimelineIfOverBudget(context.environment().memory());
    }
  }

  /**
   * Returns the base offset of the next segment, or null if there is none. Skips empty segments
   * other than the last one, because they may overlap the current segment.
   */
  private static @Nullable Long findNextBaseOffset(long baseOffset, NavigableMap<Long, Path> logs)
      throws IOException {
    Long next = logs.higherKey(baseOffset);
    while (next != null
        && logs.higherKey(next) != null
        && Files.size(Objects.requireNonNull(logs.get(next), "segment file")) == 0) {
      next = logs.higherKey(next);
    }
    return next;
  }

  /**
   * Deletes an empty segment that overlaps the previous segment. A failed roll can leave such a
   * segment behind. Fails if the overlapping segment has data.
   */
  private void deleteOverlappingSegment(Path path, long baseOffset, long end) throws IOException {
    if (Files.size(path) > 0) {
      throw new CorruptFileException(
          path,
          "its name",
          "a base offset of at least " + end + ", where the previous segment ends",
          "base offset " + baseOffset);
    }
    Files.delete(path);
    LogSegment.deleteIndexes(context.directory(), baseOffset);
    context.warn("deleted an empty segment that overlaps the previous one: " + path);
  }

  /**
   * Truncates an incomplete write at the end of a segment. If the valid batches end before {@code
   * acknowledgedEnd}, acknowledged data is missing, and corruption is reported instead.
   */
  private void recoverTail(LoadedSegment loaded, long acknowledgedEnd, long logStartOffset)
      throws IOException {
    LogSegment segment = loaded.segment();
    damages.addAll(loaded.damages());
    if (acknowledgedEnd > Math.max(segment.nextOffset(), logStartOffset)) {
      damages.add(missingTail(loaded, acknowledgedEnd));
    } else if (loaded.tail().isPresent()) {
      context.warn("truncating an incomplete write left by a crash: " + loaded.tail().get());
      segment.file().truncateAndForce(segment.sizeBytes());
    }
    if (segment.bytesSinceCheckpoint() > 0) {
      // Data written before the crash may not be durable yet, and is about to be published.
      segment.file().force();
    }
  }

  private static Damage missingTail(LoadedSegment loaded, long acknowledgedEnd) {
    LogSegment segment = loaded.segment();
    OffsetRange range = new OffsetRange(segment.nextOffset(), acknowledgedEnd);
    return loaded
        .tail()
        .map(t -> new Damage(range, t.path(), t.position(), t.expected(), t.found()))
        .orElseGet(
            () ->
                new Damage(
                    range,
                    segment.file().path().toString(),
                    segment.sizeBytes(),
                    "batches up to offset " + (acknowledgedEnd - 1),
                    "the end of the file"));
  }

  private void repairIndexes(LogSegment segment) {
    try {
      if (segment.nextOffset() > recoveryPoint || segment.bytesSinceCheckpoint() > 0) {
        // Fully checkpointed segments below the recovery point skip this repair, because their
        // indexes were written before any crash.
        for (Path invalidIndex :
            KafkaIndexFiles.repair(context.directory(), segment.view().index())) {
          context.warn("rebuilt an invalid index from the log: " + invalidIndex);
        }
      }
      if (segment.bytesSinceCheckpoint() > 0) {
        segment.writeCheckpoint();
      }
    } catch (IOException e) {
      // The disk may be full. Lookups do not depend on these files.
      context.warn("could not write indexes: " + e);
    }
  }

  /**
   * Adds a new active segment if appends would otherwise reuse an acknowledged offset, or if the
   * last segment was too large to be loaded with its timeline.
   */
  private void addAppendableSegment(long logStartOffset) throws IOException {
    long end = segments.isEmpty() ? 0 : segments.get(segments.size() - 1).nextOffset();
    TreeSet<Long> ends = new TreeSet<>(List.of(end, logStartOffset));
    damages.forEach(damage -> ends.add(damage.range().endOffset()));
    if (end < logStartOffset && !segments.isEmpty()) {
      context.warn(
          "log end offset "
              + end
              + " is below log start offset "
              + logStartOffset
              + "; resuming at the log start");
    }
    Optional<LogSegment> oversized =
        lastLoaded
            .map(last -> last.loaded().segment())
            .filter(last -> last.view().timeline().isEmpty());
    if (segments.isEmpty() || ends.last() > end || oversized.isPresent()) {
      segments.add(LogSegment.create(context, ends.last()));
    }
    oversized.ifPresent(this::seal);
  }

  /**
   * Writes the leader epoch checkpoint if it is missing or corrupt. As in Kafka, nothing is written
   * for an empty log.
   */
  private void writeLeaderEpochCheckpoint() {
    if (segments.stream().allMatch(LogSegment::isEmpty)) {
      return;
    }
    LeaderEpochCheckpoint epochs =
        new LeaderEpochCheckpoint(context.directory().resolve(LeaderEpochCheckpoint.FILE_NAME));
    try {
      if (readFirstEpoch(epochs).isEmpty()) {
        epochs.write(
            List.of(new EpochEntry(PartitionLog.LEADER_EPOCH, segments.get(0).baseOffset())));
      }
    } catch (IOException e) {
      // The disk may be full. Lookups do not need the epoch, and closing the log retries the write.
      context.warn("could not write the leader epoch: " + e);
    }
  }

  private Optional<EpochEntry> readFirstEpoch(LeaderEpochCheckpoint epochs) throws IOException {
    try {
      return epochs.read().stream().findFirst();
    } catch (CorruptFileException e) {
      context.warn("rebuilding the leader epoch checkpoint: " + e.getMessage());
      return Optional.empty();
    }
  }
}
