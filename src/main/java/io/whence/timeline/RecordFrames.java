package io.whence.timeline;

import io.whence.timeline.Timeline.Figures;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The offset and timestamp of every record of a disordered part, packed in {@link Frame frames}. A
 * tree summarizes the frames, 16 to a node, so a query decodes only frames that span one of its
 * boundaries, and an outlier affects only its own frame. Thread safety: immutable.
 *
 * <p>Heavy disorder makes the scan within a frame long, but it also makes the staircases small.
 * They are then kept too, and serve timestamp lookups.
 *
 * <pre>
 * file   = figures with kind 2, marks, int32 size of the staircases in memory,
 *          int32 word count, (summary, frame)*, int8 whether the staircases follow
 * summary = int64 largest timestamp, int64 smallest, int32 records, int32 records with a timestamp
 * </pre>
 */
final class RecordFrames implements Part {
  static final byte KIND = 2;

  static final int MAX_MS = 0;
  static final int MIN_MS = 1;
  static final int COUNTS = 2;
  static final int SUMMARY_WORDS = 3;

  private static final int FAN_OUT_LOG2 = 4;
  private static final int OVERHEAD_BYTES = 128;

  /** Staircases are kept if the frames have this many times their rows. */
  private static final int SPARSE_RATIO = 10;

  private final Figures figures;
  private final RecordMarks marks;
  private final @Nullable Timeline staircases;

  /**
   * Each summary field of all nodes, level by level from the top; each frame's position; then the
   * frames. One array saves a search several cache misses.
   */
  private final long[] words;

  private final int frameCount;
  private final int nodeCount;
  private final int topLevel;
  private final int rowCount;

  /** Computed on demand; 0 until then. Racing threads store the same value. */
  private int staircaseBytes;

  /**
   * Copies summaries and frames in the file layout.
   *
   * @throws IllegalArgumentException if they are malformed
   */
  RecordFrames(Figures figures, RecordMarks marks, LongBuffer packed) {
    this.figures = figures;
    this.marks = marks;
    this.staircases = null;
    frameCount = countFrames(packed);
    int level = 0;
    int nodes = frameCount;
    while (sizeOf(level) > 1 << FAN_OUT_LOG2) {
      nodes += sizeOf(++level);
    }
    topLevel = level;
    nodeCount = nodes;
    words = new long[packed.remaining() + SUMMARY_WORDS * (nodes - frameCount) + frameCount];
    rowCount = copyFrames(packed);
    summarizeLevels();
  }

  private RecordFrames(RecordFrames frames, Timeline staircases) {
    this.figures = frames.figures;
    this.marks = frames.marks;
    this.staircases = staircases;
    this.words = frames.words;
    this.frameCount = frames.frameCount;
    this.nodeCount = frames.nodeCount;
    this.topLevel = frames.topLevel;
    this.rowCount = frames.rowCount;
    this.staircaseBytes = staircases.sizeInBytes();
  }

  private static int countFrames(LongBuffer packed) {
    int count = 0;
    int at = 0;
    while (at + SUMMARY_WORDS < packed.limit()) {
      long header = packed.get(at + SUMMARY_WORDS);
      if (Frame.rows(header) == 0) {
        throw new IllegalArgumentException("frame " + count + " has no rows");
      }
      at += SUMMARY_WORDS + Frame.sizeInWords(header);
      count++;
    }
    if (count == 0 || at != packed.limit()) {
      throw new IllegalArgumentException(count + " frames in " + packed.limit() + " words");
    }
    return count;
  }

  private int copyFrames(LongBuffer packed) {
    int rows = 0;
    int at = SUMMARY_WORDS * nodeCount + frameCount;
    for (int frame = 0; frame < frameCount; frame++) {
      for (int field = 0; field < SUMMARY_WORDS; field++) {
        words[field * nodeCount + nodeCount - frameCount + frame] = packed.get();
      }
      int size = Frame.sizeInWords(packed.get(packed.position()));
      packed.get(words, at, size);
      words[SUMMARY_WORDS * nodeCount + frame] = at;
      rows += Frame.rows(words, at);
      at += size;
    }
    return rows;
  }

