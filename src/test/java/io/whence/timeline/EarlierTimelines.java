package io.whence.timeline;

import java.nio.ByteBuffer;

/** Creates timelines in the format of earlier releases. */
public final class EarlierTimelines {
  private EarlierTimelines() {}

  /** Keeps only the staircases, without record frames or holes. */
  public static SegmentTimeline staircasesOnly(SegmentTimeline timeline) {
    Timeline part = timeline.compacted().parts().get(0).toStaircases();
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + part.writtenBytes());
    part.writeTo(bytes.putInt(1));
    return SegmentTimeline.readFrom(bytes.flip());
  }
}
