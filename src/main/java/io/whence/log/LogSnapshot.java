package io.whence.log;

import io.whence.log.file.Damage;
import io.whence.log.file.LeaderEpochs;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineBudget;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.timeline.SegmentTimeline;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A consistent view of a partition's bounds, segments and indexes. The log start offset never
 * exceeds the end offset. A <i>timeline</i> is a segment's timestamp index, and a <i>block</i> is
 * an indexed run of record batches. A <i>partial replica</i> is a local copy of a Kafka partition
 * that lacks the oldest offsets of the leader's log. Those missing offsets are its <i>unreplicated
 * prefix</i>. A {@link Damage} is a range of corrupt or missing data. Immutable.
 */
public final class LogSnapshot {
  // The next four fields duplicate values from TimelineSearch. A bulk lookup in the active segment
  // then needs only this object's fields, which avoids CPU cache misses on other objects.
  private final @Nullable SegmentTimeline activeTimeline;
  private final long maxMs;

  /** An upper bound of all timestamps that precede the active segment in the log. */
  private final long maxMsBeforeActiveSegment;

  private final long activeSegmentMinMs;

  private final long maxDeletedMs;
  private final long firstOffset;
  private final long untimedCount;

  /** All segments but the last. */
  private final SegmentTable sealed;

  private final @Nullable SegmentView last;
  private final long logStartOffset;
  private final long highWatermark;
  private final long lastStableOffset;
  private final AbortedTransactions transactions;
  private final List<Damage> damages;
  private final @Nullable TimelineSearch timelines;
  private final @Nullable TimelineSearch committedTimelines;
  private final @Nullable UnreplicatedPrefix unreplicatedPrefix;
  private final LeaderEpochs epochs;
  private final DeletedRecords deleted;

  /** Creates a snapshot. Segments and corrupt ranges must be in offset order. */
  public LogSnapshot(
      List<SegmentView> segments,
      long logStartOffset,
      long highWatermark,
      AbortedTransactions transactions,
      List<Damage> damages) {
    this(
        segments.isEmpty()
            ? SegmentTable.EMPTY
            : new SegmentTable(segments.subList(0, segments.size() - 1)),
        segments.isEmpty() ? null : segments.get(segments.size() - 1),
        LogExtent.of(logStartOffset, highWatermark),
        transactions,
        damages,
        null);
  }

  /**
   * Creates a snapshot that shares its sealed (no longer active) segments with earlier snapshots.
   *
   * @param committedTimelines the timelines for read_committed lookups, if the log has transactions
   */
  public LogSnapshot(
      SegmentTable sealed,
      @Nullable SegmentView last,
      LogExtent extent,
      AbortedTransactions transactions,
      List<Damage> damages,
      @Nullable TimelineSearch committedTimelines) {
    this(sealed, last, extent, transactions, damages, committedTimelines, DeletedRecords.UNKNOWN);
  }

  private LogSnapshot(
      SegmentTable sealed,
      @Nullable SegmentView last,
      LogExtent extent,
      AbortedTransactions transactions,
      List<Damage> damages,
      @Nullable TimelineSearch committedTimelines,
      DeletedRecords deleted) {
    this.sealed = sealed;
    this.last = last;
    this.transactions = transactions;
    this.damages = List.copyOf(damages);
    this.logStartOffset = extent.logStartOffset();
    this.highWatermark = extent.highWatermark();
    this.unreplicatedPrefix = extent.unreplicatedPrefix();
    this.firstOffset = unreplicatedPrefix == null ? logStartOffset : unreplicatedPrefix.endOffset();
    this.epochs = extent.epochs();
    this.deleted = deleted;
    this.maxDeletedMs = logStartOffset == 0 ? -1 : deleted.maxMs();
    long untimedInLast = last == null ? 0 : last.index().timestamps().withoutTimestampCount();
    this.untimedCount = sealed.untimedCount() + untimedInLast - deleted.storedUntimedCount();
    // If an open transaction began below the log start, no offset in the log is stable.
    long firstOpen = transactions.firstOpenOffset().orElse(highWatermark);
    this.lastStableOffset = Math.max(logStartOffset, Math.min(firstOpen, highWatermark));
    this.timelines = timelines(sealed, last, firstOffset, highWatermark);
    this.committedTimelines =
        transactions == AbortedTransactions.NONE ? timelines : committedTimelines;
    TimelineSearch search = timelines;
    this.activeTimeline = search == null || !damages.isEmpty() ? null : search.activeTimeline();
    this.maxMs = search == null ? Long.MAX_VALUE : search.maxMs();
    this.activeSegmentMinMs = search == null ? Long.MAX_VALUE : search.lastSegmentMinMs();
    this.maxMsBeforeActiveSegment =
        Math.max(
            search == null ? Long.MAX_VALUE : search.maxMsBeforeLastSegment(),
            unreplicatedPrefix == null ? Long.MIN_VALUE : unreplicatedPrefix.timestampBoundMs());
  }

