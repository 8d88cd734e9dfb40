package io.whence.timeline;

import java.nio.ByteBuffer;

/** Creates timelines in the format of earlier releases. */
public final class LegacyTimelines {
  private LegacyTimelines() {}

  /**
   * Returns a copy that has only the running timestamp maxima and minima, as in the files of the
   * first release.
   */
  public static SegmentTimeline staircasesOnly(SegmentTimeline timeline) {
    Staircases part = timeline.packed().parts().get(0).toStaircases();
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + part.writtenBytes());
    part.writeTo(bytes.putInt(1));
    return TimelineFormat.read(bytes.flip());
  }
}
