package io.whence.record;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Decompresses batches into a reusable array. The array never exceeds the size limit, whatever size
 * the data declares. Before the array grows beyond a threshold, the decompressor must acquire the
 * single permit of {@link LargeBatches}. It frees the array when it releases the permit. Not
 * thread-safe.
 */
final class Decompressor {
  private static final int INITIAL_BYTES = 64 * 1024;

  private static final byte[] EMPTY = new byte[0];

  /**
   * The array is limited to the heap size divided by this value. This leaves space for both the old
   * and the new array while the array is being resized.
   */
  private static final long HEAP_DIVISOR = (1L << 30) / HeapShare.BATCH.bytes(1L << 30);

  private final int maxBytes;
  private final int heapBytes;
  private final LargeBatches largeBatches;
  private final BufferSupplier buffers = BufferSupplier.create();
  private byte[] scratch = EMPTY;
  private ByteBuffer view = ByteBuffer.wrap(scratch);
  private int size;
  private boolean holdsPermit;

  /**
   * Creates a decompressor whose array is limited to {@code maxBytes} and to a fraction of the
   * heap.
   */
  Decompressor(int maxBytes) {
    this(maxBytes, HeapShare.BATCH.bytes(), LargeBatches.SHARED);
  }

  /**
   * Creates a decompressor with explicit limits.
   *
   * @param maxBytes the maximum decompressed size of a valid batch
   * @param heapBytes the maximum decompressed size that fits in the heap
   * @param largeBatches the semaphore that allows only one large batch to be decompressed at a time
   */
  Decompressor(int maxBytes, long heapBytes, LargeBatches largeBatches) {
    if (maxBytes < 0) {
      throw new IllegalArgumentException("maxBytes " + maxBytes + " is negative");
    }
    this.maxBytes = maxBytes;
    this.heapBytes = (int) Math.min(Integer.MAX_VALUE, heapBytes);
    this.largeBatches = largeBatches;
  }

  /**
   * Decompresses a batch's records. Call {@link #release} promptly, even after a failure.
   *
   * @param compressed the bytes from position to limit
   * @param cancellation cancels the wait for the large-batch permit
   * @return a buffer whose first {@link #size} bytes are valid until the next call of any method
   * @throws InvalidBatchException if the data is invalid for the codec or exceeds the size limit
   * @throws WhenceException if the codec's library cannot be loaded or the result does not fit in
   *     the heap ({@code UNSUPPORTED}), or if {@link LargeBatches#acquire} fails. In these cases
   *     the batch itself may be valid.
   */
  ByteBuffer decompress(CompressionCodec codec, ByteBuffer compressed, Cancellation cancellation) {
    release();
    if (codec == CompressionCodec.SNAPPY) {
      SnappyFrames.check(compressed, maxBytes);
    }
    try (InputStream in =
        codec.compression().wrapForInput(compressed, BatchFormat.MAGIC_V2, buffers)) {
      readAll(in, cancellation);
    } catch (InvalidBatchException | WhenceException e) {
      throw e;
    } catch (IOException | RuntimeException | LinkageError e) {
      codec.throwIfLibraryFailedToLoad(e);
      // The codecs throw arbitrary exceptions on malformed input.
      throw new InvalidBatchException(
          "expected records compressed with " + codec + ", found invalid data: " + e, e);
    }
    return view;
  }

  /** Returns the size of the last decompressed result. */
  int size() {
    return size;
  }

  /** Discards the last result and frees the array if it is large. */
  void release() {
    size = 0;
    if (holdsPermit) {
      scratch = EMPTY;
      view = ByteBuffer.wrap(scratch);
      holdsPermit = false;
      largeBatches.release();
    }
  }

  private void readAll(InputStream in, Cancellation cancellation) throws IOException {
    while (true) {
      if (size == scratch.length && !grow(cancellation)) {
        requireEndOfStream(in);
        return;
      }
      int count = in.read(scratch, size, scratch.length - size);
      if (count < 0) {
        return;
      }
      if (count == 0) {
        throw new IOException("decompression made no progress");
      }
      size += count;
    }
  }

  private boolean grow(Cancellation cancellation) {
    if (scratch.length == maxBytes) {
      return false;
    }
    if (scratch.length >= heapBytes) {
      throw tooLargeForHeap();
    }
    long doubled = Math.max(INITIAL_BYTES, 2L * scratch.length);
    int bytes = (int) Math.min(Math.min(doubled, maxBytes), heapBytes);
    if (bytes > largeBatches.thresholdBytes() && !holdsPermit) {
      largeBatches.acquire(cancellation);
      holdsPermit = true;
    }
    scratch = Arrays.copyOf(scratch, bytes);
    view = ByteBuffer.wrap(scratch);
    return true;
  }

  private WhenceException tooLargeForHeap() {
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "a batch decompresses to more than "
            + heapBytes
            + " bytes, which is too large for this heap; increase -Xmx to at least "
            + HEAP_DIVISOR
            + " times the decompressed size, or exclude the topic",
        "limit_bytes",
        heapBytes);
  }

  private void requireEndOfStream(InputStream in) throws IOException {
    if (in.read() >= 0) {
      throw new InvalidBatchException(
          "expected at most " + maxBytes + " bytes of decompressed records, found more");
    }
  }
}