  /**
   * Creates a snapshot of a Kafka partition that has no local records. Its whole offset range is an
   * {@link UnreplicatedPrefix}.
   */
  public static LogSnapshot unindexed(String source, long start, long lastStable, long end) {
    UnreplicatedPrefix prefix =
        start < end ? new UnreplicatedPrefix(source, start, end, Long.MAX_VALUE) : null;
    return new LogSnapshot(
        SegmentTable.EMPTY,
        null,
        new LogExtent(start, end, prefix, LeaderEpochs.NONE),
        new TransactionTracker(Map.of(), List.of()).transactions(OptionalLong.of(lastStable)),
        List.of(),
        null);
  }

  private static @Nullable TimelineSearch timelines(
      SegmentTable sealed, @Nullable SegmentView last, long logStartOffset, long highWatermark) {
    if (last != null && last.index().nextOffset() > highWatermark) {
      return null; // The timeline would expose records above the high watermark.
    }
    boolean isBelowStart = last != null && last.index().nextOffset() <= logStartOffset;
    return new TimelineSearch(
        sealed.startingAt(logStartOffset), isBelowStart ? null : last, logStartOffset);
  }

  /** Returns the earliest offset that a client may read, inclusive. */
  public long logStartOffset() {
    return logStartOffset;
  }

  /**
   * Returns the first offset that is stored locally. In a partial replica, this offset is greater
   * than the log start offset.
   */
  public long firstOffset() {
    return firstOffset;
  }

  /**
   * Returns the leader epochs, which are empty unless the log is a replica of a Kafka partition.
   */
  public LeaderEpochs leaderEpochs() {
    return epochs;
  }

  /**
   * Returns the leader's older offsets that a partial replica does not contain, or null for a
   * complete log.
   */
  public @Nullable UnreplicatedPrefix unreplicatedPrefix() {
    return unreplicatedPrefix;
  }

  /** Returns whether a deleted record may have had a timestamp at or after the given one. */
  public boolean mayHaveDeletedAtOrAfter(long timestampMs) {
    return Math.max(timestampMs, 0) <= maxDeletedMs;
  }

  /** Counts the local data records without a timestamp, at read_uncommitted. */
  public long untimedCount() {
    return untimedCount;
  }

  public long highWatermark() {
    return highWatermark;
  }

  /** Returns the last stable offset, which never exceeds the high watermark. */
  public long lastStableOffset() {
    return lastStableOffset;
  }

  /** Returns the visible offsets at an isolation level. */
  public LogBounds bounds(IsolationLevel isolation) {
    return new LogBounds(logStartOffset, endOffset(isolation));
  }

  /** Returns the end of the visible offsets at an isolation level, exclusive. */
  public long endOffset(IsolationLevel isolation) {
    return isolation == IsolationLevel.READ_COMMITTED ? lastStableOffset : highWatermark;
  }

  /** Returns the total size of the .log files in bytes. */
  public long sizeBytes() {
    return views().stream().mapToLong(segment -> segment.index().sizeBytes()).sum();
  }

