package io.whence.log.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndex.OpenBlock;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Stores a segment's index in {@code <base offset>.blockindex}. The file is derived from the log,
 * so it is rebuilt if it is missing, stale or corrupt, or has a different format version.
 * Thread-safe.
 *
 * <pre>
 * int32  magic "WHBI"
 * int32  version 1
 * int64  fingerprint of the .log file
 * int32  index.interval.bytes
 *        segment summary, see {@link IndexBytes}
 * int32  block count, then per block (offsets are relative to the segment's base offset):
 *        int32  byte position
 *        int32  base offset of the first batch
 *        int32  last offset of the first batch
 *        int32  record count
 *        int32  count of records with a timestamp
 *        int32  offset of the largest batch header timestamp so far
 *        int64  largest batch header timestamp so far
 *        int64  minimum timestamp
 *        int64  maximum timestamp
 *        int8   1 if the block has transactional records
 *        transaction events, see {@link IndexBytes}
 * int32  CRC-32C of all preceding bytes
 * </pre>
 */
public final class BlockIndexFile {
  public static final String SUFFIX = ".blockindex";

  private static final int MAGIC = 0x57484249;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES =
      4 * Integer.BYTES + Long.BYTES + IndexBytes.SEGMENT_SUMMARY_BYTES;
  private static final int BLOCK_BYTES = 6 * Integer.BYTES + 3 * Long.BYTES + 1;

  private final Path path;
  private final Key key;

  public BlockIndexFile(Path path, Key key) {
    this.path = path;
    this.key = key;
  }

  /**
   * Returns the block index file of a segment that Whence writes itself, either as a replica of a
   * Kafka partition or as part of a log that clients append to directly.
   */
  public static BlockIndexFile forLocalSegment(
      Path directory, long baseOffset, int indexIntervalBytes) {
    Path path = SegmentNames.path(directory, baseOffset, SUFFIX);
    return new BlockIndexFile(path, Key.forLocalSegment(directory, baseOffset, indexIntervalBytes));
  }

  /** Identifies the log file and the block size that an index was built for. */
  public record Key(long fingerprint, int indexIntervalBytes) {
    /**
     * Returns the key of a segment that Whence writes itself. The key includes the partition
     * directory's name, because another partition may have a segment with the same offsets and
     * size.
     */
    static Key forLocalSegment(Path directory, long baseOffset, int indexIntervalBytes) {
      Path partition = directory.toAbsolutePath().getFileName();
      return new Key(31 * baseOffset + String.valueOf(partition).hashCode(), indexIntervalBytes);
    }
  }

  /** A decoded index, and the checksum that identifies its file. */
  public record Contents(SegmentIndex index, int crc) {}

  public Path path() {
    return path;
  }

  public Key key() {
    return key;
  }

  /** Writes an index durably and returns its checksum. */
  public int write(SegmentIndex index) throws IOException {
    return write(index, AtomicFile.Sync.DURABLE);
  }

  public int write(SegmentIndex index, AtomicFile.Sync sync) throws IOException {
    byte[] bytes = encode(index, key);
    new AtomicFile(path).write(bytes, sync);
    return crcOf(bytes);
  }

  /** Encodes an index deterministically. */
  static byte[] encode(SegmentIndex index, Key key) {
    BlockIndex blocks = index.blocks().load();
    ByteBuffer out =
        ByteBuffer.allocate(
            HEADER_BYTES
                + blocks.blockCount() * BLOCK_BYTES
                + IndexBytes.eventsBytes(index)
                + Integer.BYTES);
    putHeader(out, index, key);
    for (int block = 0; block < blocks.blockCount(); block++) {
      putBlock(out, blocks, block);
    }
    IndexBytes.putEvents(out, index);
    out.putInt(IndexBytes.crcOf(out.array(), 0, out.position()));
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Returns the checksum that is stored at the end of an encoded index. */
  static int crcOf(byte[] encoded) {
    return ByteBuffer.wrap(encoded).getInt(encoded.length - Integer.BYTES);
  }

  /** Returns whether the file exists with the expected size, without validating its contents. */
  public boolean hasSizeFor(TimelineFile.Summary summary) {
    long expected =
        HEADER_BYTES
            + (long) summary.blocks().count() * BLOCK_BYTES
            + IndexBytes.eventsBytes(summary.index())
            + Integer.BYTES;
    try {
      return Files.size(path) == expected;
    } catch (IOException e) {
      return false;
    }
  }

  /** Reads the index if the file is valid, has the current format version and matches the log. */
  public Optional<Contents> read() {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(path);
    } catch (IOException e) {
      return Optional.empty(); // A missing or unreadable file is rebuilt from the log.
    }
    int end = bytes.length - Integer.BYTES;
    if (end < HEADER_BYTES || crcOf(bytes) != IndexBytes.crcOf(bytes, 0, end)) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, end);
    if (in.getInt() != MAGIC || in.getInt() != VERSION) {
      return Optional.empty();
    }
    if (in.getLong() != key.fingerprint() || in.getInt() != key.indexIntervalBytes()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new Contents(getIndex(in), crcOf(bytes)));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      // Treat a file with a valid checksum but an invalid layout as missing.
      return Optional.empty();
    }
  }

  private static void putHeader(ByteBuffer out, SegmentIndex index, Key key) {
    out.putInt(MAGIC).putInt(VERSION);
    out.putLong(key.fingerprint()).putInt(key.indexIntervalBytes());
    IndexBytes.putSummary(out, index);
    out.putInt(index.blocks().blockCount());
  }

  private static void putBlock(ByteBuffer out, BlockIndex blocks, int block) {
    out.putInt(blocks.position(block));
    out.putInt(blocks.relativeBaseOffset(block)).putInt(blocks.firstBatchRelativeLastOffset(block));
    out.putInt(blocks.recordCount(block)).putInt(blocks.timestampedCount(block));
    out.putInt(blocks.relativeHeaderMaxOffset(block)).putLong(blocks.headerMaxMs(block));
    out.putLong(blocks.minMs(block)).putLong(blocks.maxMs(block));
    out.put((byte) (blocks.isTransactional(block) ? 1 : 0));
  }

  private static SegmentIndex getIndex(ByteBuffer in) {
    SegmentIndex summary = IndexBytes.getSummary(in);
    BlockIndex blocks = getBlocks(in);
    return summary.withTransactions(IndexBytes.getEvents(in)).withBlocks(blocks);
  }

  private static BlockIndex getBlocks(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || (long) count * BLOCK_BYTES > in.remaining()) {
      throw new IllegalArgumentException("block count " + count);
    }
    BlockArrays columns = new BlockArrays(Math.max(count, 1));
    OpenBlock open = OpenBlock.NEW;
    for (int block = 0; block < count; block++) {
      open = getBlock(in, columns, block);
    }
    return new BlockIndex(columns, count, open);
  }

  private static OpenBlock getBlock(ByteBuffer in, BlockArrays columns, int block) {
    columns.positions[block] = in.getInt();
    columns.baseOffsets[block] = in.getInt();
    columns.firstBatchLastOffsets[block] = in.getInt();
    columns.recordCounts[block] = in.getInt();
    columns.timestampedCounts[block] = in.getInt();
    columns.headerMaxOffsets[block] = in.getInt();
    columns.headerMaxMs[block] = in.getLong();
    columns.minMs[block] = in.getLong();
    columns.maxMs[block] = in.getLong();
    columns.transactional[block] = in.get() == 1;
    if (block % BlockArrays.GROUP_SIZE == BlockArrays.GROUP_SIZE - 1) {
      columns.closeGroup(block);
    }
    return new OpenBlock(
        columns.minMs[block],
        columns.maxMs[block],
        columns.recordCounts[block],
        columns.timestampedCounts[block],
        columns.transactional[block]);
  }
}
