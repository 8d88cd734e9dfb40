package io.whence.timeline;

import io.whence.model.TimestampType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exact time index of the data records of one segment, in memory: answers from it equal those
 * of a scan of the records, and take no lock, no file and no garbage. Consists of packed parts and,
 * for a segment that grows, a tail of records; a segment that doesn't has one part. Thread safety:
 * immutable.
 */
public final class SegmentTimeline {
  /** A timeline of no records. */
  public static final SegmentTimeline EMPTY = new SegmentTimeline(List.of(), RecordTail.EMPTY);

  private static final int OVERHEAD_BYTES = 80;

  private final Timeline[] parts;
  private final RecordTail tail;

  /** Beside the parts, so that a search looks into none in vain. */
  private final long[] minMs;

  private final long[] maxMs;

  /** Each part's ascending staircase. With the next two fields, a search skips the part itself. */
  private final Steps[] ascending;

  /** The marks of all packed records; the type is null if they differ. */
  private final @Nullable TimestampType commonType;

  private final int commonEpoch;

  /** The number of records before each part and before the tail; empty if that is unknown. */
  private final long[] countsBefore;

  private final boolean ordered;

  /** No record of the tail is earlier, so that most searches need not touch it. */
  private final long tailFromMs;

  SegmentTimeline(List<Timeline> parts, RecordTail tail) {
    this.parts = parts.stream().filter(part -> !part.isEmpty()).toArray(Timeline[]::new);
    this.tail = tail;
    this.minMs = new long[this.parts.length];
    this.maxMs = new long[this.parts.length];
    for (int i = 0; i < this.parts.length; i++) {
      minMs[i] = this.parts[i].minMs();
      maxMs[i] = this.parts[i].maxMs();
    }
    this.ascending = Arrays.stream(this.parts).map(Timeline::ascending).toArray(Steps[]::new);
    RecordMarks first = this.parts.length == 0 ? RecordMarks.NONE : this.parts[0].marks();
    boolean uniform =
        this.parts.length > 0
            && Arrays.stream(this.parts).allMatch(part -> part.marks().isUniformWith(first));
    this.commonType = uniform ? first.timestampType(0) : null;
    this.commonEpoch = uniform ? first.leaderEpoch(0) : -1;
    this.countsBefore = countParts();
    this.ordered = tailContinuesOrder();
    this.tailFromMs = tail.lowerBoundMs();
  }

  private SegmentTimeline(SegmentTimeline grown, RecordTail tail) {
    this.parts = grown.parts;
    this.minMs = grown.minMs;
    this.maxMs = grown.maxMs;
    this.tail = tail;
    this.ascending = grown.ascending;
    this.commonType = grown.commonType;
    this.commonEpoch = grown.commonEpoch;
    this.countsBefore = grown.countsBefore;
    this.ordered = tailContinuesOrder();
    this.tailFromMs = tail.lowerBoundMs();
  }

  private long[] countParts() {
    long[] counts = new long[parts.length + 1];
    for (int i = 0; i < parts.length; i++) {
      if (parts[i].holes() == null || (i > 0 && minMs[i] < maxMs[i - 1])) {
        return Steps.NO_SUMS;
      }
      counts[i + 1] = counts[i] + parts[i].countBelow(parts[i].figures().lastOffset() + 1);
    }
    return counts;
  }

  private boolean tailContinuesOrder() {
    return countsBefore.length > 0
        && tail.ordered()
        && (parts.length == 0
            || tail.count() == 0
            || tail.timestampMs()[0] >= maxMs[parts.length - 1]);
  }

  SegmentTimeline withTail(RecordTail newTail) {
    return new SegmentTimeline(this, newTail);
  }

  List<Timeline> parts() {
    return List.of(parts);
  }

  RecordTail tail() {
    return tail;
  }

  public boolean isEmpty() {
    return parts.length == 0 && tail.count() == 0;
  }

  /**
   * Returns whether the timestamps never decrease and this timeline describes every record. Only
   * then may {@link #countBefore}, {@link #countBelow} and {@link #firstFrom} be called.
   */
  public boolean isOrdered() {
    return ordered;
  }

  /** Counts the records before a time. */
  public long countBefore(long timestampMs) {
    for (int i = 0; i < parts.length; i++) {
      if (maxMs[i] >= timestampMs) {
        return countsBefore[i] + parts[i].countBefore(timestampMs);
      }
    }
    return countsBefore[parts.length] + tail.firstAtOrAfter(timestampMs);
  }

  /** Counts the records below an offset. */
  public long countBelow(long offset) {
    int i = partOf(offset);
    return countsBefore[i]
        + (i < parts.length ? parts[i].countBelow(offset) : tail.firstFrom(offset));
  }

  /** Finds the first record at or above an offset. */
  public boolean firstFrom(long offset, TimelineHit hit) {
    int i = partOf(offset);
    return i < parts.length
        ? parts[i].firstFrom(offset, hit)
        : setTail(tail.firstFrom(offset), hit);
  }

