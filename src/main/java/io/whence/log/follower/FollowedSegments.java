package io.whence.log.follower;

import io.whence.log.AbortedTransactions;
import io.whence.log.LogExtent;
import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.Damage;
import io.whence.log.file.LeaderEpochs;
import io.whence.log.file.SegmentNames;
import io.whence.log.follower.FollowedState.CorruptRange;
import io.whence.log.index.BatchStats;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSegments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The segments and corrupt (unreadable) offset ranges of a {@link FollowedLog}, which is the local
 * replica of a Kafka partition.
 *
 * <p>Invariant: the log end offset is the end of the last segment or, if corrupt ranges come
 * directly after that segment, the end of those ranges. Not thread-safe; callers hold the log's
 * lock.
 */
final class FollowedSegments extends LogSegments {
  private final LogContext context;

  private final List<CorruptRange> corruptRanges;

  private long endOffset;

  /**
   * The {@link Damage} (description of the corruption) of each corrupt range, cached for use in
   * snapshots. Cleared whenever the ranges change.
   */
  private Optional<List<Damage>> cachedDamages = Optional.empty();

  /**
   * Creates the segment list. The corrupt ranges must be in offset order and adjacent to the
   * segments, and the log start offset must not exceed the log end.
   */
  FollowedSegments(
      LogContext context,
      List<LogSegment> segments,
      List<CorruptRange> corruptRanges,
      long logStartOffset) {
    super(segments, logStartOffset);
    this.context = context;
    this.corruptRanges = new ArrayList<>(corruptRanges);
    this.endOffset = computeLogEndOffset(active().nextOffset(), corruptRanges);
  }

  /**
   * Returns the log end offset: the last segment's end, extended over any corrupt ranges that
   * directly follow it. The ranges must be in offset order.
   */
  static long computeLogEndOffset(long nextOffset, List<CorruptRange> corruptRanges) {
    long end = nextOffset;
    for (CorruptRange corrupt : corruptRanges) {
      if (corrupt.damage().range().startOffset() <= end) {
        end = Math.max(end, corrupt.damage().range().endOffset());
      }
    }
    return end;
  }

  /** Returns a live view of the segments, ordered by base offset. */
  List<LogSegment> all() {
    return segments;
  }

  /** Returns a live view of the corrupt ranges, ordered by offset. */
  List<CorruptRange> corruptRanges() {
    return corruptRanges;
  }

  /** Returns the log end offset, exclusive. */
  long endOffset() {
    return endOffset;
  }

  /**
   * Returns the base offset of the segment that would be first if the log started at {@code
   * startOffset}.
   */
  long firstBaseOffset(long startOffset) {
    return segments.get(countBelow(startOffset)).baseOffset();
  }

  /**
   * Returns a snapshot of all written data. {@code prefix} describes the leader's records that
   * precede this replica's first offset, and is null if there are none. {@code committedTimelines}
   * serves read_committed lookups.
   */
  LogSnapshot snapshot(
      AbortedTransactions transactions,
      @Nullable TimelineSearch committedTimelines,
      @Nullable UnreplicatedPrefix prefix,
      LeaderEpochs epochs) {

    List<Damage> currentDamages =
        cachedDamages.orElseGet(() -> corruptRanges.stream().map(CorruptRange::damage).toList());
    cachedDamages = Optional.of(currentDamages);
    return deletions.annotate(
        new LogSnapshot(
            sealedTable(),
            active().view(),
            new LogExtent(
                prefix == null ? logStartOffset : prefix.startOffset(), endOffset, prefix, epochs),
            transactions,
            currentDamages,
            committedTimelines));
  }

  void append(ByteBuffer bytes, List<BatchStats> stats, int bufferBytes) throws IOException {
    active().append(bytes, stats, bufferBytes);
    endOffset = active().nextOffset();
  }

  /** Appends an unreadable offset range. */
  void addCorruptRange(CorruptRange unreadable) {
    corruptRanges.add(unreadable);
    cachedDamages = Optional.empty();
    endOffset = unreadable.damage().range().endOffset();
  }

  /**
   * Starts a new segment. The previous segment is deleted if it is empty, and otherwise left for
   * {@link ReplicaMaintenance} to seal. If a power loss shortens it before that, recovery sees a
   * gap and fetches the rest again.
   */
  void roll(long baseOffset) throws IOException {
    LogSegment previous = active();
    previous.flush();
    if (baseOffset - previous.baseOffset() >= FollowedLoader.MIN_OFFSET_GAP) {
      // Recovery would accept a gap of this size.
      for (LogSegment segment : unstored()) {
        segment.file().force();
      }
      previous.file().force();
    }
    LogSegment next = LogSegment.create(context, baseOffset, AtomicFile.Sync.NONE);
    segments.add(next);
    invalidateSealedTable();
    if (previous.isEmpty()) {
      segments.remove(previous);
      context.deleteLater(previous);
      return;
    }
    previous.stopAppends();
    context.events().rolled(context.partition(), baseOffset);
  }

  @Override
  public List<LogSegment> raiseLogStartOffset(long newLogStartOffset) {
    List<LogSegment> removedSegments = super.raiseLogStartOffset(newLogStartOffset);
    corruptRanges.removeIf(corrupt -> corrupt.damage().range().endOffset() <= newLogStartOffset);
    cachedDamages = Optional.empty();

    return removedSegments;
  }

  /**
   * Returns the rolled segments whose indexes can be stored. The output of an unfinished compaction
   * does not own its index files' names yet.
   */
  List<LogSegment> awaitingSeal() {
    List<LogSegment> unstored = unstored();
    return unstored.isEmpty()
        ? unstored
        : unstored.stream()
            .filter(
                segment ->
                    !segment.isEmpty()
                        && segment.file().path().toString().endsWith(SegmentNames.LOG))
            .toList();
  }
}