  private void summarizeLevels() {
    int children = nodeCount - frameCount;
    for (int level = 1; level <= topLevel; level++) {
      int parents = children - sizeOf(level);
      for (int parent = 0; parent < sizeOf(level); parent++) {
        for (int field = 0; field < SUMMARY_WORDS; field++) {
          words[field * nodeCount + parents + parent] =
              combine(
                  field, children + (parent << FAN_OUT_LOG2), children + endOf(level - 1, parent));
        }
      }
      children = parents;
    }
  }

  private long combine(int field, int fromNode, int toNode) {
    long result = words[field * nodeCount + fromNode];
    for (int node = fromNode + 1; node < toNode; node++) {
      long value = words[field * nodeCount + node];
      result =
          switch (field) {
            case MAX_MS -> Math.max(result, value);
            case MIN_MS -> Math.min(result, value);
            default -> result + value;
          };
    }
    return result;
  }

  /** Returns the number of nodes on a level. The nodes of level 0 are the frames. */
  private int sizeOf(int level) {
    return ((frameCount - 1) >>> (level * FAN_OUT_LOG2)) + 1;
  }

  /** Returns the end of a parent's children, which are on the given level. */
  private int endOf(int level, int parent) {
    return Math.min(sizeOf(level), (parent + 1) << FAN_OUT_LOG2);
  }

  private boolean overlaps(int node, long fromMs, long lastMs) {
    return words[node] >= fromMs && words[nodeCount + node] <= lastMs;
  }

  int frameCount() {
    return frameCount;
  }

  long[] words() {
    return words;
  }

  /** Reads the top of the tree and the first positions. Returns no useful value. */
  long prefetchSummaries() {
    return words[0] + words[nodeCount] + words[SUMMARY_WORDS * nodeCount];
  }

  /** Returns the index in {@link #words} at which a frame starts. */
  int position(int frame) {
    return (int) words[SUMMARY_WORDS * nodeCount + frame];
  }

  /** Returns the position of the first frame with a record at or after a time. It must exist. */
  int firstPositionReaching(long timestampMs) {
    int node = 0;
    int start = 0;
    for (int level = topLevel; level >= 0; level--) {
      node <<= FAN_OUT_LOG2;
      while (words[start + node] < timestampMs) {
        node++;
      }
      start += sizeOf(level);
    }
    return position(node);
  }

  /** Returns the first frame from {@code fromFrame} that overlaps a time range, or -1. */
  private int firstFrame(int fromFrame, long fromMs, long lastMs) {
    return firstFrame(topLevel, 0, 0, fromFrame, fromMs, lastMs);
  }

  private int firstFrame(int level, int start, int parent, int from, long fromMs, long lastMs) {
    int end = endOf(level, parent);
    for (int i = Math.max(parent << FAN_OUT_LOG2, from >>> (level * FAN_OUT_LOG2)); i < end; i++) {
      if (overlaps(start + i, fromMs, lastMs)) {
        int frame =
            level == 0 ? i : firstFrame(level - 1, start + sizeOf(level), i, from, fromMs, lastMs);
        if (frame >= 0) {
          return frame;
        }
      }
    }
    return -1;
  }

  /** Returns the last frame up to {@code lastFrame} that overlaps a time range, or -1. */
  int lastFrame(int lastFrame, long fromMs, long lastMs) {
    return lastFrame(topLevel, 0, 0, lastFrame, fromMs, lastMs);
  }

  private int lastFrame(int level, int start, int parent, int last, long fromMs, long lastMs) {
    int i = Math.min(endOf(level, parent) - 1, last >> (level * FAN_OUT_LOG2));
    for (; i >= parent << FAN_OUT_LOG2; i--) {
      if (words[nodeCount + start + i] <= lastMs && words[start + i] >= fromMs) {
        int frame =
            level == 0 ? i : lastFrame(level - 1, start + sizeOf(level), i, last, fromMs, lastMs);
        if (frame >= 0) {
          return frame;
        }
      }
    }
    return -1;
  }

