package io.whence.timeline;

import java.nio.ByteBuffer;

/** Creates timelines in the format of earlier releases. */
public final class EarlierTimelines {
  private EarlierTimelines() {}

  /** Drops everything that follows the parts. */
  public static SegmentTimeline withoutHoles(SegmentTimeline timeline) {
    Timeline part = timeline.compacted().parts().get(0);
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + part.writtenBytes());
    part.writeTo(bytes.putInt(1));
    return SegmentTimeline.readFrom(bytes.flip());
  }
}
