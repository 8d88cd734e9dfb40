package io.whence.timeline;

import static io.whence.timeline.RecordFrames.SUMMARY_WORDS;

import io.whence.timeline.Staircases.PartSummary;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;

/**
 * Serializes {@link RecordFrames}. The inner nodes of the tree are recomputed on reading.
 * Stateless.
 *
 * <pre>
 * File layout:
 *   {@link Staircases.PartSummary} with type tag 2, then {@link RecordAttributes}
 *   int32  memory size of the staircases
 *   int32  word count, then for each frame its summary and its words
 *   int8   flags: 1 if the staircases follow, plus 2 if the sorted timestamps follow after them
 * Frame summary:
 *   int64  largest timestamp
 *   int64  smallest timestamp
 *   int32  record count
 *   int32  count of records with a timestamp
 * </pre>
 */
final class FramesFormat {
  static final byte KIND = 2;

  private static final int HAS_STAIRCASES = 1;
  private static final int HAS_SORTED_TIMESTAMPS = 2;

  private FramesFormat() {}

  static int writtenBytes(RecordFrames frames) {
    Staircases staircases = frames.staircases();
    SortedTimestamps sorted = frames.sortedTimestamps();
    return PartSummary.BYTES
        + frames.attributes().writtenBytes()
        + 2 * Integer.BYTES
        + writtenWords(frames) * Long.BYTES
        + 1
        + (staircases == null ? 0 : staircases.writtenBytes())
        + (sorted == null ? 0 : sorted.writtenBytes());
  }

  private static int writtenWords(RecordFrames frames) {
    return frames.words().length - frames.startOfFrame(0) + SUMMARY_WORDS * frames.frameCount();
  }

  static void write(RecordFrames frames, ByteBuffer out) {
    frames.summary().writeTo(out, KIND);
    frames.attributes().writeTo(out);
    out.putInt(frames.staircaseBytes()).putInt(writtenWords(frames));
    LongBuffer packed = out.asLongBuffer();
    for (int frame = 0; frame < frames.frameCount(); frame++) {
      for (int field = 0; field < SUMMARY_WORDS; field++) {
        packed.put(frames.frameSummary(frame, field));
      }
      int start = frames.startOfFrame(frame);
      packed.put(frames.words(), start, Frame.sizeInWords(frames.words()[start]));
    }
    out.position(out.position() + writtenWords(frames) * Long.BYTES);
    Staircases staircases = frames.staircases();
    SortedTimestamps sorted = frames.sortedTimestamps();
    out.put(
        (byte)
            ((staircases == null ? 0 : HAS_STAIRCASES)
                | (sorted == null ? 0 : HAS_SORTED_TIMESTAMPS)));
    if (staircases != null) {
      staircases.writeTo(out);
    }
    if (sorted != null) {
      sorted.writeTo(out);
    }
  }

  static RecordFrames read(ByteBuffer in) {
    PartSummary summary = PartSummary.readFrom(in);
    RecordAttributes attributes = RecordAttributes.readFrom(in);
    int staircaseBytes = Math.max(0, in.getInt());
    RecordFrames frames = new RecordFrames(summary, attributes, PackedTable.readWords(in));
    int flags = in.get();
    return new RecordFrames(
        frames,
        (flags & HAS_STAIRCASES) == 0 ? null : Staircases.readFrom(in),
        (flags & HAS_SORTED_TIMESTAMPS) == 0 ? null : SortedTimestamps.readFrom(in, frames),
        staircaseBytes);
  }

  /** Counts the frames in a buffer of frame summaries and words, and validates their sizes. */
  static int countFrames(LongBuffer packed) {
    int count = 0;
    int frameStart = 0;
    while (frameStart + SUMMARY_WORDS < packed.limit()) {
      long header = packed.get(frameStart + SUMMARY_WORDS);
      if (Frame.rows(header) == 0) {
        throw new IllegalArgumentException("frame " + count + " has no rows");
      }
      frameStart += SUMMARY_WORDS + Frame.sizeInWords(header);
      count++;
    }
    if (count == 0 || frameStart != packed.limit()) {
      throw new IllegalArgumentException(
          "the sizes of the "
              + count
              + " frames do not match the buffer size of "
              + packed.limit()
              + " words");
    }
    return count;
  }
}
