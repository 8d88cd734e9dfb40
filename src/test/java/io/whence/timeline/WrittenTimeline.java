package io.whence.timeline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The bytes of a timeline file. It counts the reads of them. */
final class WrittenTimeline implements TimelineReader.Source {
  private static final int HEADER_BYTES = 203;

  final byte[] bytes;
  final TimelineLayout layout;
  int reads;
  boolean hasCrossedBlocks;

  WrittenTimeline(Path directory, List<SegmentTimeline> parts) {
    try {
      Path path = Files.createTempFile(directory, "", ".timeline");
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        TimelineWriter writer = new TimelineWriter(file::write, HEADER_BYTES);
        for (SegmentTimeline part : parts) {
          writer.add(part);
        }
        layout = writer.finish();
      }
      bytes = Files.readAllBytes(path);
      Files.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  SegmentTimeline load() {
    return new TimelineReader(layout, this).load();
  }

  /** Returns a timeline none of whose pages has been read, and resets the counters. */
  SegmentTimeline onDemand() {
    SegmentTimeline timeline = new TimelineReader(layout, this).onDemand();
    reads = 0;
    hasCrossedBlocks = false;
    return timeline;
  }

  @Override
  public void read(long position, int length, ByteBuffer target) {
    reads++;
    hasCrossedBlocks |= position / Page.BYTES != (position + length - 1) / Page.BYTES;
    target.clear().put(bytes, (int) position, length).flip();
  }
}
