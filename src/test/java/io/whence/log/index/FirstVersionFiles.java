package io.whence.log.index;

import io.whence.timeline.LegacyTimelines;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Converts timeline files to version 1, which stores neither every record of out-of-order segments
 * nor the lookup-only size.
 */
public final class FirstVersionFiles {
  private static final int VERSION = 4;
  private static final int SUMMARY_SIZE = 8;
  private static final int TIMELINE_SIZE = 24;
  private static final int TIMELINE_CRC = 28;
  private static final int MEMORY_SIZE = 40;
  private static final int LOOKUP_SIZE = 48;

  private FirstVersionFiles() {}

  /** Converts the timelines of a closed partition, at both isolation levels. */
  public static void downgrade(Path partition) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(partition)) {
      files = all.filter(file -> file.toString().matches(".*\\.(timeline|committed)")).toList();
    }
    for (Path file : files) {
      Files.write(file, downgrade(Files.readAllBytes(file)));
    }
  }

  private static byte[] downgrade(byte[] current) {
    int currentEnd = ByteBuffer.wrap(current).getInt(SUMMARY_SIZE);
    SegmentTimeline stored =
        TimelineFormat.read(ByteBuffer.wrap(current).position(currentEnd).slice());
    SegmentTimeline timeline = stored.isEmpty() ? stored : LegacyTimelines.staircasesOnly(stored);
    int end = currentEnd - Long.BYTES;
    int timelineBytes = (int) TimelineFormat.writtenBytes(timeline);
    ByteBuffer out = ByteBuffer.allocate(end + timelineBytes);
    out.put(current, 0, LOOKUP_SIZE).put(current, LOOKUP_SIZE + Long.BYTES, end - LOOKUP_SIZE);
    TimelineFormat.write(timeline, out.slice());
    out.putInt(VERSION, 1).putInt(SUMMARY_SIZE, end).putInt(TIMELINE_SIZE, timelineBytes);
    out.putInt(TIMELINE_CRC, IndexBytes.crcOf(out.array(), end, timelineBytes));
    out.putLong(MEMORY_SIZE, timeline.sizeInBytes());
    int crcAt = end - Integer.BYTES;
    return out.putInt(crcAt, IndexBytes.crcOf(out.array(), 0, crcAt)).array();
  }
}
