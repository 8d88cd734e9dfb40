package io.whence.log.follower;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.Damage;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.follower.FollowedState.CorruptRange;
import io.whence.log.index.KafkaIndexFiles;
import io.whence.log.segment.LoadedSegment;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.PartitionFiles;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recovers a {@link FollowedLog}, the local replica of a Kafka partition, from its segments and its
 * state file (its checkpoint) after a shutdown or crash. It truncates the log at the first
 * corruption, because the data can be fetched again. Not thread-safe; use one loader per directory.
 */
final class FollowedLoader {
  /** Suffixes of the temporary files that recovery deletes. Readers never open these files. */
  private static final List<String> TEMPORARY_SUFFIXES =
      List.of(SegmentNames.CLEANED, AtomicFile.TEMPORARY_SUFFIX);

  /**
   * A gap of at least this many offsets between segments is treated as a gap in the leader's log. A
   * smaller gap means that a segment file was lost.
   */
  static final long MIN_OFFSET_GAP = 1L << 30;

  private final LogContext context;
  private final List<LogSegment> segments = new ArrayList<>();

  /**
   * The segments that are already open because snapshots still use them, by base offset. They are
   * reused, because a file must not be opened twice.
   */
  private final Map<Long, LogSegment> openSegments;

  private FollowedState state;

  /** Whether the last segment that was loaded can be appended to. */
  private boolean appendable;

  /**
   * Whether recovery has truncated the log, so that all remaining segment files must be deleted.
   */
  private boolean truncated;

  private FollowedLoader(LogContext context, FollowedState state, List<LogSegment> openSegments) {
    this.context = context;
    this.state = state;
    this.openSegments =
        openSegments.stream()
            .collect(Collectors.toMap(LogSegment::baseOffset, Function.identity()));
  }

  /** The recovered segments and the state that cannot be derived from them. */
  record Loaded(FollowedSegments segments, FollowedState state) {}

  /**
   * Deletes the files that the previous process marked for deletion. The log must have no readers.
   */
  static void deleteLeftovers(Path directory) throws IOException {
    List<Path> leftovers;
    try (Stream<Path> files = Files.list(directory)) {
      leftovers = files.filter(file -> file.toString().endsWith(SegmentNames.DELETED)).toList();
    }
    for (Path leftover : leftovers) {
      Files.deleteIfExists(leftover);
    }
  }

  /**
   * Opens a log, or creates an empty one at {@code startOffset}.
   *
   * @param openSegments open segments whose files are unchanged
   */
  static Loaded load(LogContext context, long startOffset, List<LogSegment> openSegments)
      throws IOException {
    FollowedState state = FollowedState.startingAt(startOffset);
    boolean hasStateFile = false;
    try {
      state =
          FollowedState.read(context.directory(), fetchedDataName(context.partition()))
              .orElse(state);
      hasStateFile = Files.exists(context.directory().resolve(FollowedState.FILE_NAME));
    } catch (CorruptFileException | IllegalArgumentException e) {
      context.warn("refetching the partition because its checkpoint is corrupt: " + e.getMessage());
    }
    FollowedLoader loader = new FollowedLoader(context, state, openSegments);
    return loader.load(hasStateFile, startOffset);
  }

  /**
   * Returns the name that error messages use in place of a file path when data fetched from the
   * leader is corrupt.
   */
  static String fetchedDataName(TopicPartition partition) {
    return partition + ", as fetched";
  }

  private Loaded load(boolean hasStateFile, long startOffset) throws IOException {
    TreeMap<Long, Path> logs =
        PartitionFiles.cleanAndListLogs(context.directory(), TEMPORARY_SUFFIXES, context::warn);
    if (!hasStateFile) {
      // Refetch everything: without the state file, corrupt ranges would look like gaps and open
      // transactions would be missed.
      dropAll(logs);
    }
    PartitionFiles.finishTrim(context.directory(), logs, state.logStartOffset());
    if (openSegments.isEmpty()) {
      splitOversizedSegments(logs);
    }
    for (long baseOffset : List.copyOf(logs.keySet())) {
      Path path = Objects.requireNonNull(logs.get(baseOffset), "a listed file");
      if (truncated || !continuesLog(baseOffset)) {
        drop(baseOffset, path);
      } else {
        loadSegment(baseOffset, path, logs);
      }
    }
    dropBelowStart();
    long firstOffset = hasStateFile ? Math.max(startOffset, state.logStartOffset()) : startOffset;
    if (segments.isEmpty()) {
      state = FollowedState.startingAt(firstOffset);
      // Write the state first: recovery drops segments that have no state file.
      state.write(context.directory());
    }
    dropCorruptRangesBeyondLogEnd();
    addAppendableSegment(firstOffset);
    FollowedSegments loaded =
        new FollowedSegments(context, segments, state.corruptRanges(), state.logStartOffset());
    return new Loaded(loaded, state);
  }

  private void splitOversizedSegments(TreeMap<Long, Path> logs) throws IOException {
    SegmentSplitter splitter = new SegmentSplitter(context, logs);
    for (Map.Entry<Long, Path> log : new TreeMap<>(logs).entrySet()) {
      if (splitter.isOversized(log.getKey(), log.getValue())) {
        // Frees the space that the split needs, even on a full disk.
        LogSegment.deleteIndexes(context.directory(), log.getKey());
        if (log.getKey() < state.logStartOffset()) {
          // A transaction may have begun in a part that is about to be deleted.
          state = state.withEarlierTransactionsUnresolved(state.logStartOffset());
          state.write(context.directory());
        }
        splitter.split(log.getKey(), log.getValue(), state.logStartOffset());
      }
    }
    PartitionFiles.finishTrim(context.directory(), logs, state.logStartOffset());
  }

