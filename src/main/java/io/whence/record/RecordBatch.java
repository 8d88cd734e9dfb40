package io.whence.record;

import io.whence.model.TimestampType;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A reusable view of one record batch in a buffer. The view can be pointed at another batch without
 * allocating. It never modifies the buffer's contents, position or limit. Not thread-safe.
 *
 * <p>This class does not validate the batch; for that, use {@link BatchValidator}. Reading a
 * malformed batch returns wrong values or throws {@link IndexOutOfBoundsException}.
 */
public final class RecordBatch {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final CRC32C crc = new CRC32C();
  private ByteBuffer buffer = EMPTY;
  private ByteBuffer crcBuffer = EMPTY;
  private int position;

  /**
   * Points this view at a batch.
   *
   * @param buffer a big-endian buffer
   * @param position the position of the batch in the buffer
   * @return this view
   */
  public RecordBatch wrap(ByteBuffer buffer, int position) {
    if (isOtherBuffer(buffer)) {
      this.buffer = buffer;
      // Computing the CRC moves the buffer's position, so use a duplicate.
      crcBuffer = buffer.duplicate();
    }
    this.position = position;
    return this;
  }

  @SuppressWarnings("ReferenceEquality") // Buffer identity matters, not contents.
  private boolean isOtherBuffer(ByteBuffer other) {
    return buffer != other;
  }

  /** Returns where in the buffer the batch starts. */
  public int position() {
    return position;
  }

  /** Returns the base offset. Compaction may have removed the record at this offset. */
  public long baseOffset() {
    return buffer.getLong(position + BatchFormat.BASE_OFFSET);
  }

  /** Returns the last offset, inclusive. Compaction may have removed the record at this offset. */
  public long lastOffset() {
    return baseOffset() + lastOffsetDelta();
  }

  public long nextOffset() {
    return lastOffset() + 1;
  }

  public int lastOffsetDelta() {
    return buffer.getInt(position + BatchFormat.LAST_OFFSET_DELTA);
  }

  /**
   * Returns the size including the header. It is a long because a corrupt length could overflow an
   * int.
   */
  public long sizeInBytes() {
    return (long) length() + BatchFormat.LOG_OVERHEAD;
  }

  /** Returns the leader epoch in which the batch was written; negative if unknown. */
  public int partitionLeaderEpoch() {
    return buffer.getInt(position + BatchFormat.PARTITION_LEADER_EPOCH);
  }

  public byte magic() {
    return buffer.get(position + BatchFormat.MAGIC);
  }

  /** Returns the CRC-32C stored in the header. */
  public int crc() {
    return buffer.getInt(position + BatchFormat.CRC);
  }

  /** Computes the CRC-32C. The whole batch must be in the buffer. */
  public int computeCrc() {
    int end = Math.toIntExact(position + sizeInBytes());
    crc.reset();
    crc.update(crcBuffer.clear().limit(end).position(position + BatchFormat.ATTRIBUTES));
    return (int) crc.getValue();
  }

  public boolean isCrcValid() {
    return crc() == computeCrc();
  }

  /**
   * Returns the compression codec.
   *
   * @throws InvalidBatchException if the codec is unknown
   */
  public CompressionCodec codec() {
    return CompressionCodec.forId(attributes() & BatchFormat.CODEC_MASK);
  }

  public TimestampType timestampType() {
    return hasAttribute(BatchFormat.LOG_APPEND_TIME_BIT)
        ? TimestampType.LOG_APPEND_TIME
        : TimestampType.CREATE_TIME;
  }

  public boolean isTransactional() {
    return hasAttribute(BatchFormat.TRANSACTIONAL_BIT);
  }

  public boolean isControl() {
    return hasAttribute(BatchFormat.CONTROL_BIT);
  }

  /** Returns the base of the records' timestamp deltas, in epoch ms. */
  public long baseTimestampMs() {
    return buffer.getLong(position + BatchFormat.BASE_TIMESTAMP);
  }

  /** Returns the largest timestamp that the batch had when written, in epoch ms; -1 for none. */
  public long maxTimestampMs() {
    return buffer.getLong(position + BatchFormat.MAX_TIMESTAMP);
  }

  /** Returns the producer ID, or a negative value if there is none. */
  public long producerId() {
    return buffer.getLong(position + BatchFormat.PRODUCER_ID);
  }

  /** Returns the producer epoch, or a negative value if there is none. */
  public short producerEpoch() {
    return buffer.getShort(position + BatchFormat.PRODUCER_EPOCH);
  }

  /** Returns the sequence number of the first record; negative for none. */
  public int baseSequence() {
    return buffer.getInt(position + BatchFormat.BASE_SEQUENCE);
  }

  /** Returns the number of records, which is 0 if compaction removed them all. */
  public int recordCount() {
    return buffer.getInt(position + BatchFormat.RECORD_COUNT);
  }

  /** Returns a slice of the buffer that holds exactly this batch. */
  public ByteBuffer bytes() {
    return buffer.slice(position, Math.toIntExact(sizeInBytes()));
  }

  int length() {
    return buffer.getInt(position + BatchFormat.LENGTH);
  }

  ByteBuffer buffer() {
    return buffer;
  }

  int remainingBytes() {
    return buffer.limit() - position;
  }

  private int attributes() {
    return buffer.getShort(position + BatchFormat.ATTRIBUTES);
  }

  boolean hasAttribute(int bit) {
    return (attributes() & bit) != 0;
  }
}
