package io.whence.kafka.protocol.read;

import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The batches that one Fetch response returned for a range. They stay compressed until their
 * visible records are read. Not thread-safe.
 */
public final class FetchedSlice implements AutoCloseable {
  private final int rangeIndex;
  private final long endOffset;
  private final Queue<RecordBatch> batches;
  private final Queue<AbortedTransaction> upcomingAborts =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
  private final Set<Long> abortedProducers = new HashSet<>();
  private final BufferSupplier buffers;
  private long position;
  private int lastEpoch;

  /** The reader of the first of {@link #batches}, if that batch has been opened. */
  private @Nullable RecordReader reader;

  /** A failure that is thrown once the records before it have been returned. */
  private @Nullable WhenceException failure;

  FetchedSlice(
      RangeCursor cursor,
      List<RecordBatch> batches,
      List<AbortedTransaction> aborted,
      BufferSupplier buffers) {
    rangeIndex = cursor.rangeIndex;
    endOffset = cursor.range.endOffset();
    position = cursor.offset;
    lastEpoch = cursor.lastEpoch;
    this.batches = new ArrayDeque<>(batches);
    this.buffers = buffers;
    upcomingAborts.addAll(aborted);
  }

  public int rangeIndex() {
    return rangeIndex;
  }

  /** Returns the first offset that has not been read. */
  public long position() {
    return position;
  }

  /** Returns the leader epoch of the batch that ends at or contains the position, or -1. */
  public int lastEpoch() {
    return lastEpoch;
  }

  public boolean hasRemaining() {
    return position < endOffset && !batches.isEmpty();
  }

  /**
   * Returns the next visible records. They occupy about {@code heapBytes}, plus at most one record.
   *
   * @throws WhenceException {@code UNSUPPORTED} if the next record is too large, or {@code
   *     DAMAGED_LOG} if its batch is corrupt
   */
  public List<StoredRecord> read(long heapBytes, Cancellation cancellation) {
    List<StoredRecord> records = new ArrayList<>();
    for (long bytes = 0; failure == null && bytes < heapBytes && hasRemaining(); ) {
      RecordBatch batch = batches.element();
      try {
        StoredRecord record = next(batch, cancellation);
        if (record != null) {
          records.add(record);
          bytes += record.heapBytes();
        }
      } catch (WhenceException e) {
        failure = e;
      } catch (IOException | RuntimeException e) {
        // The codecs throw arbitrary exceptions on malformed input.
        CompressionCodec.forId(batch.compressionType().id).throwIfLibraryFailedToLoad(e);
        failure = corrupt(position, e);
      }
    }
    if (failure != null && records.isEmpty()) {
      throw failure;
    }
    return records;
  }

  static WhenceException corrupt(long offset, Exception cause) {
    return WhenceException.of(
        ErrorReason.DAMAGED_LOG,
        "the broker returned a corrupt batch at offset %s (%s); read from a later offset"
            .formatted(offset, cause.getMessage()),
        "offset",
        offset);
  }

  /** Returns the batch's next record, or moves past the batch and returns null. */
  private @Nullable StoredRecord next(RecordBatch batch, Cancellation cancellation)
      throws IOException {
    if (reader == null) {
      reader = open(batch);
    }
    StoredRecord record = reader == null ? null : reader.next(position, endOffset, cancellation);
    if (record == null) {
      close();
      batches.remove();
    }
    position =
        record == null ? Math.min(batch.nextOffset(), endOffset) : record.stamp().offset() + 1;
    lastEpoch = batch.partitionLeaderEpoch();
    return record;
  }

  /** Returns a reader, or null for a control batch or a batch of an aborted transaction. */
  private @Nullable RecordReader open(RecordBatch batch) throws IOException {
    batch.ensureValid();
    while (!upcomingAborts.isEmpty()
        && upcomingAborts.element().firstOffset() <= batch.lastOffset()) {
      abortedProducers.add(upcomingAborts.remove().producerId());
    }
    if (batch.isControlBatch()) {
      abortedProducers.remove(batch.producerId());
      return null;
    } else if (batch.isTransactional() && abortedProducers.contains(batch.producerId())) {
      return null;
    }
    return batch instanceof DefaultRecordBatch current
        ? new BatchReader(current, buffers)
        : new LegacyBatchReader((AbstractLegacyRecordBatch) batch, buffers);
  }

  /** Frees the codec's native memory. */
  @Override
  public void close() {
    Utils.closeQuietly(reader, "record batch");
    reader = null;
  }
}