  private void dropAll(TreeMap<Long, Path> logs) throws IOException {
    for (Map.Entry<Long, Path> log : logs.descendingMap().entrySet()) {
      drop(log.getKey(), log.getValue());
    }
    logs.clear();
  }

  private void drop(long baseOffset, Path path) throws IOException {
    context.warn("deleting a segment to refetch it: " + path);
    LogSegment.deleteIndexes(context.directory(), baseOffset);
    Files.delete(path);
  }

  /**
   * Returns whether a segment continues the log. If the segment overlaps the previous segment, or a
   * segment file is missing between the two, the log is truncated before this segment.
   */
  private boolean continuesLog(long baseOffset) {
    long lastEnd = segments.isEmpty() ? 0 : lastEnd();
    long end =
        segments.isEmpty()
            ? state.logStartOffset()
            : FollowedSegments.computeLogEndOffset(lastEnd, state.corruptRanges());
    boolean continuesLog =
        baseOffset >= lastEnd && (baseOffset <= end || baseOffset - end >= MIN_OFFSET_GAP);
    truncated = !continuesLog;
    return continuesLog;
  }

  private long lastEnd() {
    return segments.get(segments.size() - 1).nextOffset();
  }

  private void loadSegment(long baseOffset, Path path, TreeMap<Long, Path> logs)
      throws IOException {
    Long nextBase = logs.higherKey(baseOffset);
    LogSegment openSegment = openSegments.get(baseOffset);
    if (openSegment != null) {
      appendable = nextBase == null && !openSegment.isClosedForAppends();
      segments.add(openSegment);
      return;
    }
    LoadedSegment loaded = read(path, baseOffset, nextBase == null ? Long.MAX_VALUE : nextBase);
    while (!loaded.damages().isEmpty() || loaded.tail().isPresent()) {
      truncateAtCorruption(loaded, path, baseOffset);
      truncated = true;
      loaded = read(path, baseOffset, Long.MAX_VALUE);
    }
    loaded.warnings().forEach(context::warn);
    LogSegment segment = loaded.segment();
    appendable = truncated || nextBase == null;
    if (!appendable) {
      segment.closeForAppends();
      repairIndexes(segment);
      if (segment.releaseBlockIndex(context.environment().memory())) {
        segment.evictTimelineIfOverBudget(context.environment().memory());
      }
    }
    segments.add(segment);
  }

  private LoadedSegment read(Path path, long baseOffset, long endOffset) throws IOException {

    return LoadedSegment.load(
        path, baseOffset, endOffset, LoadedSegment.Recovery.OF_REPLICA, context);
  }

  private void truncateAtCorruption(LoadedSegment loaded, Path path, long baseOffset)
      throws IOException {
    Damage corruption =
        loaded.damages().isEmpty()
            ? loaded.tail().orElseThrow(() -> new IllegalStateException("no corruption found"))
            : loaded.damages().get(0);
    context.warn("truncating corrupt data to refetch it: " + corruption);
    // Delete the indexes first: stale ones could appear to match the refetched data.
    LogSegment.deleteIndexes(context.directory(), baseOffset);
    SegmentFile file = context.writableFile(path);
    file.truncateAndForce(corruption.position());
    file.close();
  }

  private void repairIndexes(LogSegment segment) {
    try {
      if (segment.bytesSinceCheckpoint() > 0) {
        segment.file().force();
        KafkaIndexFiles.repair(context.directory(), segment.view().index());
        segment.writeCheckpoint();
      }
    } catch (IOException e) {
      // The disk may be full. Continue: lookups do not depend on these files.
      context.warn("could not write indexes: " + e);
    }
  }

  /**
   * Deletes all segments if the log ends below its log start offset, which can happen after a crash
   * or corruption.
   */
  private void dropBelowStart() throws IOException {
    if (!segments.isEmpty()
        && FollowedSegments.computeLogEndOffset(lastEnd(), state.corruptRanges())
            < state.logStartOffset()) {
      for (LogSegment segment : segments) {
        segment.closePermanently();
        drop(segment.baseOffset(), segment.file().path());
      }
      segments.clear();
    }
  }

  /**
   * Discards the corrupt ranges that lie beyond the recovered log. They are detected again when
   * those offsets are refetched. Does the same for the ranges whose transaction outcome is unknown.
   */
  private void dropCorruptRangesBeyondLogEnd() {
    long end = segments.isEmpty() ? state.logStartOffset() : lastEnd();
    List<CorruptRange> retained = new ArrayList<>();
    for (CorruptRange corrupt : state.corruptRanges()) {
      OffsetRange range = corrupt.damage().range();
      if (range.startOffset() <= end && range.endOffset() > state.logStartOffset()) {
        retained.add(corrupt);
        end = Math.max(end, range.endOffset());
      }
    }
    long recoveredEnd = end;
    List<Damage> unknownOutcomes =
        state.unknownOutcomes().stream()
            .filter(damage -> damage.range().startOffset() < recoveredEnd)
            .filter(damage -> damage.range().endOffset() > state.logStartOffset())
            .toList();
    state = state.withRanges(retained, unknownOutcomes);
    if (end < state.endOffset() && !segments.isEmpty()) {
      // The end of the log was lost, and it may have contained a commit or abort marker.
      state = state.withEarlierTransactionsUnresolved(segments.get(0).baseOffset());
    }
  }

  private void addAppendableSegment(long firstOffset) throws IOException {
    if (segments.isEmpty()) {
      segments.add(LogSegment.create(context, firstOffset));
    } else if (!appendable) {
      long end = FollowedSegments.computeLogEndOffset(lastEnd(), state.corruptRanges());
      segments.add(LogSegment.create(context, end));
    }
  }
}
