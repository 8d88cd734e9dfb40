package io.whence.log.segment;

import io.whence.log.DeletionTracker;
import io.whence.log.SegmentTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments and start offset of a writable log. The last segment is active and all others are
 * sealed (closed for appends). Not thread-safe; callers hold the log's lock.
 */
public abstract class LogSegments {
  /** Ordered by base offset and never empty. */
  protected final List<LogSegment> segments;

  protected long logStartOffset;

  protected final DeletionTracker deletions = new DeletionTracker();

  /**
   * A cached search table of the sealed segments, which log snapshots share. Reset to null whenever
   * the sealed segments change.
   */
  private @Nullable SegmentTable sealedTable;

  /** Cached like {@link #sealedTable}. */
  private @Nullable List<LogSegment> unstored;

  protected LogSegments(List<LogSegment> segments, long logStartOffset) {
    this.segments = new ArrayList<>(segments);
    this.logStartOffset = logStartOffset;
  }

  public final LogSegment active() {
    return segments.get(segments.size() - 1);
  }

  public final List<LogSegment> sealed() {
    return List.copyOf(segments.subList(0, segments.size() - 1));
  }

  public final long logStartOffset() {
    return logStartOffset;
  }

  protected final SegmentTable sealedTable() {
    if (sealedTable == null) {
      sealedTable = new SegmentTable(sealed().stream().map(LogSegment::view).toList());
    }
    return sealedTable;
  }

  /**
   * Discards the cached table. Must be called whenever a sealed segment is added or removed, or its
   * view changes.
   */
  public final void invalidateSealedTable() {
    sealedTable = null;
    unstored = null;
  }

  /** Returns the rolled segments whose indexes are only in memory. */
  public final List<LogSegment> unstored() {
    if (unstored == null) {
      unstored = sealed().stream().filter(segment -> !segment.view().isStored()).toList();
    }
    return unstored;
  }

  /** Estimates the index memory that cannot be evicted. */
  public final long pinnedBytes() {
    long bytes = active().view().pinnedBytes();
    for (LogSegment segment : unstored()) {
      bytes += segment.view().pinnedBytes();
    }
    return bytes;
  }

  /** Estimates the index memory that sealing the active segment would make evictable. */
  public final long sealableBytes() {
    return active().isEmpty() ? 0 : active().view().pinnedBytes();
  }

  /**
   * Returns whether the given consecutive segments are all still in the log and sealed. The list
   * must not be empty.
   */
  public final boolean contains(List<LogSegment> group) {
    int from = segments.indexOf(group.get(0));
    int to = from + group.size();
    return from >= 0 && to < segments.size() && segments.subList(from, to).equals(group);
  }

  /** Replaces consecutive segments with the result of compacting them. */
  public void replace(List<LogSegment> group, LogSegment replacement) {
    int from = segments.indexOf(group.get(0));
    segments.subList(from, from + group.size()).clear();
    replacement.closeForAppends();
    segments.add(from, replacement);
    deletions.onCompacted();
    invalidateSealedTable();
  }

  /**
   * Raises the log start offset and returns the segments that were removed as a result. The new
   * offset must not exceed the log end offset.
   */
  public List<LogSegment> raiseLogStartOffset(long newLogStartOffset) {
    logStartOffset = newLogStartOffset;
    List<LogSegment> below = segments.subList(0, countBelow(newLogStartOffset));
    List<LogSegment> removed = List.copyOf(below);
    below.clear();
    removed.forEach(segment -> deletions.onRemoved(segment.view().index()));
    invalidateSealedTable();
    return removed;
  }

  /** Counts the segments that raising the log start to {@code offset} would remove. */
  protected final int countBelow(long offset) {
    int count = 0;
    while (count + 1 < segments.size() && segments.get(count + 1).baseOffset() <= offset) {
      count++;
    }
    return count;
  }

  /** Closes all files permanently, even if closing one of them fails. */
  public final void closePermanently() throws IOException {
    IOException failure = null;
    for (LogSegment segment : segments) {
      try {
        segment.closePermanently();
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
