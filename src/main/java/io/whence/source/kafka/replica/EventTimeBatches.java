package io.whence.source.kafka.replica;

import io.whence.decode.EventTimeExtractor;
import io.whence.log.follower.FollowPosition;
import io.whence.record.BatchFormat;
import io.whence.record.BatchStripper;
import io.whence.record.BatchValidator;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.nio.ByteBuffer;

/**
 * Replaces the timestamps of fetched records with their event times (times extracted from the key,
 * value or a header), before a replica stores them. It runs outside the log's lock, because it can
 * wait for the Schema Registry. Thread-safe.
 *
 * <p>Invariant: every batch is converted, except for transaction markers and corrupt batches. The
 * log rejects corrupt batches when they are appended.
 */
public final class EventTimeBatches {
  private static final ThreadLocal<BatchStripper> STRIPPER =
      ThreadLocal.withInitial(() -> new BatchStripper(RecordCursor.MAX_DECOMPRESSED_BYTES));

  private final EventTimeExtractor extractor;

  public EventTimeBatches(EventTimeExtractor extractor) {
    this.extractor = extractor;
  }

  /**
   * Returns a copy of the batches that has event times as timestamps, and no keys, values or
   * headers. The result is valid until this thread's next call, and {@code fetched} stays
   * unchanged.
   *
   * @throws io.whence.model.WhenceException {@code REGISTRY_UNAVAILABLE} if a schema cannot be
   *     fetched
   */
  ByteBuffer convert(ByteBuffer fetched) {
    BatchStripper out = STRIPPER.get();
    out.clear();
    ByteBuffer in = fetched.slice();
    RecordBatch batch = new RecordBatch();
    int position = 0;
    while (in.limit() - position >= BatchFormat.RECORDS) {
      long size = batch.wrap(in, position).sizeInBytes();
      if (size < BatchFormat.RECORDS || size > in.limit() - position) {
        break;
      }
      if (!tryReplaceTimestamps(batch, out)) {
        out.copy(in.slice(position, (int) size));
      }
      position += (int) size;
    }
    // Also copy the header of a trailing partial batch, because the log uses that header to
    // validate the last complete batch.
    out.copy(in.slice(position, Math.min(in.limit() - position, BatchFormat.RECORDS)));
    return out.bytes();
  }

  private boolean tryReplaceTimestamps(RecordBatch batch, BatchStripper out) {
    if (BatchValidator.fault(batch, batch.sizeInBytes(), FollowPosition.NO_EPOCH).isPresent()
        || batch.isControl()) {
      return false;
    }
    try {
      out.stripWithNewTimestamps(batch, this::timestampMs);
      return true;
    } catch (InvalidBatchException e) {
      // The caller passes the batch on unchanged. The log then fails on the same record when it
      // appends the batch, and reports the corruption.
      return false;
    }
  }

  private long timestampMs(RecordCursor record) {
    return extractor.extract(record).timestampMs();
  }
}
