package io.whence.kafka.protocol.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.record.SourceRecord;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses a batch one record at a time, so that the batch's decompressed size does not matter.
 * Kafka's own iterator is unsuitable, because it allocates any number of headers, and cannot skip a
 * record that is too large. {@link io.whence.record.RecordCursor} shows the layout. Not
 * thread-safe.
 */
final class BatchReader implements RecordReader {
  private final DefaultRecordBatch batch;
  private final TimestampType timestampType;
  private final InputStream in;
  private int remainingRecords;

  /** The current record's declared size, less the sizes of the fields that have been read. */
  private long remainingBytes;

  BatchReader(DefaultRecordBatch batch, BufferSupplier buffers) {
    this.batch = batch;
    timestampType = timestampType(batch);
    remainingRecords = batch.countOrNull();
    // A batch that compaction emptied may keep its codec, but has nothing to decompress.
    in = remainingRecords == 0 ? InputStream.nullInputStream() : batch.recordInputStream(buffers);
  }

  static TimestampType timestampType(RecordBatch batch) {
    return batch.timestampType() == org.apache.kafka.common.record.TimestampType.LOG_APPEND_TIME
        ? TimestampType.LOG_APPEND_TIME
        : TimestampType.CREATE_TIME;
  }

  @Override
  public @Nullable StoredRecord next(long startOffset, long endOffset, Cancellation cancellation)
      throws IOException {
    while (remainingRecords > 0) {
      remainingRecords--;
      int size = ByteUtils.readVarint(in);
      remainingBytes = size;
      if (in.read() < 0) { // Attributes (unused).
        throw new EOFException("the batch ends before its last record");
      }
      long createTimeMs = batch.baseTimestamp() + ByteUtils.readVarlong(in);
      long offset = batch.baseOffset() + ByteUtils.readVarint(in);
      if (offset >= endOffset) {
        return null;
      } else if (offset >= startOffset) {
        long timestampMs =
            timestampType == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : createTimeMs;
        return readFields(
            new RecordStamp(offset, timestampMs, timestampType, batch.partitionLeaderEpoch()),
            size);
      }
      cancellation.check();
      skipFields();
    }
    return null;
  }

  private StoredRecord readFields(RecordStamp stamp, int size) throws IOException {
    StoredRecord.requireReadable(stamp.offset(), size, 0);
    byte[] key = readField();
    byte[] value = readField();
    int headerCount = ByteUtils.readVarint(in);
    StoredRecord.requireReadable(stamp.offset(), size, headerCount);
    List<SourceRecord.Header> headers = headerCount == 0 ? List.of() : new ArrayList<>(headerCount);
    for (int i = 0; i < headerCount; i++) {
      byte[] name = readField();
      if (name == null) {
        throw new IOException("a header has no key");
      }
      headers.add(new SourceRecord.Header(new String(name, UTF_8), readField()));
    }
    return new StoredRecord(stamp, key, value, headers);
  }

  private byte @Nullable [] readField() throws IOException {
    int length = readLength();
    if (length < 0) {
      return null;
    }
    byte[] bytes = new byte[length];
    if (in.readNBytes(bytes, 0, length) < length) {
      throw new EOFException("the batch ends within a record");
    }
    return bytes;
  }

  private void skipFields() throws IOException {
    in.skipNBytes(readLength());
    in.skipNBytes(readLength());
    for (long fields = 2L * ByteUtils.readVarint(in); fields > 0; fields--) {
      in.skipNBytes(readLength());
    }
  }

  /** Reads a field's length, which is negative for null. */
  private int readLength() throws IOException {
    int length = ByteUtils.readVarint(in);
    remainingBytes -= Math.max(0, length);
    if (remainingBytes < 0) {
      throw new IOException("a field is longer than its record");
    }
    return length;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
