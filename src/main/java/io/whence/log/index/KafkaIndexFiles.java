package io.whence.log.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a segment's .index and .timeindex files in Kafka's format, so that Kafka and its tools can
 * read the segment. Whence never uses them for lookups, because they have no checksums.
 * Thread-safe.
 *
 * <pre>
 * .index entry      int32 relative last offset of a batch, int32 byte position of the batch
 * .timeindex entry  int64 largest timestamp so far, int32 relative last offset of the first batch
 *                   with that timestamp. Timestamps strictly increase.
 * </pre>
 *
 * The offset index has an entry for each {@linkplain BlockIndex block} except the first. The time
 * index also skips the first block, and has an entry for a block only if the largest timestamp has
 * increased since the previous entry. Its final entry holds the largest timestamp of the segment.
 * The timestamps are the maxTimestamp values of the batch headers.
 */
public final class KafkaIndexFiles {
  public static final int OFFSET_ENTRY_BYTES = 2 * Integer.BYTES;
  public static final int TIME_ENTRY_BYTES = Long.BYTES + Integer.BYTES;

  private KafkaIndexFiles() {}

  /**
   * Rewrites the index files that are missing or incorrect, and returns the paths of the files that
   * existed but were incorrect.
   */
  public static List<Path> repair(Path directory, SegmentIndex index) throws IOException {
    List<Path> incorrectFiles = new ArrayList<>();
    repair(
        SegmentNames.path(directory, index.baseOffset(), SegmentNames.OFFSET_INDEX),
        offsetIndex(index),
        incorrectFiles);
    repair(
        SegmentNames.path(directory, index.baseOffset(), SegmentNames.TIME_INDEX),
        timeIndex(index),
        incorrectFiles);
    return incorrectFiles;
  }

  private static void repair(Path path, byte[] expected, List<Path> incorrectFiles)
      throws IOException {
    try {
      if (Arrays.equals(expected, Files.readAllBytes(path))) {
        return;
      }
      incorrectFiles.add(path);
    } catch (NoSuchFileException e) {
      // A crash can leave the file missing.
    }
    new AtomicFile(path).write(expected);
  }

  /** Writes both files without fsync. */
  public static void write(Path directory, SegmentIndex index) throws IOException {
    new AtomicFile(SegmentNames.path(directory, index.baseOffset(), SegmentNames.OFFSET_INDEX))
        .write(offsetIndex(index), AtomicFile.Sync.NONE);
    new AtomicFile(SegmentNames.path(directory, index.baseOffset(), SegmentNames.TIME_INDEX))
        .write(timeIndex(index), AtomicFile.Sync.NONE);
  }

  static byte[] offsetIndex(SegmentIndex index) {
    BlockIndex blocks = index.blocks().load();
    ByteBuffer entries = ByteBuffer.allocate(blocks.blockCount() * OFFSET_ENTRY_BYTES);
    for (int block = 1; block < blocks.blockCount(); block++) {
      if (blocks.firstBatchRelativeLastOffset(block) != BlockIndex.NOT_A_BATCH) {
        entries.putInt(blocks.firstBatchRelativeLastOffset(block)).putInt(blocks.position(block));
      }
    }
    return Arrays.copyOf(entries.array(), entries.position());
  }

  static byte[] timeIndex(SegmentIndex index) {
    BlockIndex blocks = index.blocks().load();
    ByteBuffer entries = ByteBuffer.allocate((blocks.blockCount() + 1) * TIME_ENTRY_BYTES);
    long lastMs = -1;
    for (int block = 1; block < blocks.blockCount(); block++) {
      if (blocks.headerMaxMs(block) > lastMs) {
        lastMs = blocks.headerMaxMs(block);
        entries.putLong(lastMs).putInt(blocks.relativeHeaderMaxOffset(block));
      }
    }
    if (index.headerMaxMs() > lastMs) {
      int relativeOffset = (int) (index.headerMaxOffset() - index.baseOffset());
      entries.putLong(index.headerMaxMs()).putInt(relativeOffset);
    }
    return Arrays.copyOf(entries.array(), entries.position());
  }
}
