package io.whence.timeline;

import io.whence.timeline.Staircases.PartSummary;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a {@link SegmentTimeline}. Stateless.
 *
 * <pre>
 * int32  part count
 * each part; see {@link Staircases#writeTo} and {@link FramesFormat}
 * for each part whose {@link Holes} are known: its int32 index, then the holes
 * </pre>
 *
 * <p>Files written by the first Whence release do not contain the holes.
 */
public final class TimelineFormat {
  private TimelineFormat() {}

  /** Returns how many bytes {@link #write} writes. */
  public static long writtenBytes(SegmentTimeline timeline) {
    long bytes = Integer.BYTES;
    for (Part part : new SegmentTimelineBuilder(timeline).packedParts()) {
      Holes holes = holesOf(part);
      bytes += holes == null ? 0 : Integer.BYTES + holes.writtenBytes();
      bytes +=
          part instanceof RecordFrames frames
              ? FramesFormat.writtenBytes(frames)
              : part.toStaircases().writtenBytes();
    }
    return bytes;
  }

  public static void write(SegmentTimeline timeline, ByteBuffer out) {
    List<Part> parts = new SegmentTimelineBuilder(timeline).packedParts();
    out.putInt(parts.size());
    for (Part part : parts) {
      if (part instanceof RecordFrames frames) {
        FramesFormat.write(frames, out);
      } else {
        part.toStaircases().writeTo(out);
      }
    }
    for (int i = 0; i < parts.size(); i++) {
      Holes holes = holesOf(parts.get(i));
      if (holes != null) {
        holes.writeTo(out.putInt(i));
      }
    }
  }

  private static @Nullable Holes holesOf(Part part) {
    return part instanceof Staircases runs ? runs.holes() : null;
  }

  /**
   * Reads the output of {@link #write}, which must end at the buffer's limit.
   *
   * @throws RuntimeException if the bytes are malformed
   */
  public static SegmentTimeline read(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException("invalid part count " + count);
    }
    Part[] parts = new Part[count];
    for (int i = 0; i < count; i++) {
      boolean hasFrames = in.get(in.position() + PartSummary.BYTES - 1) == FramesFormat.KIND;
      parts[i] = hasFrames ? FramesFormat.read(in) : Staircases.readFrom(in);
    }
    while (in.hasRemaining()) {
      int i = in.getInt();
      if (!parts[i].summary().ordered()) {
        throw new IllegalArgumentException(
            "unexpected list of unused offsets for out-of-order part " + i);
      }
      parts[i] = parts[i].toStaircases().withHoles(Holes.readFrom(in));
    }
    return new SegmentTimeline(List.of(parts), RecordTail.EMPTY);
  }
}
