package io.whence.log.index;

import io.whence.fuzz.FuzzTarget;
import io.whence.log.file.SegmentNames;
import io.whence.testkit.ProbedSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/** Reads the input as a timeline file and as a block index, after correcting its checksums. */
public record IndexFuzzTarget(Path scratch) implements FuzzTarget {
  private static final BlockIndexFile.Key KEY =
      BlockIndexFile.Key.forLocalSegment(Path.of("t-0"), 0, 4096);
  private static final int SUMMARY_SIZE = 8;
  private static final int DIRECTORY_POSITION = 32;
  private static final int DIRECTORY_SIZE = 40;
  private static final int DIRECTORY_CRC = 44;
  private static final int MIN_SUMMARY = 52;

  @Override
  public List<byte[]> seeds() throws IOException {
    try (ProbedSource source = new ProbedSource(scratch.resolve("log"), 10_000)) {
      source.createTopic("t", 1);
      for (long base = 0; base < 3_000; base += 1_000) {
        source.append(
            "t", 0, LongStream.range(base, base + 200).map(ms -> ms + ms * ms % 7).toArray());
      }
    }
    Path partition = scratch.resolve("log/t-0");
    return List.of(
        Files.readAllBytes(SegmentNames.path(partition, 0, TimelineFile.SUFFIX)),
        Files.readAllBytes(SegmentNames.path(partition, 0, BlockIndexFile.SUFFIX)));
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    Path file = scratch.resolve("index");
    Files.deleteIfExists(file);
    Files.write(file, withChecksums(input.clone()));
    return new BlockIndexFile(file, KEY).read().isPresent()
        || new TimelineFile(file, KEY)
            .read(summary -> true)
            .flatMap(TimelineFile.Contents::timeline)
            .isPresent();
  }

  private static byte[] withChecksums(byte[] bytes) {
    if (bytes.length >= MIN_SUMMARY) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      int end = buffer.getInt(SUMMARY_SIZE);
      if (bytes[2] == 'T' && end >= MIN_SUMMARY && end <= bytes.length) {
        int directory =
            (int) Math.max(end, Math.min(bytes.length, buffer.getLong(DIRECTORY_POSITION)));
        buffer
            .putLong(DIRECTORY_POSITION, directory)
            .putInt(DIRECTORY_SIZE, bytes.length - directory)
            .putInt(DIRECTORY_CRC, FuzzTarget.crc(bytes, directory, bytes.length));
      } else {
        end = bytes.length;
      }
      buffer.putInt(end - Integer.BYTES, FuzzTarget.crc(bytes, 0, end - Integer.BYTES));
    }
    return bytes;
  }
}
