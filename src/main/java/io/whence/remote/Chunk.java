package io.whence.remote;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.RecordStamp;
import io.whence.model.WhenceException;
import io.whence.record.BatchFault;
import io.whence.record.BatchFormat;
import io.whence.record.BatchValidator;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The complete, validated record batches that one Fetch response returned for a partition. A batch
 * is <i>visible</i> unless it is a control batch or belongs to an aborted transaction. Not
 * thread-safe.
 */
final class Chunk {
  private final ByteBuffer bytes;
  private final RecordBatch batch = new RecordBatch();
  private final List<Integer> visiblePositions = new ArrayList<>();
  private long startOffset;
  private long endOffset;
  private int size;

  Chunk(FetchedBatches fetched) {
    bytes = fetched.bytes();
    startOffset = fetched.fetchOffset();
    endOffset = startOffset;
    Queue<FetchedBatches.Aborted> aborted =
        new PriorityQueue<>(Comparator.comparingLong(FetchedBatches.Aborted::firstOffset));
    aborted.addAll(fetched.aborted());
    Set<Long> abortedProducers = new HashSet<>();
    while (nextBatch()) {
      while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
        abortedProducers.add(aborted.remove().producerId());
      }
      if (batch.isControl()) {
        abortedProducers.remove(batch.producerId());
      } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
        visiblePositions.add(size);
      }
      startOffset = Math.min(startOffset, batch.baseOffset());
      endOffset = Math.max(endOffset, batch.nextOffset());
      size += (int) batch.sizeInBytes();
    }
  }

  private boolean nextBatch() {
    int remaining = bytes.limit() - size;
    if (remaining <= BatchFormat.MAGIC || batch.wrap(bytes, size).sizeInBytes() > remaining) {
      return false;
    }
    Optional<BatchFault> fault = BatchValidator.fault(batch, remaining, -1);
    if (fault.isPresent() && size == 0) {
      throw WhenceException.of(
          batch.magic() < BatchFormat.MAGIC_V2
              ? ErrorReason.UNSUPPORTED_FORMAT
              : ErrorReason.DAMAGED_LOG,
          "the leader returned an unreadable batch at offset " + endOffset + ": " + fault.get());
    }
    return fault.isEmpty();
  }

  int sizeBytes() {
    return size;
  }

  long startOffset() {
    return startOffset;
  }

  long endOffset() {
    return endOffset;
  }

  long offsetCount() {
    return endOffset - startOffset;
  }

  boolean covers(long offset) {
    return startOffset <= offset && offset < endOffset;
  }

  int visibleBatchCount() {
    return visiblePositions.size();
  }

  /**
   * Passes the visible records to a scan, if the next offset that the scan needs is within this
   * chunk.
   */
  void passRecordsTo(Scan scan, RecordCursor records, Cancellation cancellation) {
    if (!scan.isPending() || !covers(scan.position())) {
      return;
    }
    for (int i = 0; i < visiblePositions.size() && scan.isPending(); i++) {
      if (batch.wrap(bytes, visiblePositions.get(i)).nextOffset() > scan.position()) {
        cancellation.check();
        decode(
            i,
            records,
            cancellation,
            record -> {
              scan.accept(record);
              return scan.isPending();
            });
      }
    }
    scan.advanceTo(endOffset);
  }

  /** Visits the visible records of {@code [from, to)}. */
  void forEach(
      long from,
      long to,
      RecordCursor records,
      Cancellation cancellation,
      Consumer<RecordStamp> visitor) {
    for (int i = 0; i < visiblePositions.size(); i++) {
      batch.wrap(bytes, visiblePositions.get(i));
      if (batch.nextOffset() > from && batch.baseOffset() < to) {
        decode(
            i,
            records,
            cancellation,
            record -> {
              if (record.offset() >= from && record.offset() < to) {
                visitor.accept(record);
              }
              return record.offset() < to;
            });
      }
    }
  }

  /** Passes the records of one visible batch to a visitor, until the visitor returns false. */
  void decode(
      int index, RecordCursor records, Cancellation cancellation, Predicate<RecordStamp> visitor) {
    try {
      records.reset(batch.wrap(bytes, visiblePositions.get(index)), cancellation);
      boolean wantsMore = true;
      while (wantsMore && records.next()) {
        wantsMore =
            visitor.test(
                new RecordStamp(
                    records.offset(),
                    records.timestampMs(),
                    batch.timestampType(),
                    batch.partitionLeaderEpoch()));
      }
    } catch (InvalidBatchException e) {
      throw WhenceException.of(
          ErrorReason.DAMAGED_LOG,
          "the leader returned a corrupt batch at offset "
              + batch.baseOffset()
              + ": "
              + e.getMessage());
    } finally {
      records.release();
    }
  }
}
