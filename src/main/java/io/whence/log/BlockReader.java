package io.whence.log;

import io.whence.log.file.StorageFailures;
import io.whence.log.index.BlockIndex;
import io.whence.log.index.SegmentIndex;
import io.whence.model.WhenceException;
import io.whence.record.BatchFault;
import io.whence.record.BatchValidator;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the records of one {@linkplain BlockIndex block} into reused buffers. Each batch is
 * validated first, because the segment file may have been corrupted after its index was built. Each
 * thread has its own instance.
 */
final class BlockReader {

  private static final int INITIAL_BUFFER_BYTES = 64 << 10;
  private static final int MAX_RETAINED_BUFFER_BYTES = 4 << 20;
  private static final ThreadLocal<BlockReader> THREAD_READER =
      ThreadLocal.withInitial(BlockReader::new);

  private final RecordBatch batch = new RecordBatch();
  private final RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BUFFER_BYTES);

  /**
   * Returns the current thread's reader. A visitor must not read another block during its callback,
   * because the buffers are shared.
   */
  static BlockReader current() {
    return THREAD_READER.get();
  }

  void read(BlockCursor cursor, RecordVisitor visitor) {
    SegmentIndex index = cursor.segmentView().index();
    BlockIndex blocks = cursor.blocks();
    int start = blocks.position(cursor.block());
    int length = index.endPosition(blocks, cursor.block()) - start;
    ensureBufferCapacity(length);
    cursor.segmentView().file().read(start, length, buffer);
    long previousLastOffset = index.startOffset(blocks, cursor.block()) - 1;
    boolean shouldContinue = true;
    for (int batchStart = 0;
        shouldContinue && batchStart < length;
        batchStart += (int) batch.sizeInBytes()) {
      batch.wrap(buffer, batchStart);
      Optional<BatchFault> fault =
          BatchValidator.fault(batch, length - batchStart, previousLastOffset);
      if (fault.isPresent()) {
        throw reportCorruption(
            cursor, start + batchStart, fault.get().expected(), fault.get().found());
      }
      previousLastOffset = batch.lastOffset();
      shouldContinue = visitBatch(cursor, visitor, start + batchStart);
    }
  }

  private boolean visitBatch(BlockCursor cursor, RecordVisitor visitor, int position) {
    if (cursor.isHidden(batch)) {
      return true;
    }
    try {
      records.reset(batch, cursor.cancellation());
      while (records.next()) {
        if (cursor.isVisible(records.offset()) && !visitor.visit(batch, records)) {
          return false;
        }
      }
      return true;
    } catch (InvalidBatchException e) {
      throw reportCorruption(
          cursor, position, "records matching the header", String.valueOf(e.getMessage()));
    } finally {
      records.release();
    }
  }

  private void ensureBufferCapacity(int length) {
    if (buffer.capacity() < length || buffer.capacity() > MAX_RETAINED_BUFFER_BYTES) {
      buffer = ByteBuffer.allocate(Math.max(length, INITIAL_BUFFER_BYTES));
    }
  }

  private static WhenceException reportCorruption(
      BlockCursor cursor, long position, String expected, String found) {
    cursor.segmentView().file().reportCorruption(position, expected, found);
    String path = cursor.segmentView().file().path().toString();
    return StorageFailures.corruption("corrupt segment", path, position, expected, found);
  }
}
