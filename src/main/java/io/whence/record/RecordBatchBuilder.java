package io.whence.record;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Encodes records into batches that pass Kafka's validation. Stateless.
 *
 * <p>A new batch has base offset 0 and no leader epoch. The CRC does not cover these fields, so
 * they can be set later, when the log assigns offsets, without recomputing it.
 */
public final class RecordBatchBuilder {
  private static final int NO_EPOCH = -1;
  private static final int NO_PRODUCER = -1;
  private static final long NO_TIMESTAMP = -1;

  private RecordBatchBuilder() {}

  /**
   * Encodes a CreateTime batch.
   *
   * @param records at least one record
   * @param defaultTimestampMs the timestamp for records without one, in epoch milliseconds;
   *     negative for none
   * @return a heap buffer that contains the batch between position 0 and its limit
   */
  public static ByteBuffer buildWithCreateTime(
      List<SourceRecord> records, CompressionCodec codec, long defaultTimestampMs) {
    long baseTimestampMs = timestampOf(requireNonEmpty(records).get(0), defaultTimestampMs);
    long maxTimestampMs = NO_TIMESTAMP;
    RecordEncoder encoder = new RecordEncoder(estimateSize(records));
    for (int i = 0; i < records.size(); i++) {
      SourceRecord record = records.get(i);
      long timestampMs = timestampOf(record, defaultTimestampMs);
      maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
      // The delta may overflow, but adding it to the base timestamp still gives the right value.
      encoder.append(i, timestampMs - baseTimestampMs, record);
    }
    ByteBuffer batch = compress(encoder.array(), encoder.size(), codec);
    batch.putLong(BatchFormat.BASE_TIMESTAMP, baseTimestampMs);
    batch.putLong(BatchFormat.MAX_TIMESTAMP, maxTimestampMs);
    return completeHeader(batch, codec.id(), records.size());
  }

  /**
   * Encodes a LogAppendTime batch, dropping the records' own timestamps.
   *
   * @param records at least one record
   * @param appendTimestampMs the append time in epoch milliseconds, not negative
   * @return a heap buffer that contains the batch between position 0 and its limit
   */
  public static ByteBuffer buildWithLogAppendTime(
      List<SourceRecord> records, CompressionCodec codec, long appendTimestampMs) {
    if (appendTimestampMs < 0) {
      throw new IllegalArgumentException("append timestamp " + appendTimestampMs + " is negative");
    }
    RecordEncoder encoder = new RecordEncoder(estimateSize(requireNonEmpty(records)));
    for (int i = 0; i < records.size(); i++) {
      encoder.append(i, 0, records.get(i));
    }
    ByteBuffer batch = compress(encoder.array(), encoder.size(), codec);
    batch.putLong(BatchFormat.BASE_TIMESTAMP, appendTimestampMs);
    batch.putLong(BatchFormat.MAX_TIMESTAMP, appendTimestampMs);
    return completeHeader(batch, codec.id() | BatchFormat.LOG_APPEND_TIME_BIT, records.size());
  }

  /**
   * Sets the base offset and leader epoch.
   *
   * @param batch a buffer with the batch at index 0; its position and limit are not changed
   * @param leaderEpoch -1 for none
   */
  public static void assignOffsets(ByteBuffer batch, long baseOffset, int leaderEpoch) {
    batch.putLong(BatchFormat.BASE_OFFSET, baseOffset);
    batch.putInt(BatchFormat.PARTITION_LEADER_EPOCH, leaderEpoch);
  }

  /** Sets the producer ID, epoch and base sequence for idempotent writes, and updates the CRC. */
  public static void assignProducer(
      ByteBuffer batch, long producerId, short epoch, int baseSequence) {
    batch.putLong(BatchFormat.PRODUCER_ID, producerId);
    batch.putShort(BatchFormat.PRODUCER_EPOCH, epoch);
    batch.putInt(BatchFormat.BASE_SEQUENCE, baseSequence);
    batch.putInt(BatchFormat.CRC, new RecordBatch().wrap(batch, 0).computeCrc());
  }

  private static List<SourceRecord> requireNonEmpty(List<SourceRecord> records) {
    if (records.isEmpty()) {
      throw new IllegalArgumentException("records: a batch needs at least one record");
    }
    return records;
  }

  private static long timestampOf(SourceRecord record, long defaultTimestampMs) {
    return record.timestampMs() >= 0
        ? record.timestampMs()
        : Math.max(defaultTimestampMs, NO_TIMESTAMP);
  }

  private static int estimateSize(List<SourceRecord> records) {
    int size = 0;
    for (SourceRecord record : records) {
      byte[] key = record.key();
      byte[] value = record.value();
      int fieldBytes = (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
      for (int i = 0; i < record.headers().size(); i++) {
        SourceRecord.Header header = record.headers().get(i);
        byte[] headerValue = header.value();
        fieldBytes += 4 + header.key().length() + (headerValue == null ? 0 : headerValue.length);
      }
      size = Math.addExact(size, fieldBytes + 32);
    }
    return size;
  }

  /**
   * Compresses records.
   *
   * @param bytes an array with space reserved for the batch header, followed by the records
   * @param size the number of bytes in use
   * @return a buffer with space reserved for the batch header, followed by the compressed records
   * @throws io.whence.model.WhenceException {@code UNSUPPORTED} if the codec's library cannot be
   *     loaded
   */
  static ByteBuffer compress(byte[] bytes, int size, CompressionCodec codec) {
    if (codec == CompressionCodec.NONE) {
      return ByteBuffer.wrap(bytes, 0, size).slice();
    }
    int recordBytes = size - BatchFormat.RECORDS;
    ByteBufferOutputStream out = new ByteBufferOutputStream(BatchFormat.RECORDS + recordBytes / 2);
    out.position(BatchFormat.RECORDS);
    try (OutputStream compressor = codec.compression().wrapForOutput(out, BatchFormat.MAGIC_V2)) {
      compressor.write(bytes, BatchFormat.RECORDS, recordBytes);
    } catch (IOException e) {
      throw new UncheckedIOException("compressing to memory failed", e);
    } catch (RuntimeException | LinkageError e) {
      codec.throwIfLibraryFailedToLoad(e);
      throw e;
    }
    return out.buffer().flip();
  }

  private static ByteBuffer completeHeader(ByteBuffer batch, int attributes, int recordCount) {
    assignOffsets(batch, 0, NO_EPOCH);
    batch.putInt(BatchFormat.LENGTH, batch.limit() - BatchFormat.LOG_OVERHEAD);
    batch.put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2);
    batch.putShort(BatchFormat.ATTRIBUTES, (short) attributes);
    batch.putInt(BatchFormat.LAST_OFFSET_DELTA, recordCount - 1);
    batch.putLong(BatchFormat.PRODUCER_ID, NO_PRODUCER);
    batch.putShort(BatchFormat.PRODUCER_EPOCH, (short) NO_PRODUCER);
    batch.putInt(BatchFormat.BASE_SEQUENCE, NO_PRODUCER);
    batch.putInt(BatchFormat.RECORD_COUNT, recordCount);
    batch.putInt(BatchFormat.CRC, new RecordBatch().wrap(batch, 0).computeCrc());
    return batch;
  }
}
