package io.whence.kafka.protocol.read;

import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.RecordStamp;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/** Reads a message set in the formats from before Kafka 0.11. Not thread-safe. */
final class LegacyBatchReader implements RecordReader {
  private final AbstractLegacyRecordBatch batch;
  private final Iterator<Record> records;

  LegacyBatchReader(AbstractLegacyRecordBatch batch, BufferSupplier buffers) throws IOException {
    // Kafka decompresses such a batch all at once, so it counts as one record.
    StoredRecord.requireReadable(batch.lastOffset(), decompressedSize(batch, buffers), 0);
    this.batch = batch;
    records = batch.iterator();
  }

  private static long decompressedSize(AbstractLegacyRecordBatch batch, BufferSupplier buffers)
      throws IOException {
    if (!batch.isCompressed()) {
      return batch.sizeInBytes();
    }
    Compression codec = Compression.of(batch.compressionType()).build();
    try (InputStream in = codec.wrapForInput(batch.value(), batch.magic(), buffers)) {
      return in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Override
  public @Nullable StoredRecord next(long startOffset, long endOffset, Cancellation cancellation) {
    while (records.hasNext()) {
      Record record = records.next();
      if (record.offset() >= startOffset && record.offset() < endOffset) {
        return new StoredRecord(
            new RecordStamp(
                record.offset(), record.timestamp(), BatchReader.timestampType(batch), -1),
            Utils.toNullableArray(record.key()),
            Utils.toNullableArray(record.value()),
            List.of());
      }
    }
    return null;
  }

  @Override
  public void close() {}
}
