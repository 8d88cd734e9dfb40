package io.whence.record;

import io.whence.model.TimestampType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Copies batches into a buffer without the keys, values and headers of their records. Preserves
 * everything that determines the offsets, timestamps and visibility of records; control batches
 * keep their keys and values. A valid input batch yields a valid output batch. Not thread-safe;
 * reuse an instance to reuse its buffers.
 *
 * <p>The batch header keeps its base and last offset, leader epoch, timestamp type, base and max
 * timestamp, producer, sequence, and the transactional, control and delete horizon flags. The
 * output is uncompressed.
 */
public final class BatchStripper {
  private static final int INITIAL_BYTES = 64 << 10;
  private static final int MAX_RETAINED_BYTES = 4 << 20;

  /**
   * Maximum size of a stripped record: length, attributes, timestamp and offset deltas, key and
   * value lengths, and header count.
   */
  private static final int MAX_RECORD_BYTES = 1 + 1 + 10 + 5 + 3;

  private static final int NULL_LENGTH = -1;

  private final RecordCursor records;
  private final CRC32C crc = new CRC32C();
  private byte[] bytes = new byte[INITIAL_BYTES];
  private ByteBuffer view = ByteBuffer.wrap(bytes);
  private int size;

  /**
   * Creates a stripper. {@code maxDecompressedBytes} limits the decompressed size of each batch.
   */
  public BatchStripper(int maxDecompressedBytes) {
    records = new RecordCursor(maxDecompressedBytes);
  }

  public void clear() {
    size = 0;
    if (bytes.length > MAX_RETAINED_BYTES) {
      resize(INITIAL_BYTES);
    }
  }

  /** Truncates the output to {@code endPosition} bytes. */
  public void truncateTo(int endPosition) {
    if (endPosition < 0 || endPosition > size) {
      throw new IllegalArgumentException("cannot truncate " + size + " bytes to " + endPosition);
    }
    size = endPosition;
  }

  /** Returns the size of the batches written since {@link #clear}. */
  public int sizeInBytes() {
    return size;
  }

  /**
   * Returns the batches written since {@link #clear}, from position to limit. Valid until the
   * stripper is next modified.
   */
  public ByteBuffer bytes() {
    return view.clear().limit(size);
  }

  /**
   * Points {@code batch} at a stripped batch in the output buffer, and returns it.
   *
   * @param position the value of {@link #sizeInBytes} before the batch was stripped
   */
  public RecordBatch wrap(RecordBatch batch, int position) {
    return batch.wrap(view.clear(), position);
  }

  /**
   * Appends a stripped copy of a batch to the output. Does not verify the CRC.
   *
   * @param fromOffset the first offset to keep, which must not exceed the batch's last offset
   * @param sink receives the records that are kept, with offsets relative to the copy's base offset
   * @throws InvalidBatchException if the records are inconsistent with the batch header; the output
   *     is unchanged
   */
  public void strip(RecordBatch batch, long fromOffset, RecordSink sink) {
    strip(batch, fromOffset, batch.lastOffset(), sink);
  }

  /**
   * Strips a batch and also drops the records after {@code lastOffset}, which must be within the
   * batch.
   */
  public void strip(RecordBatch batch, long fromOffset, long lastOffset, RecordSink sink) {
    int start = size;
    long baseOffset = Math.max(batch.baseOffset(), fromOffset);
    try {
      records.reset(batch);
      reserve(BatchFormat.RECORDS);
      size += BatchFormat.RECORDS;
      int count =
          batch.isControl()
              ? copyWithPayload(batch, baseOffset, lastOffset, sink)
              : copyWithoutPayload(batch, baseOffset, lastOffset, sink);
      writeHeader(batch, start, baseOffset, lastOffset, count);
      writeCrc(start);
    } catch (InvalidBatchException e) {
      size = start;
      throw e;
    } finally {
      records.release();
    }
  }