  /** Describes the segments, ordered by base offset. */
  public List<SegmentInfo> segments() {
    List<SegmentInfo> infos = new ArrayList<>(segmentCount());

    for (int i = 0; i < segmentCount(); i++) {
      SegmentView view = segment(i);
      SegmentIndex index = view.index();
      infos.add(
          new SegmentInfo(
              index.baseOffset(),
              index.nextOffset(),
              index.sizeBytes(),
              index.timestamps(),
              i == segmentCount() - 1,
              view.timeline().isPresent(),
              view.timelineBytes()));
    }
    return infos;
  }

  /**
   * Returns an upper bound of the timestamps of the records at or after {@code fromOffset}. The
   * bound is computed from the maximum timestamp of each segment, without reading any records.
   *
   * @return {@link Long#MIN_VALUE} if those segments have no timestamps
   */
  public long largestTimestampMs(long fromOffset) {
    long largestMs = Long.MIN_VALUE;
    for (int i = segmentCount() - 1; i >= 0; i--) {
      SegmentIndex index = segment(i).index();
      if (index.nextOffset() <= fromOffset) {
        break;
      }
      largestMs = Math.max(largestMs, index.timestamps().maxMs());
    }
    return largestMs;
  }

  /**
   * Estimates whether a lookup of the first record at or after the given timestamp needs records
   * that are not stored locally. This is the case if the log is empty, if the timestamp is newer
   * than all local records, or if the unreplicated prefix may contain a match.
   */
  public boolean mayNeedUnreplicatedRecords(long timestampMs, IsolationLevel isolation) {
    TimelineSearch committed = needsCommittedTimelines(isolation) ? committedTimelines : null;
    return logStartOffset == highWatermark
        || timestampMs > (committed == null ? maxMs : committed.maxMs())
        || (timestampMs <= maxMsBeforeActiveSegment && prefixMayContainAtOrAfter(timestampMs));
  }

  /**
   * Returns the timeline in which to search for the first record at or after the given non-negative
   * timestamp. If that timeline's first match is at or above {@link #firstOffset}, no other segment
   * needs to be searched. Returns null if the timeline is not loaded, or if corrupt or unreplicated
   * records could change the result.
   */
  public @Nullable SegmentTimeline timelineForAtOrAfter(
      long timestampMs, IsolationLevel isolation) {
    if (activeTimeline != null
        && timestampMs > maxMsBeforeActiveSegment
        && !needsCommittedTimelines(isolation)) {
      return activeTimeline;
    }
    TimelineSearch search = timelines(isolation);
    return search != null && isIntact(isolation) && !prefixMayContainAtOrAfter(timestampMs)
        ? search.firstTimeline(timestampMs)
        : null;
  }

  /**
   * Like {@link #timelineForAtOrAfter}, but for the last record at or before the given timestamp.
   */
  public @Nullable SegmentTimeline timelineForAtOrBefore(
      long timestampMs, IsolationLevel isolation) {
    if (activeTimeline != null
        && timestampMs >= activeSegmentMinMs
        && !needsCommittedTimelines(isolation)) {
      return activeTimeline;
    }
    TimelineSearch search = timelines(isolation);
    return search != null && isIntact(isolation) ? search.lastTimeline(timestampMs) : null;
  }

  private boolean needsCommittedTimelines(IsolationLevel isolation) {
    return isolation == IsolationLevel.READ_COMMITTED && hasTransactions();
  }

  /** Returns the known corrupt ranges in offset order. */
  public List<Damage> damages() {
    return damages;
  }

  /**
   * Fails if part of an offset range is corrupt or not replicated. Under read_committed, it also
   * fails if corruption makes the outcome of a transaction in or next to the range unknown.
   *
   * @param fromMs the oldest timestamp that the caller needs; the unreplicated prefix causes no
   *     failure if all its records are known to be older
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} or {@code NOT_FOLLOWED}
   */
  public void requireReadable(
      long startOffset, long endOffset, long fromMs, IsolationLevel isolation) {
    Optional<Damage> damage = firstDamage(startOffset, endOffset, isolation);
    if (damage.isPresent()) {
      throw damage.get().toException();
    }
    UnreplicatedPrefix unreplicated = unreplicatedPrefix;
    if (unreplicated != null
        && unreplicated.mayContainAtOrAfter(fromMs)
        && startOffset < unreplicated.endOffset()
        && endOffset > unreplicated.startOffset()) {
      throw unreplicated.toException();
    }
  }