  /** Returns the first part with a record at or above an offset, or else the number of parts. */
  private int partOf(long offset) {
    // Each record uses an offset, so the counts rule out later parts without touching them. The
    // second loop only moves if offsets are unused.
    long span = parts.length == 0 ? 0 : offset - parts[0].figures().firstOffset();
    int i = 0;
    while (i < parts.length && countsBefore[i + 1] <= span) {
      i++;
    }
    while (i > 0 && parts[i - 1].figures().lastOffset() >= offset) {
      i--;
    }
    return i;
  }

  /**
   * Fills in what older files lack, by assuming that records with equal timestamps have consecutive
   * offsets. The result counts too many records exactly if that is false.
   */
  public SegmentTimeline assumingNoHoles() {
    return new SegmentTimeline(
        parts().stream()
            .map(
                part ->
                    part.figures().ordered() && part.holes() == null
                        ? part.withHoles(Holes.NONE)
                        : part)
            .toList(),
        tail);
  }

  /** Returns the part that holds the first record at or after a time, or -1 if no part does. */
  int firstPartReaching(long timestampMs) {
    for (int i = 0; i < maxMs.length; i++) {
      if (maxMs[i] >= timestampMs) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the part that holds the last record at or before a time, or -1 if no part does. */
  int lastPartReaching(long timestampMs) {
    int i =
        timestampMs >= tailFromMs && tail.lastAtOrBefore(timestampMs) >= 0 ? -1 : minMs.length - 1;
    while (i >= 0 && minMs[i] > timestampMs) {
      i--;
    }
    return i;
  }

  Steps ascending(int part) {
    return ascending[part];
  }

  Steps descending(int part) {
    return ordered ? ascending[part] : parts[part].descending();
  }

  /** Reads a row of a part's ascending staircase. */
  boolean readAscending(int part, int row, TimelineHit hit) {
    ascending[part].read(row, hit);
    return setMarks(part, hit);
  }

  boolean readDescending(int part, int row, TimelineHit hit) {
    Steps steps = descending(part);
    boolean isInnerRun = ordered && row + 1 < steps.rowCount();
    hit.set(
        isInnerRun ? Timeline.lastOffsetOfRun(steps, row) : parts[part].descendingOffset(row),
        steps.value(row, Steps.TIMESTAMP));
    return setMarks(part, hit);
  }

  private boolean setMarks(int part, TimelineHit hit) {
    return commonType == null
        ? hit.setMarks(parts[part].marks())
        : hit.setMarks(commonType, commonEpoch);
  }

  /** Finds the first record at or after a time of 0 or above. */
  public boolean firstAtOrAfter(long timestampMs, TimelineHit hit) {
    int part = firstPartReaching(timestampMs);
    return part < 0
        ? firstInTail(timestampMs, hit)
        : readAscending(part, ascending[part].firstAtOrAfter(timestampMs), hit);
  }

  boolean firstInTail(long timestampMs, TimelineHit hit) {
    return setTail(tail.firstAtOrAfter(timestampMs), hit);
  }

  boolean lastInTail(long timestampMs, TimelineHit hit) {
    int record = tail.lastAtOrBefore(timestampMs);
    return record < 0 ? hit.clear() : setTail(record, hit);
  }

  /**
   * Finds the last record with a timestamp at or before a time.
   *
   * @param next gets the record behind it, if this timeline has it
   */
  public boolean lastAtOrBefore(long timestampMs, TimelineHit hit, TimelineHit next) {
    next.clear();
    int record = tail.lastAtOrBefore(timestampMs);
    if (record >= 0) {
      setTail(record + 1, next);
      return setTail(record, hit);
    }
    for (int i = parts.length - 1; i >= 0; i--) {
      if (minMs[i] <= timestampMs && parts[i].descendingCount() > 0) {
        return setDescending(i, parts[i].lastAtOrBefore(timestampMs), hit, next);
      }
    }
    return hit.clear();
  }

  private boolean setDescending(int i, int row, TimelineHit hit, TimelineHit next) {
    Timeline part = parts[i];
    if (part.hasNext(row)) {
      next.set(part.nextOffset(row), part.nextMs(row), part.marks());
    } else if (i + 1 < parts.length) {
      setFirst(parts[i + 1], next);
    } else {
      setTail(0, next);
    }
    return readDescending(i, row, hit);
  }

  /** Finds the first record, with a timestamp or without. */
  public boolean first(TimelineHit hit) {
    return parts.length > 0 ? setFirst(parts[0], hit) : setTail(0, hit);
  }

  /** Finds the first of the records with the largest timestamp. */
  public boolean firstOfLargest(TimelineHit hit) {
    int record = tail.firstOfLargest();
    long largestMs = record < 0 ? -1 : tail.timestampMs()[record];
    int best = -1;
    for (int i = parts.length - 1; i >= 0; i--) {
      if (maxMs[i] >= Math.max(largestMs, 0)) {
        largestMs = maxMs[i];
        best = i;
      }
    }
    return best >= 0
        ? readAscending(best, parts[best].ascendingCount() - 1, hit)
        : record >= 0 ? setTail(record, hit) : hit.clear();
  }

  private static boolean setFirst(Timeline part, TimelineHit hit) {
    return hit.set(part.figures().firstOffset(), part.figures().firstMs(), part.marks());
  }

  private boolean setTail(int record, TimelineHit hit) {
    return record < tail.count()
        ? hit.set(tail.offsets()[record], tail.timestampMs()[record], tail.marks())
        : hit.clear();
  }

  /** Returns the largest timestamp; negative when no record has one. */
  public long maxMs() {
    int record = tail.firstOfLargest();
    long largest = record < 0 ? -1 : tail.timestampMs()[record];
    for (long partMs : maxMs) {
      largest = Math.max(largest, partMs);
    }
    return Math.max(largest, -1);
  }

  /** Returns the same records in one packed part. */
  public SegmentTimeline compacted() {
    if (parts.length == 1 && tail.count() == 0) {
      return this;
    }
    SegmentTimelineBuilder all = new SegmentTimelineBuilder(this);
    return new SegmentTimeline(List.of(Timeline.merge(all.packedParts())), RecordTail.EMPTY);
  }

  /**
   * Returns from where on this tells all of a log that now begins at an offset. What lies between
   * was perhaps hidden by records that are gone, and has to be read.
   *
   * @param startOffset where the log now begins, inclusive
   * @return the end of what has to be read, exclusive; not below the start
   */
  public long knownFrom(long startOffset) {
    for (Timeline part : parts) {
      if (part.figures().lastOffset() >= startOffset) {
        int row = part.firstAscendingFrom(startOffset);
        return part.figures().firstOffset() >= startOffset
            ? startOffset
            : row < part.ascendingCount()
                ? part.ascendingOffset(row)
                : part.figures().lastOffset() + 1;
      }
    }
    return startOffset;
  }

  /**
   * Returns the timeline of the records from an offset on.
   *
   * @param startOffset the offset, inclusive
   * @param knownFrom what {@link #knownFrom} says of it
   * @param head the records between
   */
  public SegmentTimeline startingAt(long startOffset, long knownFrom, SegmentTimeline head) {
    List<Timeline> rest = new ArrayList<>();
    List<Timeline> first = new ArrayList<>(new SegmentTimelineBuilder(head).packedParts());
    for (Timeline part : parts) {
      if (part.figures().firstOffset() >= knownFrom) {
        rest.add(part);
      } else if (part.figures().lastOffset() >= knownFrom) {
        first.add(part.from(knownFrom));
      }
    }
    // One part comes from the one that was cut: however often that happens, there are no more.
    rest.add(0, Timeline.merge(first));
    return new SegmentTimeline(rest, tail.startingAt(startOffset));
  }

  public long sizeInBytes() {
    long bytes = OVERHEAD_BYTES + tail.offsets().length * 2L * Long.BYTES;
    for (Timeline part : parts) {
      bytes += part.sizeInBytes();
    }
    return bytes;
  }

  /** Returns how many bytes {@link #writeTo} writes. */
  public long writtenBytes() {
    long bytes = Integer.BYTES;
    for (Timeline part : writtenParts()) {
      Holes holes = part.holes();
      bytes += part.writtenBytes() + (holes == null ? 0 : Integer.BYTES + holes.writtenBytes());
    }
    return bytes;
  }

  /**
   * Writes the number of parts and the parts. The int32 index and the holes of each part that knows
   * them follow; earlier releases neither write nor read those.
   */
  public void writeTo(ByteBuffer out) {
    List<Timeline> all = writtenParts();
    out.putInt(all.size());
    all.forEach(part -> part.writeTo(out));
    for (int i = 0; i < all.size(); i++) {
      Holes holes = all.get(i).holes();
      if (holes != null) {
        holes.writeTo(out.putInt(i));
      }
    }
  }

  private List<Timeline> writtenParts() {
    return new SegmentTimelineBuilder(this).packedParts();
  }

  /**
   * Reads what {@link #writeTo} wrote, which must end at the limit of the buffer.
   *
   * @throws RuntimeException of some kind if that is not what the bytes are
   */
  public static SegmentTimeline readFrom(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException("part count " + count);
    }
    Timeline[] read = new Timeline[count];
    for (int i = 0; i < count; i++) {
      read[i] = Timeline.readFrom(in);
    }
    while (in.hasRemaining()) {
      int i = in.getInt();
      read[i] = read[i].withHoles(Holes.readFrom(in));
    }
    return new SegmentTimeline(List.of(read), RecordTail.EMPTY);
  }
}
