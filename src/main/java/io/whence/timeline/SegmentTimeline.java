package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A <i>timeline</i>: the exact in-memory index from timestamps to the offsets of a segment's data
 * records. Its results equal those of a full scan, and a search takes no lock, reads no file and
 * allocates nothing.
 *
 * <p>The timeline of an active segment consists of several {@link Part parts} and a tail. A part is
 * the bit-packed index of a range of consecutive records, and the tail holds the newest records in
 * plain arrays. The timeline of a closed segment is {@linkplain #packed packed}.
 *
 * <p>A part is searched in one of two forms. Its <em>staircases</em> (see {@link Staircases}) list
 * only the records that a timestamp lookup can return: the ascending staircase holds the running
 * timestamp maxima, and the descending staircase holds the running minima. Its {@link RecordFrames
 * frames} are small bit-packed blocks that list every record. Instances are immutable.
 */
public final class SegmentTimeline {
  /** An empty timeline. */
  public static final SegmentTimeline EMPTY = new SegmentTimeline(List.of(), RecordTail.EMPTY);

  private static final int OVERHEAD_BYTES = 80;

  /**
   * G1 rounds an array of 512 KiB or more up to whole regions of at least 1 MiB, which can double
   * its size. Timelines are therefore kept in smaller parts, unless they span several regions.
   */
  private static final int SMALL_PART_BYTES = 448 << 10;

  private static final int MAX_BYTES_IN_SMALL_PARTS = 6 << 20;

  /**
   * The maximum number of frames that a time window query may decode and still count as cheap.
   * Decoding them takes about as long as a few lookups.
   */
  private static final int MAX_FRAMES_IN_CHEAP_QUERY = 32;

  private static final int FIRST_OFFSET = 0;
  private static final int LAST_OFFSET = 1;
  private static final int RECORD_COUNT = 2;
  private static final int TIMESTAMPED_COUNT = 3;
  private static final int STATS_PER_PART = 4;

  private final Part[] parts;
  private final RecordTail tail;

  // The remaining fields duplicate values from the parts and the tail, to avoid cache misses during
  // a search.
  private final long[] minMs;
  private final long[] maxMs;

  /** Each part's ascending staircase, or null for a part that is searched through its frames. */
  private final @Nullable PackedTable[] ascending;

  /**
   * The timestamp type and leader epoch that all packed records share. The type is null if either
   * value differs between records.
   */
  private final @Nullable TimestampType commonType;

  private final int commonEpoch;

  /**
   * The first offset, last offset, record count and timestamped record count of each part. Null
   * unless the timeline is {@linkplain #isComplete complete}.
   */
  private final long @Nullable [] partStats;

  /** Whether the timestamps within each part are in order. */
  private final boolean ordered;

  private final int frameCount;
  private final boolean hasSortedTimestamps;
  private final long tailMinMs;

  SegmentTimeline(List<Part> parts, RecordTail tail) {
    this.parts = parts.stream().filter(part -> !part.isEmpty()).toArray(Part[]::new);
    this.tail = tail;
    this.minMs = new long[this.parts.length];
    this.maxMs = new long[this.parts.length];
    this.ascending = new PackedTable[this.parts.length];
    int frames = 0;
    for (int i = 0; i < this.parts.length; i++) {
      minMs[i] = this.parts[i].minMs();
      maxMs[i] = this.parts[i].maxMs();
      Staircases staircases = this.parts[i].staircases();
      ascending[i] = staircases == null ? null : staircases.ascending();
      frames += this.parts[i] instanceof RecordFrames recordFrames ? recordFrames.frameCount() : 0;
    }
    RecordAttributes first =
        this.parts.length == 0 ? RecordAttributes.NONE : this.parts[0].attributes();
    boolean uniform =
        this.parts.length > 0
            && Arrays.stream(this.parts).allMatch(part -> part.attributes().isUniformWith(first));
    this.commonType = uniform ? first.timestampType(0) : null;
    this.commonEpoch = uniform ? first.leaderEpoch(0) : -1;
    this.partStats = collectPartStats(this.parts);
    this.ordered = Arrays.stream(this.parts).allMatch(part -> part.summary().ordered());
    this.frameCount = frames;
    this.hasSortedTimestamps =
        Arrays.stream(this.parts)
            .anyMatch(part -> part instanceof RecordFrames framed && framed.hasSortedTimestamps());
    this.tailMinMs = tail.minMs();
  }

  private SegmentTimeline(SegmentTimeline previous, RecordTail tail) {
    this.parts = previous.parts;
    this.minMs = previous.minMs;
    this.maxMs = previous.maxMs;
    this.tail = tail;
    this.ascending = previous.ascending;
    this.commonType = previous.commonType;
    this.commonEpoch = previous.commonEpoch;
    this.partStats = previous.partStats;
    this.ordered = previous.ordered;
    this.frameCount = previous.frameCount;
    this.hasSortedTimestamps = previous.hasSortedTimestamps;
    this.tailMinMs = tail.minMs();
  }

  private static long @Nullable [] collectPartStats(Part[] parts) {
    long[] stats = new long[parts.length * STATS_PER_PART];
    for (int i = 0; i < parts.length; i++) {
      if (!parts[i].isComplete()) {
        return null;
      }
      stats[i * STATS_PER_PART + FIRST_OFFSET] = parts[i].summary().firstOffset();
      stats[i * STATS_PER_PART + LAST_OFFSET] = parts[i].summary().lastOffset();
      stats[i * STATS_PER_PART + RECORD_COUNT] = parts[i].recordCount();
      stats[i * STATS_PER_PART + TIMESTAMPED_COUNT] = parts[i].timestampedCount();
    }
    return stats;
  }

  private long partStat(int part, int field) {
    return Objects.requireNonNull(partStats, "incomplete timeline")[part * STATS_PER_PART + field];
  }

  SegmentTimeline withTail(RecordTail newTail) {
    return new SegmentTimeline(this, newTail);
  }

  List<Part> parts() {
    return List.of(parts);
  }

  RecordTail tail() {
    return tail;
  }

  public boolean isEmpty() {
    return parts.length == 0 && tail.count() == 0;
  }

  /**
   * Returns whether this timeline describes every record. Only then may {@link #tally}, {@link
   * #firstFrom}, {@link #firstIn} and {@link #lastIn} be called. A timeline is incomplete after
   * {@link #forLookups}, or if it was read from an index file that an earlier Whence release wrote.
   */
  public boolean isComplete() {
    return partStats != null;
  }

  /**
   * Returns whether some records are far out of order, and have a sorted copy of their timestamps.
   * If so, counting the records in a time range is faster for the whole timeline than for an offset
   * range within it.
   */
  public boolean hasSortedTimestamps() {
    return hasSortedTimestamps;
  }

  /**
   * Adds the records in {@code [startOffset, endOffset)} to the counts and timestamp statistics in
   * {@code tally}.
   */
  public void tally(long startOffset, long endOffset, RecordTally tally) {
    for (int i = 0; i < parts.length; i++) {
      long first = partStat(i, FIRST_OFFSET);
      long last = partStat(i, LAST_OFFSET);
      if (first >= endOffset) {
        return;
      }
      boolean summarized =
          first >= startOffset
              && last < endOffset
              && tally.addSummary(
                  partStat(i, RECORD_COUNT), partStat(i, TIMESTAMPED_COUNT), minMs[i], maxMs[i]);
      if (!summarized && last >= startOffset) {
        parts[i].tally(startOffset, endOffset, tally);
      }
    }
    if (parts.length == 0 || endOffset > partStat(parts.length - 1, LAST_OFFSET) + 1) {
      tail.tally(startOffset, endOffset, tally);
    }
  }

  /** Finds the first record at or above an offset. */
  public boolean firstFrom(long offset, TimelineHit hit) {
    for (int i = 0; i < parts.length; i++) {
      if (partStat(i, LAST_OFFSET) >= offset) {
        return parts[i].firstFrom(offset, hit);
      }
    }
    return readTailRecord(tail.firstFrom(offset), hit);
  }

  /**
   * Finds the first record at or above {@code startOffset} whose timestamp is in {@code [fromMs,
   * toMs)}. The bounds must not be negative.
   */
  public boolean firstIn(long startOffset, long fromMs, long toMs, TimelineHit hit) {
    for (int i = 0; i < parts.length; i++) {
      if (overlaps(i, fromMs, toMs)
          && partStat(i, LAST_OFFSET) >= startOffset
          && parts[i].firstIn(startOffset, fromMs, toMs - 1, hit)) {
        return true;
      }
    }
    return readTailRecord(tail.firstIn(startOffset, fromMs, toMs - 1), hit);
  }

  /**
   * Finds the last record whose timestamp is in {@code [fromMs, toMs)}. The bounds must not be
   * negative.
   */
  public boolean lastIn(long fromMs, long toMs, TimelineHit hit) {
    int record = toMs > tailMinMs ? tail.lastIn(fromMs, toMs - 1) : -1;
    if (record >= 0) {
      return readTailRecord(record, hit);
    }
    for (int i = parts.length - 1; i >= 0; i--) {
      if (overlaps(i, fromMs, toMs) && parts[i].lastIn(fromMs, toMs - 1, hit)) {
        return true;
      }
    }
    return hit.clear();
  }

  private boolean overlaps(int part, long fromMs, long toMs) {
    return maxMs[part] >= fromMs && minMs[part] < toMs;
  }

  /**
   * Returns whether a query for a time window needs to decode only a few frames. If timestamps are
   * far out of order, a query may have to decode every frame, which is too slow for an event loop
   * thread. The bounds must not be negative. The query ignores records below {@code startOffset}.
   */
  public boolean isCheapWindow(long startOffset, long fromMs, long toMs) {
    int remaining = MAX_FRAMES_IN_CHEAP_QUERY + 1;
    for (int i = 0; i < parts.length && frameCount > MAX_FRAMES_IN_CHEAP_QUERY; i++) {
      if (overlaps(i, fromMs, toMs) && parts[i] instanceof RecordFrames frames) {
        if (frames.hasSortedTimestamps() && frames.summary().firstOffset() >= startOffset) {
          remaining -= frames.countFramesWithoutMatch(fromMs, toMs - 1, remaining);
        } else {
          remaining -= frames.countFramesSpanning(fromMs, remaining);
          remaining -= frames.countFramesSpanning(toMs, remaining);
        }
      }
    }
    return isComplete() && remaining > 0;
  }

  /**
   * Returns the smallest timeline that gives the same results for timestamp lookups. The returned
   * timeline may no longer describe every record.
   */
  public SegmentTimeline forLookups() {
    if (lookupSizeInBytes() == sizeInBytes()) {
      return this;
    }
    return withParts(
        part -> part.lookupSizeInBytes() < part.sizeInBytes() ? part.toStaircases() : part);
  }

  /**
   * Makes a timeline {@linkplain #isComplete complete} by assuming that it has no holes (unused
   * offsets between records with equal timestamps). This is needed for older index files, which do
   * not list the holes. The returned timeline overcounts the records if and only if the assumption
   * is false.
   */
  public SegmentTimeline assumingNoHoles() {
    return withParts(
        part ->
            part.summary().ordered() && !part.isComplete()
                ? part.toStaircases().withHoles(Holes.NONE)
                : part);
  }

  private SegmentTimeline withParts(UnaryOperator<Part> change) {
    return new SegmentTimeline(parts().stream().map(change).toList(), tail);
  }

  /** Returns the part that holds the first record at or after a time, or -1 if no part does. */
  int firstPartWithRecordAtOrAfter(long timestampMs) {
    for (int i = 0; i < maxMs.length; i++) {
      if (maxMs[i] >= timestampMs) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Returns the part that holds the last record at or before a time, or -1 if that record is in the
   * tail or does not exist.
   */
  int lastPartWithRecordAtOrBefore(long timestampMs) {
    int i =
        timestampMs >= tailMinMs && tail.lastAtOrBefore(timestampMs) >= 0 ? -1 : minMs.length - 1;
    while (i >= 0 && minMs[i] > timestampMs) {
      i--;
    }
    return i;
  }

  /**
   * Returns a part's ascending staircase, or null if the part is searched through its {@link
   * #frames}.
   */
  @Nullable PackedTable ascending(int part) {
    return ascending[part];
  }

  @Nullable PackedTable descending(int part) {
    return ordered || ascending[part] == null ? ascending[part] : staircases(part).descending();
  }

  RecordFrames frames(int part) {
    return (RecordFrames) parts[part];
  }

  private Staircases staircases(int part) {
    return Objects.requireNonNull(parts[part].staircases());
  }

  /** Reads a row of a part's ascending staircase. */
  boolean readAscending(int part, PackedTable staircase, int row, TimelineHit hit) {
    staircase.read(row, hit);
    return setAttributes(part, hit);
  }

  boolean readDescending(int part, PackedTable staircase, int row, TimelineHit hit) {
    boolean hasNextRun = ordered && row + 1 < staircase.rowCount();
    hit.set(
        hasNextRun
            ? Staircases.lastOffsetOfRun(staircase, row)
            : staircases(part).descendingOffset(row),
        staircase.value(row, PackedTable.TIMESTAMP));
    return setAttributes(part, hit);
  }

  boolean setAttributes(int part, TimelineHit hit) {
    return commonType == null
        ? hit.setAttributes(parts[part].attributes())
        : hit.setAttributes(commonType, commonEpoch);
  }

  /** Finds the first record at or after a timestamp, which must not be negative. */
  public boolean firstAtOrAfter(long timestampMs, TimelineHit hit) {
    int part = firstPartWithRecordAtOrAfter(timestampMs);
    return part < 0 ? firstInTail(timestampMs, hit) : firstInPart(part, timestampMs, hit);
  }

  private boolean firstInPart(int part, long timestampMs, TimelineHit hit) {
    PackedTable staircase = ascending[part];
    if (staircase != null) {
      return readAscending(part, staircase, staircase.firstAtOrAfter(timestampMs), hit);
    }
    RecordFrames frames = frames(part);
    int frameStart = frames.firstFrameStartAtOrAfter(timestampMs);
    frames.readFirstAtOrAfter(
        frameStart, Frame.rowsBefore(frames.words(), frameStart, timestampMs), timestampMs, hit);
    return setAttributes(part, hit);
  }

  boolean firstInTail(long timestampMs, TimelineHit hit) {
    return readTailRecord(tail.firstAtOrAfter(timestampMs), hit);
  }

  boolean lastInTail(long timestampMs, TimelineHit hit) {
    int record = tail.lastAtOrBefore(timestampMs);
    return record < 0 ? hit.clear() : readTailRecord(record, hit);
  }

  /**
   * Finds the last record with a timestamp at or before a time.
   *
   * @param next receives the following record, if this timeline has one
   */
  public boolean lastAtOrBefore(long timestampMs, TimelineHit hit, TimelineHit next) {
    next.clear();
    int record = tail.lastAtOrBefore(timestampMs);
    if (record >= 0) {
      readTailRecord(record + 1, next);
      return readTailRecord(record, hit);
    }
    for (int i = parts.length - 1; i >= 0; i--) {
      if (minMs[i] <= timestampMs && maxMs[i] >= 0) {
        lastInPart(i, timestampMs, hit, next);
        return true;
      }
    }
    return hit.clear();
  }

  private void lastInPart(int i, long timestampMs, TimelineHit hit, TimelineHit next) {
    Staircases part = parts[i].staircases();
    if (part == null) {
      parts[i].lastIn(0, timestampMs, hit);
      if (hit.offset() < parts[i].summary().lastOffset()) {
        parts[i].firstFrom(hit.offset() + 1, next);
        return;
      }
    } else {
      int row = part.lastAtOrBefore(timestampMs);
      readDescending(i, part.descending(), row, hit);
      if (part.hasNext(row)) {
        next.set(part.nextOffset(row), part.nextMs(row), part.attributes());
        return;
      }
    }
    if (i + 1 < parts.length) {
      readFirstRecord(parts[i + 1], next);
    } else {
      readTailRecord(0, next);
    }
  }

  /** Finds the first record, whether or not it has a timestamp. */
  public boolean first(TimelineHit hit) {
    return parts.length > 0 ? readFirstRecord(parts[0], hit) : readTailRecord(0, hit);
  }

  /** Finds the first record that has the largest timestamp. */
  public boolean firstWithMaxTimestamp(TimelineHit hit) {
    int record = tail.firstWithLargestTimestamp();
    long largestMs = record < 0 ? -1 : tail.timestampMs()[record];
    int best = -1;
    for (int i = parts.length - 1; i >= 0; i--) {
      if (maxMs[i] >= Math.max(largestMs, 0)) {
        largestMs = maxMs[i];
        best = i;
      }
    }
    return best >= 0
        ? firstInPart(best, largestMs, hit)
        : record >= 0 ? readTailRecord(record, hit) : hit.clear();
  }

  private static boolean readFirstRecord(Part part, TimelineHit hit) {
    return hit.set(part.summary().firstOffset(), part.summary().firstMs(), part.attributes());
  }

  private boolean readTailRecord(int record, TimelineHit hit) {
    return record < tail.count()
        ? hit.set(tail.offsets()[record], tail.timestampMs()[record], tail.attributes())
        : hit.clear();
  }

  /** Returns the largest timestamp; negative when no record has one. */
  public long maxMs() {
    int record = tail.firstWithLargestTimestamp();
    long largest = record < 0 ? -1 : tail.timestampMs()[record];
    for (long partMs : maxMs) {
      largest = Math.max(largest, partMs);
    }
    return Math.max(largest, -1);
  }

  /** Returns the same records without a tail, in one part or a few small ones. */
  public SegmentTimeline packed() {
    long maxPartBytes =
        sizeInBytes() > MAX_BYTES_IN_SMALL_PARTS ? Long.MAX_VALUE : SMALL_PART_BYTES;
    List<Part> merged =
        TimelineMerger.mergeUpTo(maxPartBytes, new SegmentTimelineBuilder(this).packedParts());
    return tail.count() == 0 && merged.size() == parts.length
        ? this
        : new SegmentTimeline(merged, RecordTail.EMPTY);
  }

  /**
   * Returns the lowest offset from which this timeline still gives correct lookup results after the
   * log start offset advances to {@code startOffset}. The result is at least {@code startOffset}.
   *
   * <p>A staircase omits records whose timestamps do not exceed an earlier one. If that earlier
   * record is deleted, the omitted records can become lookup results. The caller must therefore
   * reread the records between {@code startOffset} and the returned offset.
   */
  public long firstExactOffset(long startOffset) {
    for (Part part : parts) {
      if (part.summary().lastOffset() >= startOffset) {
        return part.summary().firstOffset() >= startOffset
            ? startOffset
            : part.firstExactOffset(startOffset);
      }
    }
    return startOffset;
  }

  /**
   * Trims the timeline to a new log start.
   *
   * @param exactFromOffset the result of {@link #firstExactOffset} for {@code startOffset}
   * @param rereadRecords a timeline built by rereading the records in {@code [startOffset,
   *     exactFromOffset)}
   */
  public SegmentTimeline startingAt(
      long startOffset, long exactFromOffset, SegmentTimeline rereadRecords) {
    List<Part> remainingParts = new ArrayList<>();
    List<Part> partsToMerge =
        new ArrayList<>(new SegmentTimelineBuilder(rereadRecords).packedParts());
    for (Part part : parts) {
      if (part.summary().firstOffset() >= exactFromOffset) {
        remainingParts.add(part);
      } else if (part.summary().lastOffset() >= exactFromOffset) {
        partsToMerge.add(part.from(exactFromOffset));
      }
    }
    // Merge the reread records with the rest of the trimmed part, so that repeated trims do not
    // increase the number of parts.
    remainingParts.add(0, TimelineMerger.merge(partsToMerge));
    return new SegmentTimeline(remainingParts, tail.startingAt(startOffset));
  }

  public long sizeInBytes() {
    long bytes = OVERHEAD_BYTES + tail.offsets().length * 2L * Long.BYTES;
    for (Part part : parts) {
      bytes += part.sizeInBytes();
    }
    return bytes;
  }

  /**
   * Returns the size of the timeline that {@link #forLookups} would return. The first call may read
   * every frame.
   */
  public long lookupSizeInBytes() {
    long bytes = sizeInBytes();
    for (Part part : parts) {
      bytes -= part.sizeInBytes() - part.lookupSizeInBytes();
    }
    return bytes;
  }
}
