package io.whence.record;

import io.whence.model.Cancellation;
import io.whence.model.TimestampType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A reusable cursor over the records of a batch. Keys, values and headers are decoded only on
 * demand, so iterating allocates no memory except for decompression. The cursor verifies that
 * record offsets increase and are within the batch's offset range. Not thread-safe.
 *
 * <p>Record layout:
 *
 * <pre>
 *   varint length of the rest, int8 attributes, varlong timestamp delta, varint offset delta,
 *   varint key length (-1 null), key, varint value length (-1 null), value,
 *   varint header count, per header: varint key length, key, varint value length (-1 null), value
 * </pre>
 *
 * Malformed bytes cause an {@link InvalidBatchException}, after which the cursor can be reset to
 * another batch. Every {@link #reset} must be followed by {@link #release}, even after a failure.
 * Do not block between the two calls, because only one thread at a time may decompress a large
 * batch and other threads may be waiting.
 */
public final class RecordCursor {
  /** The maximum decompressed size of a batch that is read from a log. */
  public static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

  private static final int NO_RECORD = -1;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final Decompressor decompressor;
  private final RecordInput in = new RecordInput();
  private int batchDataEnd;
  private int remainingRecords;
  private int recordCount;
  private long baseOffset;
  private int lastOffsetDelta;
  private long baseTimestampMs;
  private long maxTimestampMs;
  private boolean logAppendTime;

  private int offsetDelta;
  private long timestampMs;
  private int fieldsPosition = NO_RECORD;
  private int recordStart;
  private int recordEnd;

  /** Creates a cursor. {@code maxDecompressedBytes} limits the decompressed size of each batch. */
  public RecordCursor(int maxDecompressedBytes) {
    this(new Decompressor(maxDecompressedBytes));
  }

  RecordCursor(Decompressor decompressor) {
    this.decompressor = decompressor;
  }

  /** Like {@link #reset(RecordBatch, Cancellation)}, without cancellation. */
  public void reset(RecordBatch batch) {
    reset(batch, Cancellation.NONE);
  }

  /**
   * Positions the cursor before the first record of a batch. The batch's bytes must not change
   * while the cursor is in use, but the {@code batch} object may be pointed at another batch.
   *
   * @param cancellation cancels the wait for a permit to decompress a large batch
   * @throws InvalidBatchException if the header is malformed or the records do not decompress; the
   *     CRC is not verified
   * @throws io.whence.model.WhenceException if decompression fails for a reason other than invalid
   *     data, such as insufficient heap
   */
  public void reset(RecordBatch batch, Cancellation cancellation) {
    release();
    Optional<BatchFault> fault = BatchValidator.headerFault(batch);
    if (fault.isPresent()) {
      throw fault.get().asException();
    }
    if (batch.recordCount() < 0) {
      throw new InvalidBatchException("expected a record count, found " + batch.recordCount());
    }
    openRecords(batch, cancellation);
    baseOffset = batch.baseOffset();
    lastOffsetDelta = batch.lastOffsetDelta();
    baseTimestampMs = batch.baseTimestampMs();
    maxTimestampMs = batch.maxTimestampMs();
    logAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    recordCount = batch.recordCount();
    remainingRecords = recordCount;
    offsetDelta = -1;
  }

  /** Detaches from the batch, and frees the decompression buffer if the batch was large. */
  public void release() {
    remainingRecords = 0;
    fieldsPosition = NO_RECORD;
    open(EMPTY, 0, 0);
    decompressor.release();
  }

  private void openRecords(RecordBatch batch, Cancellation cancellation) {
    CompressionCodec codec = batch.codec();
    int start = batch.position() + BatchFormat.RECORDS;
    int size = (int) batch.sizeInBytes() - BatchFormat.RECORDS;
    // A batch that compaction emptied may keep its codec, but has nothing to decompress.
    if (codec == CompressionCodec.NONE || size == 0) {
      open(batch.buffer(), start, start + size);
    } else {
      ByteBuffer records =
          decompressor.decompress(codec, batch.buffer().slice(start, size), cancellation);
      open(records, 0, decompressor.size());
    }
  }

  private void open(ByteBuffer data, int start, int end) {
    in.open(data, start, end);
    recordEnd = start;
    batchDataEnd = end;
  }

  /**
   * Advances to the next record.
   *
   * @return false at the end of the batch
   * @throws InvalidBatchException if the record is malformed or bytes follow the last record
   */
  public boolean next() {
    in.setWindow(recordEnd, batchDataEnd);
    fieldsPosition = NO_RECORD;
    if (remainingRecords == 0) {
      requireEndOfRecords();
      return false;
    }
    remainingRecords--;
    if (in.remaining() == 0) {
      throw new InvalidBatchException(
          "expected " + recordCount + " records, found " + (recordCount - remainingRecords - 1));
    }
    recordStart = recordEnd;
    int length = in.readLength("record");
    recordEnd = in.position() + length;
    in.setWindow(in.position(), recordEnd);
    in.readByte(); // Attributes (unused).
    long timestampDelta = in.readVarlong();
    timestampMs = logAppendTime ? maxTimestampMs : baseTimestampMs + timestampDelta;
    setOffsetDelta(in.readVarint());
    fieldsPosition = in.position();
    return true;
  }

  private void requireEndOfRecords() {
    if (in.remaining() != 0) {
      throw new InvalidBatchException(
          "expected the end after " + recordCount + " records, found " + in.remaining() + " bytes");
    }
  }

  private void setOffsetDelta(int delta) {
    if (delta <= offsetDelta || delta > lastOffsetDelta) {
      throw new InvalidBatchException(
          "expected an offset delta of "
              + (offsetDelta + 1)
              + " to "
              + lastOffsetDelta
              + ", found "
              + delta);
    }
    offsetDelta = delta;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /** Returns the timestamp of the record in epoch milliseconds; negative when it has none. */
  public long timestampMs() {
    return timestampMs;
  }

  /** Returns a copy of the key, or null if the record has no key. */
  public byte @Nullable [] key() {
    seekToKey();
    return readNullable("key");
  }

  /** Returns a copy of the value, or null if the record has no value. */
  public byte @Nullable [] value() {
    seekToKey();
    skipNullable("key");
    return readNullable("value");
  }

  /** Returns the number of headers, without decoding them. */
  public int headerCount() {
    // A corrupt count can be huge, and is reported when the headers are decoded.
    return Math.min(readHeaderCount(), in.remaining() / 2);
  }

  private int readHeaderCount() {
    seekToKey();
    skipNullable("key");
    skipNullable("value");
    int count = in.readVarint();
    if (count < 0) {
      throw new InvalidBatchException("expected a header count, found " + count);
    }
    return count;
  }

  /** Returns the headers, in order; unmodifiable. */
  public List<SourceRecord.Header> headers() {
    int count = readHeaderCount();
    List<SourceRecord.Header> headers = new ArrayList<>(Math.min(count, in.remaining() / 2));
    for (int i = 0; i < count; i++) {
      byte[] key = in.readBytes(in.readLength("header key"));
      headers.add(
          new SourceRecord.Header(
              new String(key, StandardCharsets.UTF_8), readNullable("header value")));
    }
    if (in.remaining() != 0) {
      throw new InvalidBatchException(
          "expected the end of a record after its headers, found " + in.remaining() + " bytes");
    }
    return List.copyOf(headers);
  }

  /** Returns the decompressed size of the current record. */
  public int sizeInBytes() {
    requireRecord();
    return recordEnd - recordStart;
  }

  /** Returns the decompressed size of the records after the current one. */
  int remainingBytes() {
    return batchDataEnd - recordEnd;
  }

  /** Copies the encoded record. Its deltas remain relative to its batch header. */
  void copyTo(byte[] target, int position) {
    requireRecord();
    in.copy(recordStart, recordEnd, target, position);
  }

  private void seekToKey() {
    requireRecord();
    in.setWindow(fieldsPosition, recordEnd);
  }

  private void requireRecord() {
    if (fieldsPosition == NO_RECORD) {
      throw new IllegalStateException("the cursor is not on a record");
    }
  }

  private byte @Nullable [] readNullable(String fieldName) {
    int length = in.readNullableLength(fieldName);
    return length < 0 ? null : in.readBytes(length);
  }

  private void skipNullable(String fieldName) {
    in.skip(Math.max(0, in.readNullableLength(fieldName)));
  }
}