  /**
   * Returns whether {@link #requireReadable} would succeed regardless of the records' timestamps.
   */
  public boolean isReadable(long startOffset, long endOffset, IsolationLevel isolation) {
    return firstDamage(startOffset, endOffset, isolation).isEmpty()
        && (unreplicatedPrefix == null
            || startOffset >= unreplicatedPrefix.endOffset()
            || endOffset <= unreplicatedPrefix.startOffset());
  }

  /** Fails unless every record in an offset range is readable, regardless of its timestamp. */
  public void requireReadable(long startOffset, long endOffset, IsolationLevel isolation) {
    requireReadable(startOffset, endOffset, Long.MIN_VALUE, isolation);
  }

  /** Returns the first corrupt range that would make {@link #requireReadable} fail. */
  public Optional<Damage> firstDamage(long startOffset, long endOffset, IsolationLevel isolation) {
    for (Damage damage : damages) {
      if (damage.range().intersects(startOffset, endOffset)) {
        return Optional.of(damage);
      }
    }
    if (isolation == IsolationLevel.READ_COMMITTED) {
      for (Damage unknownOutcome : transactions.unknownOutcomes()) {
        // Widen the range by one offset, because the record that a lookup returns is directly
        // before or after the range.
        if (unknownOutcome.range().intersects(startOffset - 1, endOffset + 1)) {
          return Optional.of(unknownOutcome);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns a cursor over the blocks that may hold visible records. */
  public BlockCursor blocks(IsolationLevel isolation, Cancellation cancellation) {
    return blocks(bounds(isolation), isolation, cancellation);
  }

  /** Returns a cursor that is limited to a subrange of {@link #bounds}. */
  public BlockCursor blocks(
      LogBounds subrange, IsolationLevel isolation, Cancellation cancellation) {
    return new BlockCursor(this, subrange, isolation, cancellation);
  }

  /**
   * Reads the records that are visible at the given isolation level from the segment files.
   *
   * @param offset the first offset to read, which must be within the log's bounds
   * @param maxBytes the maximum total size of the keys, values and headers. The first record is
   *     returned even if it exceeds this limit. However, if the first record exceeds {@link
   *     StoredRecord#MAX_SIZE_BYTES}, the read fails with {@code UNSUPPORTED}.
   */
  public List<StoredRecord> read(
      long offset,
      int maxRecords,
      long maxBytes,
      IsolationLevel isolation,
      Cancellation cancellation) {
    BlockCursor blocks = blocks(isolation, cancellation);
    RecordCollector collector = new RecordCollector(offset, maxRecords, maxBytes);
    boolean hasBlock = blocks.moveToOffset(offset);
    while (hasBlock && !collector.isFull()) {
      blocks.readRecords(collector);
      hasBlock = blocks.moveToNext();
    }
    requireReadable(offset, collector.nextOffset(endOffset(isolation)), isolation);
    return collector.records();
  }

  /**
   * Reads all data records in offset order, including those of aborted and open transactions. The
   * visitor must not read other records.
   *
   * @param fromOffset the first offset; clamped to the log start
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} if a record is unreadable; if the
   *     corruption is already known, the exception is thrown before any record is visited
   */
  public void readAll(long fromOffset, RecordVisitor visitor, Cancellation cancellation) {
    new AllRecordsReader(this, fromOffset, cancellation).read(visitor);
  }

  /**
   * Like {@link #readAll}, but also fails with {@code DAMAGED_LOG} at a record whose outcome is
   * unknown because of corruption.
   */
  public void readWithOutcomes(long fromOffset, OutcomeVisitor visitor, Cancellation cancellation) {
    new AllRecordsReader(this, fromOffset, cancellation).readWithOutcomes(visitor);
  }

  public List<SegmentView> views() {
    return new AbstractList<>() {
      @Override
      public SegmentView get(int i) {
        return segment(i);
      }

      @Override
      public int size() {
        return segmentCount();
      }
    };
  }

  /** Returns all segments but the last. Snapshots share the table until these segments change. */
  public SegmentTable sealedTable() {
    return sealed;
  }

  /** Returns the {@linkplain CommittedViews committed views} whose timelines have a file. */
  public List<SegmentView> storedCommittedViews() {
    TimelineSearch search = committedTimelines;
    return search == null || !hasTransactions()
        ? List.of()
        : IntStream.range(0, search.segmentCount())
            .mapToObj(search::segment)
            .filter(view -> view.slot().stored() != null && view.slot().stored().isCommitted())
            .toList();
  }

  public int segmentCount() {
    return sealed.count() + (last == null ? 0 : 1);
  }

  /** Returns the segment at an index. Segments are ordered by base offset. */
  public SegmentView segment(int i) {
    return last != null && i == sealed.count() ? last : sealed.segment(i);
  }

  /**
   * Returns the {@link TimelineSearch} for in-memory lookups, or null if the timelines contain
   * records that are not visible at this isolation level.
   */
  public @Nullable TimelineSearch timelines(IsolationLevel isolation) {
    return isolation == IsolationLevel.READ_COMMITTED ? committedTimelines : timelines;
  }

  /**
   * Returns a copy of this snapshot with read_committed timelines for the segments that fit into
   * the memory budget.
   */
  public LogSnapshot withCommittedTimelines(TimelineBudget budget) {
    return transactions == AbortedTransactions.NONE
        ? this
        : with(CommittedTimelines.of(this, budget).orElse(null), deleted);
  }

  LogSnapshot with(DeletedRecords newDeleted) {
    return with(committedTimelines, newDeleted);
  }

  private LogSnapshot with(@Nullable TimelineSearch newCommitted, DeletedRecords newDeleted) {
    LogExtent extent = new LogExtent(logStartOffset, highWatermark, unreplicatedPrefix, epochs);
    return new LogSnapshot(sealed, last, extent, transactions, damages, newCommitted, newDeleted);
  }

  public AbortedTransactions transactions() {
    return transactions;
  }

  /** Returns whether the log contains, or may contain, transactions. */
  public boolean hasTransactions() {
    return transactions != AbortedTransactions.NONE;
  }

  /**
   * Returns whether a segment may contain aborted records or records at or above the last stable
   * offset.
   */
  public boolean mayHaveUncommittedRecords(SegmentIndex segment) {
    return segment.nextOffset() > lastStableOffset()
        || transactions.mayContainAborted(segment.baseOffset(), segment.nextOffset());
  }

  /** Returns whether the log is complete and free of known corruption. */
  public boolean isCompleteAndIntact(IsolationLevel isolation) {
    return unreplicatedPrefix == null && isIntact(isolation);
  }

  /**
   * Returns whether all records are readable and, under read_committed, all transaction outcomes
   * are known.
   */
  private boolean isIntact(IsolationLevel isolation) {
    return damages.isEmpty()
        && (isolation == IsolationLevel.READ_UNCOMMITTED
            || transactions.unknownOutcomes().isEmpty());
  }

  /**
   * Returns whether the unreplicated prefix may contain a record at or after the given timestamp.
   */
  private boolean prefixMayContainAtOrAfter(long timestampMs) {
    return unreplicatedPrefix != null && unreplicatedPrefix.mayContainAtOrAfter(timestampMs);
  }

  /** Returns the offset, timestamp and leader epoch of the cursor's record. */
  public static RecordStamp stampOf(RecordBatch batch, RecordCursor record) {
    return new RecordStamp(
        record.offset(), record.timestampMs(), batch.timestampType(), batch.partitionLeaderEpoch());
  }
}