  /** Returns the last frame that starts at or below an offset, or else the first one. */
  private int frameOf(long offset) {
    int low = offset > figures.lastOffset() ? frameCount - 1 : 0;
    int high = offset <= figures.firstOffset() ? 0 : frameCount - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (Frame.firstOffset(words, position(middle), 0) <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /**
   * Reads the first record at or after a time from a frame that has one. Sets no marks.
   *
   * @param fromRow the result of {@link Frame#rowsBefore}
   */
  void readFirstAtOrAfter(int at, int fromRow, long timestampMs, TimelineHit hit) {
    int row = Frame.firstAtOrAfter(words, at, fromRow, timestampMs);
    hit.set(Frame.firstOffset(words, at, row), Frame.timestampMs(words, at, row));
  }

  /**
   * Reads the last record at or before a time from a frame that has one. Sets no marks.
   *
   * @param endRow the result of {@link Frame#rowsUpTo}
   */
  void readLastAtOrBefore(int at, int endRow, long timestampMs, TimelineHit hit) {
    int row = Frame.lastIn(words, at, endRow, 0, timestampMs);
    hit.set(Frame.lastOffset(words, at, row), Frame.timestampMs(words, at, row));
  }

  @Override
  public boolean firstFrom(long offset, TimelineHit hit) {
    int frame = frameOf(offset);
    int row = Frame.rowFrom(words, position(frame), offset);
    return row < Frame.rows(words, position(frame))
        ? readFrom(position(frame), row, offset, hit)
        : readFrom(position(frame + 1), 0, offset, hit);
  }

  private boolean readFrom(int at, int row, long offset, TimelineHit hit) {
    return hit.set(
        Math.max(offset, Frame.firstOffset(words, at, row)),
        Frame.timestampMs(words, at, row),
        marks);
  }

  @Override
  public boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    int frame = firstFrame(frameOf(startOffset), fromMs, lastMs);
    while (frame >= 0) {
      int at = position(frame);
      int row = Frame.firstIn(words, at, Frame.rowFrom(words, at, startOffset), fromMs, lastMs);
      if (row >= 0) {
        return readFrom(at, row, startOffset, hit);
      }
      frame = firstFrame(frame + 1, fromMs, lastMs);
    }
    return hit.clear();
  }

  @Override
  public boolean lastIn(long fromMs, long lastMs, TimelineHit hit) {
    int frame = lastFrame(frameCount - 1, fromMs, lastMs);
    while (frame >= 0) {
      int at = position(frame);
      int row = Frame.lastIn(words, at, Frame.rowsUpTo(words, at, lastMs), fromMs, lastMs);
      if (row >= 0) {
        return hit.set(Frame.lastOffset(words, at, row), Frame.timestampMs(words, at, row), marks);
      }
      frame = lastFrame(frame - 1, fromMs, lastMs);
    }
    return hit.clear();
  }

  /** Counts the frames whose timestamp range contains a time, up to a limit. */
  int countFramesSpanning(long timestampMs, int limit) {
    int count = 0;
    int frame = firstFrame(0, timestampMs, timestampMs);
    while (frame >= 0 && count < limit) {
      count++;
      frame = firstFrame(frame + 1, timestampMs, timestampMs);
    }
    return count;
  }

  @Override
  public void tally(long startOffset, long endOffset, RecordTally tally) {
    int from = 0;
    int to = frameCount;
    if (startOffset > figures.firstOffset()) {
      from = frameOf(startOffset);
      Frame.tally(words, position(from++), startOffset, endOffset, tally);
    }
    if (endOffset <= figures.lastOffset()) {
      to = frameOf(endOffset);
      if (to >= from) {
        Frame.tally(words, position(to), startOffset, endOffset, tally);
      }
    }
    if (from < to) {
      tallyFrames(topLevel, 0, 0, from, to, tally);
    }
  }

  /** Adds those of the whole frames {@code [from, to)} that are below a parent. */
  private void tallyFrames(int level, int start, int parent, int from, int to, RecordTally tally) {
    int shift = level * FAN_OUT_LOG2;
    int end = Math.min(endOf(level, parent), ((to - 1) >>> shift) + 1);
    for (int i = Math.max(parent << FAN_OUT_LOG2, from >>> shift); i < end; i++) {
      boolean covered = i << shift >= from && Math.min((i + 1) << shift, frameCount) <= to;
      long counts = words[COUNTS * nodeCount + start + i];
      long minMs = words[nodeCount + start + i];
      if (covered
          && tally.addSummary(counts >>> Integer.SIZE, timed(counts), minMs, words[start + i])) {
        continue;
      }
      if (level == 0) {
        Frame.tally(words, position(i), 0, Long.MAX_VALUE, tally);
      } else {
        tallyFrames(level - 1, start + sizeOf(level), i, from, to, tally);
      }
    }
  }

  private static long timed(long counts) {
    return counts & 0xffffffffL;
  }

  @Override
  public Figures figures() {
    return figures;
  }

  @Override
  public RecordMarks marks() {
    return marks;
  }

  @Override
  public long minMs() {
    return combine(MIN_MS, 0, sizeOf(topLevel));
  }

  @Override
  public long maxMs() {
    return combine(MAX_MS, 0, sizeOf(topLevel));
  }

  @Override
  public long recordCount() {
    return combine(COUNTS, 0, sizeOf(topLevel)) >>> Integer.SIZE;
  }

  @Override
  public long timedCount() {
    return timed(combine(COUNTS, 0, sizeOf(topLevel)));
  }

  @Override
  public boolean isComplete() {
    return true;
  }

  @Override
  public int rowCount() {
    return rowCount;
  }

  RecordFrames withSparseStaircases() {
    Timeline sparse = StaircaseExtractor.extract(this, rowCount / SPARSE_RATIO);
    return sparse == null ? this : new RecordFrames(this, sparse);
  }

  @Override
  public @Nullable Timeline staircases() {
    return staircases;
  }

  @Override
  public Timeline toStaircases() {
    return staircases == null ? StaircaseExtractor.extract(this) : staircases;
  }

  @Override
  public long knownFrom(long startOffset) {
    return startOffset;
  }

  @Override
  public Part from(long offset) {
    TimelineHit first = new TimelineHit();
    firstFrom(offset, first);
    FramesWriter writer = new FramesWriter(recordCount());
    copyTo(writer, offset);
    return writer.toFrames(
        new Figures(first.offset(), first.timestampMs(), figures.lastOffset(), false), marks);
  }

  @Override
  public void copyTo(FramesWriter writer) {
    copyTo(writer, 0);
  }

  private void copyTo(FramesWriter writer, long startOffset) {
    for (int frame = frameOf(startOffset); frame < frameCount; frame++) {
      int at = position(frame);
      for (int row = Frame.rowFrom(words, at, startOffset); row < Frame.rows(words, at); row++) {
        long first = Frame.firstOffset(words, at, row);
        long skipped = Math.max(0, startOffset - first);
        long length = Frame.length(words, at, row) - skipped;
        writer.add(Frame.timestampMs(words, at, row), first + skipped, length);
      }
    }
  }

  @Override
  public int sizeInBytes() {
    return OVERHEAD_BYTES
        + words.length * Long.BYTES
        + (staircases == null ? marks.sizeInBytes() : staircases.sizeInBytes());
  }

  @Override
  public int lookupSizeInBytes() {
    return Math.min(sizeInBytes(), staircaseBytes());
  }

  private int staircaseBytes() {
    int bytes = staircaseBytes;
    if (bytes == 0) {
      bytes = toStaircases().sizeInBytes();
      staircaseBytes = bytes;
    }
    return bytes;
  }

  private int writtenWords() {
    return words.length - position(0) + SUMMARY_WORDS * frameCount;
  }

  @Override
  public int writtenBytes() {
    return Figures.BYTES
        + marks.writtenBytes()
        + 2 * Integer.BYTES
        + writtenWords() * Long.BYTES
        + 1
        + (staircases == null ? 0 : staircases.writtenBytes());
  }

  @Override
  public void writeTo(ByteBuffer out) {
    figures.writeTo(out, KIND);
    marks.writeTo(out);
    out.putInt(staircaseBytes()).putInt(writtenWords());
    LongBuffer packed = out.asLongBuffer();
    for (int frame = 0; frame < frameCount; frame++) {
      for (int field = 0; field < SUMMARY_WORDS; field++) {
        packed.put(words[field * nodeCount + nodeCount - frameCount + frame]);
      }
      packed.put(words, position(frame), Frame.sizeInWords(words[position(frame)]));
    }
    out.position(out.position() + writtenWords() * Long.BYTES);
    out.put((byte) (staircases == null ? 0 : 1));
    if (staircases != null) {
      staircases.writeTo(out);
    }
  }

  static RecordFrames readFrom(ByteBuffer in) {
    Figures figures = Figures.readFrom(in);
    RecordMarks marks = RecordMarks.readFrom(in);
    int staircaseBytes = in.getInt();
    RecordFrames frames = new RecordFrames(figures, marks, Steps.readWords(in));
    frames.staircaseBytes = Math.max(0, staircaseBytes);
    return in.get() == 0 ? frames : new RecordFrames(frames, Timeline.readFrom(in));
  }
}
