package io.whence.log.index;

import io.whence.log.file.SegmentFile;
import io.whence.record.BatchFault;
import io.whence.record.BatchFormat;
import io.whence.record.BatchValidator;
import io.whence.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.zip.CRC32;

/**
 * A sliding buffer over the batches of a .log file. It grows only for a batch whose checksum is
 * valid, so a corrupt length cannot exhaust the heap. Not thread-safe.
 */
public final class BatchWindow {
  private static final int WINDOW_BYTES = 1 << 20;

  // Message formats v0 and v1 have the offset, length and magic byte at the same positions as a v2
  // batch, and the CRC in place of the leader epoch. The attributes and the key and value lengths
  // always follow.
  private static final int LEGACY_CRC_POSITION = BatchFormat.PARTITION_LEADER_EPOCH;
  private static final int LEGACY_HEADER_BYTES =
      BatchFormat.MAGIC + 2 * Byte.BYTES + 2 * Integer.BYTES;

  private final SegmentFile file;
  private final long size;
  private final long baseOffset;
  private final RecordBatch batch = new RecordBatch();
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private long start;
  private int length;

  public BatchWindow(SegmentFile file, long size, long baseOffset) {
    this.file = file;
    this.size = size;
    this.baseOffset = baseOffset;
  }

  public long size() {
    return size;
  }

  /** Returns the batch that the last successful {@link #moveTo} call moved to. */
  public RecordBatch batch() {
    return batch;
  }

  /** Moves to the batch at a position and validates it. Returns the validation error, if any. */
  public Optional<BatchFault> moveTo(long position, long previousLastOffset) {
    load(position, Math.min(BatchFormat.RECORDS, size - position));
    batch.wrap(buffer, (int) (position - start));
    Optional<BatchFault> fault =
        BatchValidator.headerFault(batch, size - position, previousLastOffset);
    if (fault.isEmpty()) {
      fault = relativeOffsetFault();
    }
    if (fault.isPresent()) {
      return fault;
    }
    long bytes = batch.sizeInBytes();
    if (bytes > WINDOW_BYTES && !isCrcValidInFile(position, bytes)) {
      return Optional.of(
          new BatchFault(
              "a batch of " + bytes + " bytes with a valid CRC-32C", "a checksum mismatch"));
    }
    load(position, bytes);
    batch.wrap(buffer, (int) (position - start));
    return BatchValidator.fault(batch, size - position, previousLastOffset);
  }

  /**
   * Moves to the next valid batch after corrupt bytes. Returns its position, or -1 if there is
   * none.
   */
  long findBatchAfter(long position, long previousLastOffset) {
    // First try the position that the corrupt batch's length field points to. A byte-by-byte
    // search could mistake a batch that is embedded in a record value for the next batch.
    long declaredEnd = declaredEnd(position);
    if (declaredEnd > position
        && declaredEnd < size
        && moveTo(declaredEnd, previousLastOffset).isEmpty()) {
      return declaredEnd;
    }
    for (long candidate = position + 1; candidate + BatchFormat.RECORDS <= size; candidate++) {
      load(candidate, BatchFormat.RECORDS);
      if (buffer.get((int) (candidate - start) + BatchFormat.MAGIC) == BatchFormat.MAGIC_V2
          && moveTo(candidate, previousLastOffset).isEmpty()) {
        return candidate;
      }
    }
    return -1;
  }

  /**
   * Returns the magic byte if a valid v0 or v1 message starts at a position. The message's checksum
   * is verified to distinguish it from corrupt data.
   */
  OptionalInt legacyMagic(long position) {
    if (size - position < LEGACY_HEADER_BYTES) {
      return OptionalInt.empty();
    }
    load(position, LEGACY_HEADER_BYTES);
    int index = (int) (position - start);
    int magic = buffer.get(index + BatchFormat.MAGIC);
    int crc = buffer.getInt(index + LEGACY_CRC_POSITION);
    long end = position + BatchFormat.LOG_OVERHEAD + buffer.getInt(index + BatchFormat.LENGTH);
    boolean plausible =
        (magic == 0 || magic == 1) && end >= position + LEGACY_HEADER_BYTES && end <= size;
    long checksumStart = position + BatchFormat.MAGIC;
    return plausible && crc == (int) file.checksum(new CRC32(), checksumStart, end - checksumStart)
        ? OptionalInt.of(magic)
        : OptionalInt.empty();
  }

  /**
   * A message in format v0 or v1. A compressed message carries the offset of its last inner
   * message.
   */
  record LegacyMessage(long lastOffset, long endPosition) {}

  /** Reads the header of a message that {@link #legacyMagic} has validated. */
  LegacyMessage legacyMessage(long position) {
    load(position, LEGACY_HEADER_BYTES);
    int index = (int) (position - start);
    return new LegacyMessage(
        buffer.getLong(index),
        position + BatchFormat.LOG_OVERHEAD + buffer.getInt(index + BatchFormat.LENGTH));
  }

  /** Moves to a position and returns the base offset of the valid batch there, if any. */
  OptionalLong peekBaseOffset(long position, long previousLastOffset) {
    return position < size && moveTo(position, previousLastOffset).isEmpty()
        ? OptionalLong.of(batch.baseOffset())
        : OptionalLong.empty();
  }

  private long declaredEnd(long position) {
    if (size - position < BatchFormat.RECORDS) {
      return -1;
    }
    load(position, BatchFormat.RECORDS);
    return position + batch.wrap(buffer, (int) (position - start)).sizeInBytes();
  }

  private Optional<BatchFault> relativeOffsetFault() {
    long relative = batch.lastOffset() - baseOffset;
    return relative <= Integer.MAX_VALUE
        ? Optional.empty()
        : Optional.of(
            new BatchFault(
                "offsets up to " + (baseOffset + Integer.MAX_VALUE),
                "offset " + batch.lastOffset()));
  }

  private boolean isCrcValidInFile(long position, long bytes) {
    int crc = batch.crc();
    return crc == file.crc32c(position + BatchFormat.ATTRIBUTES, bytes - BatchFormat.ATTRIBUTES);
  }

  /** Loads a byte range into the buffer if necessary. */
  private void load(long position, long bytes) {
    if (position >= start && position + bytes <= start + length) {
      return;
    }
    long capacity = Math.max(bytes, Math.min(WINDOW_BYTES, size - position));
    if (capacity > buffer.capacity()) {
      buffer = ByteBuffer.allocate((int) capacity);
    }
    start = position;
    length = (int) Math.min(buffer.capacity(), size - position);
    file.read(start, length, buffer);
  }
}
