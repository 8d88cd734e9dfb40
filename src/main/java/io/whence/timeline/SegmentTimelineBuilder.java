package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds a segment's {@linkplain SegmentTimeline timeline} incrementally. New records are collected
 * in plain arrays, called the tail. A full tail is packed into a compact, immutable {@link Part}.
 * Each part has a level, which is 0 for a newly packed part. The builder merges several parts of
 * one level into a larger part of the next level, so that the number of parts stays small and each
 * record is repacked only a few times. The builder is not thread-safe, but the timelines that it
 * builds are immutable.
 */
public final class SegmentTimelineBuilder {
  /** The maximum number of unpacked records. It is small because a search may scan all of them. */
  private static final int MAX_TAIL_RECORDS = 256;

  private static final int INITIAL_TAIL_CAPACITY = 8;

  /** The number of parts on one level that are merged into one part on the next level. */
  private static final int MERGE_FACTOR = 8;

  private final List<Part> parts = new ArrayList<>();
  private final List<Integer> levels = new ArrayList<>();

  /**
   * The offsets of the tail's records. The array starts empty to save memory, because most logs are
   * idle.
   */
  private long[] offsets = new long[0];

  private long[] timestampMs = new long[0];
  private int count;
  private boolean tailOrdered = true;
  private long tailMinMs = Long.MAX_VALUE;
  private RecordAttributes attributes = RecordAttributes.NONE;
  private SegmentTimeline packedTimeline = SegmentTimeline.EMPTY;
  private boolean partsChanged;

  public SegmentTimelineBuilder() {}

  /** Creates a builder that appends to the records of an existing timeline. */
  public SegmentTimelineBuilder(SegmentTimeline timeline) {
    for (Part part : timeline.parts()) {
      parts.add(part);
      levels.add(levelOf(part));
    }
    partsChanged = !parts.isEmpty();
    RecordTail tail = timeline.tail();
    attributes = tail.attributes();
    for (int record = 0; record < tail.count(); record++) {
      addRecord(tail.offsets()[record], tail.timestampMs()[record]);
    }
  }

  /** Sets the timestamp type and leader epoch of the records that follow. */
  public void beginBatch(long baseOffset, TimestampType type, int leaderEpoch) {
    attributes = attributes.plus(baseOffset, type, leaderEpoch);
  }

  /** Appends a record. A negative timestamp means that the record has no timestamp. */
  public void addRecord(long offset, long recordMs) {
    if (count == MAX_TAIL_RECORDS) {
      packTail();
    } else if (count == offsets.length) {
      int capacity = Math.min(MAX_TAIL_RECORDS, Math.max(INITIAL_TAIL_CAPACITY, 2 * count));
      offsets = Arrays.copyOf(offsets, capacity);
      timestampMs = Arrays.copyOf(timestampMs, capacity);
    }
    tailOrdered = count == 0 ? recordMs >= 0 : tailOrdered && recordMs >= timestampMs[count - 1];
    tailMinMs = recordMs < 0 ? tailMinMs : Math.min(tailMinMs, recordMs);
    offsets[count] = offset;
    timestampMs[count] = recordMs;
    count++;
  }

  private RecordTail tail() {
    return new RecordTail(offsets, timestampMs, count, attributes, tailOrdered, tailMinMs);
  }

  private void packTail() {
    addPart(tail().pack(), 0);
    offsets = new long[MAX_TAIL_RECORDS];
    timestampMs = new long[MAX_TAIL_RECORDS];
    count = 0;
    tailMinMs = Long.MAX_VALUE;
    attributes = attributes.last();
  }

  /** Derives the level of an existing part from its size. */
  private static int levelOf(Part part) {
    int level = 0;
    long rows = part.rowCount();
    for (long capacity = MAX_TAIL_RECORDS; capacity < rows; capacity *= MERGE_FACTOR) {
      level++;
    }
    return level;
  }

  private void addPart(Part part, int level) {
    parts.add(part);
    levels.add(level);
    partsChanged = true;
    int from = parts.size();
    while (from > 0 && levels.get(from - 1) <= level) {
      from--;
    }
    if (parts.size() - from >= MERGE_FACTOR) {
      List<Part> partsToMerge = parts.subList(from, parts.size());
      Part merged = TimelineMerger.merge(List.copyOf(partsToMerge));
      partsToMerge.clear();
      levels.subList(from, levels.size()).clear();
      addPart(merged, level + 1);
    }
  }

  /**
   * Returns all parts, followed by one more part that holds the tail's records, if there are any.
   */
  List<Part> packedParts() {
    List<Part> allParts = new ArrayList<>(parts);
    if (count > 0) {
      allParts.add(tail().pack());
    }
    return allParts;
  }

  public SegmentTimeline build() {
    if (partsChanged) {
      packedTimeline = new SegmentTimeline(parts, RecordTail.EMPTY);
      partsChanged = false;
    }
    return packedTimeline.withTail(tail());
  }
}
