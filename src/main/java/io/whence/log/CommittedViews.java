package io.whence.log;

import io.whence.log.index.CommittedScope;
import io.whence.log.index.IndexFiles;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineSlot;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores and opens <i>committed views</i>. A segment's committed view has the timeline and the
 * statistics of its records without the aborted ones, and serves READ_COMMITTED lookups. Its file
 * is used only while the segment and its aborted transactions are unchanged.
 *
 * @param firstOffset the log's first offset, below which a view may omit records
 */
public record CommittedViews(AbortedTransactions transactions, long firstOffset) {
  public static CommittedViews of(LogSnapshot log) {
    return new CommittedViews(log.transactions(), log.firstOffset());
  }

  /** Returns a stable segment's committed view, if it has a matching file. */
  public Optional<SegmentView> open(SegmentView segment) {
    return segment
        .index()
        .files()
        .flatMap(files -> files.openCommitted(scopeOf(segment.index())))
        .map(slot -> viewOf(segment, slot));
  }

  /**
   * Writes the timeline of a stable segment's committed view, and returns a view from which it can
   * be evicted.
   *
   * @param segment must be {@linkplain SegmentView#isStored stored}
   */
  public SegmentView store(SegmentView segment, SegmentView committed) {
    IndexFiles files = segment.index().files().orElseThrow();
    return viewOf(
        segment,
        files.writeCommitted(
            scopeOf(segment.index()),
            committed.index().timestamps(),
            committed.timeline().orElseThrow()));
  }

  private CommittedScope scopeOf(SegmentIndex segment) {
    return transactions.scopeOf(segment, Math.max(segment.baseOffset(), firstOffset));
  }

  private static SegmentView viewOf(SegmentView segment, TimelineSlot slot) {
    SegmentIndex index =
        segment.index().withTimestamps(Objects.requireNonNull(slot.stored()).timestamps());
    return new SegmentView(segment.file(), index, slot);
  }
}