  /**
   * Appends a stripped copy of a data batch, replacing the timestamp of each record. The copy has
   * the timestamp type {@code CreateTime}.
   *
   * @param timestampMs returns the new timestamp for the cursor's current record, or -1 for none
   * @throws InvalidBatchException if the records are inconsistent with the batch header; after any
   *     exception, the output is unchanged
   */
  public void stripWithNewTimestamps(RecordBatch batch, ToLongFunction<RecordCursor> timestampMs) {
    int start = size;
    try {
      records.reset(batch);
      reserve(BatchFormat.RECORDS);
      size += BatchFormat.RECORDS;
      long baseMs = -1;
      long maxMs = -1;
      int count = 0;
      while (records.next()) {
        long ms = timestampMs.applyAsLong(records);
        baseMs = count++ == 0 ? ms : baseMs;
        maxMs = Math.max(maxMs, ms);
        addRecord((int) (records.offset() - batch.baseOffset()), ms - baseMs);
      }
      ByteBuffer out = writeHeader(batch, start, batch.baseOffset(), batch.lastOffset(), count);
      // A delete horizon is stored in place of the base timestamp.
      int clearedFlags = BatchFormat.LOG_APPEND_TIME_BIT | BatchFormat.DELETE_HORIZON_BIT;
      int attributes = out.getShort(start + BatchFormat.ATTRIBUTES) & ~clearedFlags;
      out.putShort(start + BatchFormat.ATTRIBUTES, (short) attributes);
      out.putLong(start + BatchFormat.BASE_TIMESTAMP, baseMs);
      out.putLong(start + BatchFormat.MAX_TIMESTAMP, maxMs);
      writeCrc(start);
    } catch (RuntimeException e) {
      size = start;
      throw e;
    } finally {
      records.release();
    }
  }

  /** Appends a buffer's remaining bytes unchanged. */
  public void copy(ByteBuffer source) {
    reserve(source.remaining());
    source.get(source.position(), bytes, size, source.remaining());
    size += source.remaining();
  }

  private int copyWithoutPayload(
      RecordBatch batch, long baseOffset, long lastOffset, RecordSink sink) {
    // With LogAppendTime, consumers never see the producer's timestamps.
    boolean createTime = batch.timestampType() == TimestampType.CREATE_TIME;
    long baseMs = batch.baseTimestampMs();
    int count = 0;
    while (records.next()) {
      long delta = records.offset() - baseOffset;
      if (delta >= 0 && records.offset() <= lastOffset) {
        long timestampMs = records.timestampMs();
        addRecord((int) delta, createTime ? timestampMs - baseMs : 0);
        sink.accept((int) delta, timestampMs);
        count++;
      }
    }
    return count;
  }

  private void addRecord(int offsetDelta, long timestampDelta) {
    if (bytes.length - size < MAX_RECORD_BYTES) {
      reserve(MAX_RECORD_BYTES);
    }
    byte[] out = bytes;
    int writePosition = size + 1;
    out[writePosition++] = 0; // Attributes (unused).
    writePosition = putVarlong(out, writePosition, timestampDelta);
    writePosition = putVarlong(out, writePosition, offsetDelta);
    out[writePosition++] = 1; // Null key: length -1 in zig-zag encoding.
    out[writePosition++] = 1; // Null value.
    out[writePosition++] = 0; // No headers.
    out[size] = (byte) ((writePosition - size - 1) << 1);
    size = writePosition;
  }

  private int copyWithPayload(
      RecordBatch batch, long baseOffset, long lastOffset, RecordSink sink) {
    boolean createTime = batch.timestampType() == TimestampType.CREATE_TIME;
    int count = 0;
    while (records.next()) {
      long delta = records.offset() - baseOffset;
      if (delta >= 0 && records.offset() <= lastOffset) {
        long timestampDelta = records.timestampMs() - batch.baseTimestampMs();
        addRecord((int) delta, createTime ? timestampDelta : 0, records.key(), records.value());
        sink.accept((int) delta, records.timestampMs());
        count++;
      }
    }
    return count;
  }

