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
 * <p>Invariant: a batch keeps its record timestamps only if it is a transaction marker, or if the
 * log will reject it as corrupt.
 */
public final class EventTimeBatches {
  private static final ThreadLocal<BatchStripper> STRIPPER =
      ThreadLocal.withInitial(() -> new BatchStripper(RecordCursor.MAX_DECOMPRESSED_BYTES));

  private final EventTimeExtractor extractor;

  public EventTimeBatches(EventTimeExtractor extractor) {
    this.extractor = extractor;
  }

  /**
   * Returns the batches without keys, values and headers. The result is valid until this thread's
   * next call, and {@code fetched} stays unchanged.
   *
   * @throws io.whence.model.WhenceException {@code REGISTRY_UNAVAILABLE} if a schema cannot be
   *     fetched
   */
  ByteBuffer convert(ByteBuffer fetched) {
    BatchStripper out = STRIPPER.get();
    out.clear();
    ByteBuffer in = fetched.slice();
    RecordBatch batch = new RecordBatch();
    int at = 0;
    while (in.limit() - at >= BatchFormat.RECORDS) {
      long size = batch.wrap(in, at).sizeInBytes();
      if (size < BatchFormat.RECORDS || size > in.limit() - at) {
        break;
      }
      if (!restamp(batch, out)) {
        out.copy(in.slice(at, (int) size));
      }
      at += (int) size;
    }
    // The log validates the last complete batch against the header that follows it.
    out.copy(in.slice(at, Math.min(in.limit() - at, BatchFormat.RECORDS)));
    return out.bytes();
  }

  private boolean restamp(RecordBatch batch, BatchStripper out) {
    if (BatchValidator.fault(batch, batch.sizeInBytes(), FollowPosition.NO_EPOCH).isPresent()
        || batch.isControl()) {
      return false;
    }
    try {
      out.restamp(batch, this::timestampMs);
      return true;
    } catch (InvalidBatchException e) {
      // Appending the unchanged batch fails on the same record, which reports the corruption.
      return false;
    }
  }

  private long timestampMs(RecordCursor record) {
    return extractor.extract(record).timestampMs();
  }
}
