package io.whence.log.follower;

import io.whence.log.AbortedTransactions;
import io.whence.log.LogExtent;
import io.whence.log.LogSnapshot;
import io.whence.log.LogStartTrim;
import io.whence.log.TimelineSearch;
import io.whence.log.UnfollowedHead;
import io.whence.log.file.Damage;
import io.whence.log.file.LeaderEpochs;
import io.whence.log.follower.FollowedState.Poison;
import io.whence.log.index.BatchStats;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSegments;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a followed log and its unreadable offset ranges ("poison"). Invariant: the log
 * ends after the last segment or after the poison adjoining it. Thread safety: single-writer;
 * guarded by the log's lock.
 */
final class FollowedSegments extends LogSegments {
  private final LogContext context;

  private final List<Poison> poison;

  private long endOffset;

  /** The poison as snapshots expose it; empty after a change. */
  private Optional<List<Damage>> damages = Optional.empty();

  /** Poison must be ordered and adjoin the segments; the log start must not exceed the end. */
  FollowedSegments(
      LogContext context, List<LogSegment> segments, List<Poison> poison, long logStartOffset) {
    super(segments, logStartOffset);
    this.context = context;
    this.poison = new ArrayList<>(poison);
    this.endOffset = endOf(active().nextOffset(), poison);
    cutHead();
  }

  /** Extends the end offset of the last segment over adjoining poison, ordered by offset. */
  static long endOf(long nextOffset, List<Poison> poison) {
    long end = nextOffset;
    for (Poison each : poison) {
      if (each.damage().range().startOffset() <= end) {
        end = Math.max(end, each.damage().range().endOffset());
      }
    }
    return end;
  }

  /** Returns a live view, ordered by base offset. */
  List<LogSegment> all() {
    return segments;
  }

  /** Returns a live view, ordered by offset. */
  List<Poison> poison() {
    return poison;
  }

  /** Returns the log end offset, exclusive. */
  long endOffset() {
    return endOffset;
  }

  /** Returns where the first segment would begin if the log began at an offset. */
  long firstBaseOffset(long startOffset) {
    return segments.get(countBelow(startOffset)).baseOffset();
  }

  /** Returns all written data; {@code head} is null if the leader has no earlier records. */
  LogSnapshot snapshot(
      AbortedTransactions transactions,
      @Nullable TimelineSearch committedTimelines,
      @Nullable UnfollowedHead head,
      LeaderEpochs epochs) {

    List<Damage> known = damages.orElseGet(() -> poison.stream().map(Poison::damage).toList());
    damages = Optional.of(known);
    return new LogSnapshot(
        sealedTable(),
        active().view(),
        new LogExtent(head == null ? logStartOffset : head.startOffset(), endOffset, head, epochs),
        transactions,
        known,
        committedTimelines);
  }

  void append(ByteBuffer bytes, List<BatchStats> stats) throws IOException {
    active().append(bytes, stats);
    endOffset = active().nextOffset();
  }

  /** Appends an unreadable offset range. */
  void addPoison(Poison unreadable) {
    poison.add(unreadable);
    damages = Optional.empty();
    endOffset = unreadable.damage().range().endOffset();
  }

  /** Starts a new segment and seals the previous one, or deletes it if it is empty. */
  void roll(long baseOffset) throws IOException {
    LogSegment full = active();
    LogSegment next = LogSegment.create(context, baseOffset);
    segments.add(next);
    invalidateTable();
    if (full.isEmpty()) {
      segments.remove(full);
      context.deleteLater(full);
      return;
    }
    full.settle();
    context.seal(full);
    context.events().rolled(context.partition(), baseOffset);
  }

  @Override
  public void replace(List<LogSegment> run, LogSegment replacement) {
    super.replace(run, replacement);
    cutHead();
  }

  @Override
  public List<LogSegment> raiseStart(long newLogStartOffset) {
    List<LogSegment> below = super.raiseStart(newLogStartOffset);
    poison.removeIf(each -> each.damage().range().endOffset() <= newLogStartOffset);
    damages = Optional.empty();
    cutHead();
    return below;
  }

  /** Trims the first timeline to the log start if it is loaded; returns whether it changed. */
  boolean cutHead() {
    LogSegment head = segments.get(0);
    if (logStartOffset <= head.baseOffset() || head.view().slot().isUncuttable(logStartOffset)) {
      return false;
    }
    Optional<SegmentTimeline> whole = head.view().timeline();
    Optional<SegmentTimeline> rest = LogStartTrim.of(head.view(), logStartOffset, Long.MAX_VALUE);
    if (rest.isEmpty() || rest.equals(whole)) {
      return false;
    }
    head.setTimeline(rest.get(), logStartOffset);
    invalidateTable();
    return true;
  }

  /** Checkpoints the active index if due, to shorten recovery; returns whether it was due. */
  boolean maybeCheckpoint() {
    boolean isDue = active().isCheckpointDue(context.environment().checkpointBytes());
    if (isDue) {
      try {
        active().file().force();
        active().writeCheckpoint();
      } catch (IOException e) {
        // A missing checkpoint only makes recovery slower.
        context.warn("could not write an index checkpoint: " + e);
      }
    }
    return isDue;
  }
}