  private void addRecord(
      int offsetDelta, long timestampDelta, byte @Nullable [] key, byte @Nullable [] value) {
    int fieldBytes = sizeOf(key) + sizeOf(value);
    reserve(2 * MAX_RECORD_BYTES + fieldBytes);
    // Reserve space for the longest length prefix; unused bytes are removed afterwards.
    int bodyStart = size + 5;
    int writePosition = bodyStart;
    bytes[writePosition++] = 0;
    writePosition = putVarlong(bytes, writePosition, timestampDelta);
    writePosition = putVarlong(bytes, writePosition, offsetDelta);
    writePosition = putField(writePosition, key);
    writePosition = putField(writePosition, value);
    bytes[writePosition++] = 0;
    int bodyBytes = writePosition - bodyStart;
    int lengthEnd = putVarlong(bytes, size, bodyBytes);
    System.arraycopy(bytes, bodyStart, bytes, lengthEnd, bodyBytes);
    size = lengthEnd + bodyBytes;
  }

  private static int sizeOf(byte @Nullable [] field) {
    return field == null ? 0 : field.length;
  }

  private int putField(int position, byte @Nullable [] field) {
    if (field == null) {
      return putVarlong(bytes, position, NULL_LENGTH);
    }
    int writePosition = putVarlong(bytes, position, field.length);
    System.arraycopy(field, 0, bytes, writePosition, field.length);
    return writePosition + field.length;
  }

  /**
   * Writes a zig-zag varlong. Also used for varints, because the two encodings are identical for
   * values in the int range.
   */
  private static int putVarlong(byte[] out, int position, long value) {
    int writePosition = position;
    long rest = (value << 1) ^ (value >> 63);
    while ((rest & ~0x7FL) != 0) {
      out[writePosition++] = (byte) ((rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    out[writePosition++] = (byte) rest;
    return writePosition;
  }

  private ByteBuffer writeHeader(
      RecordBatch batch, int start, long baseOffset, long lastOffset, int recordCount) {
    ByteBuffer out = view.clear();
    out.put(start, batch.buffer(), batch.position(), BatchFormat.RECORDS);
    int attributes = out.getShort(start + BatchFormat.ATTRIBUTES) & ~BatchFormat.CODEC_MASK;
    out.putShort(start + BatchFormat.ATTRIBUTES, (short) attributes);
    out.putLong(start + BatchFormat.BASE_OFFSET, baseOffset);
    out.putInt(start + BatchFormat.LENGTH, size - start - BatchFormat.LOG_OVERHEAD);
    out.putInt(start + BatchFormat.LAST_OFFSET_DELTA, Math.toIntExact(lastOffset - baseOffset));
    out.putInt(start + BatchFormat.RECORD_COUNT, recordCount);
    int shift = (int) (baseOffset - batch.baseOffset());
    if (batch.baseSequence() >= 0) {
      // Sequence numbers wrap to 0 after Integer.MAX_VALUE.
      out.putInt(
          start + BatchFormat.BASE_SEQUENCE, (batch.baseSequence() + shift) & Integer.MAX_VALUE);
    }
    return out;
  }

  private void writeCrc(int start) {
    crc.reset();
    crc.update(bytes, start + BatchFormat.ATTRIBUTES, size - start - BatchFormat.ATTRIBUTES);
    view.putInt(start + BatchFormat.CRC, (int) crc.getValue());
  }

  private void reserve(int count) {
    int requiredBytes = Math.addExact(size, count);
    if (requiredBytes > bytes.length) {
      long doubled = Math.min(2L * bytes.length, Integer.MAX_VALUE - 8);
      resize((int) Math.max(doubled, requiredBytes));
    }
  }

  private void resize(int capacity) {
    bytes = Arrays.copyOf(bytes, capacity);
    view = ByteBuffer.wrap(bytes);
  }
}
