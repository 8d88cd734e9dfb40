package io.whence.record;

import java.util.Optional;

/**
 * Detects batches that were partially written before a crash or corrupted on disk. The checks are
 * ordered so that none reads past the end of the data. Stateless.
 *
 * <p>The checks, in order: the header is complete; the length is at least that of an empty batch;
 * the batch ends within the remaining bytes; the magic is 2; the CRC matches; the last offset is
 * not below the base offset; the base offset is above the previous batch's last offset.
 */
public final class BatchValidator {
  private static final int NO_PREVIOUS_OFFSET = -1;

  private BatchValidator() {}

  /**
   * Runs all checks. The buffer must contain the whole batch, or all of its remaining bytes if the
   * file is truncated.
   *
   * @param remainingBytes the bytes from the start of the batch to the end of the file
   * @param previousLastOffset the last offset of the previous batch; -1 at the start of a log
   * @return the first failed check, or empty if the batch is valid
   */
  public static Optional<BatchFault> fault(
      RecordBatch batch, long remainingBytes, long previousLastOffset) {
    Optional<BatchFault> fault = sizeOrMagicFault(batch, remainingBytes);
    if (fault.isPresent()) {
      return fault;
    }
    if (!batch.isCrcValid()) {
      return Optional.of(new BatchFault(formatCrc(batch.crc()), formatCrc(batch.computeCrc())));
    }
    return offsetFault(batch, previousLastOffset);
  }

  /** Like {@link #fault}, but skips the CRC, so only the header needs to be in the buffer. */
  public static Optional<BatchFault> headerFault(
      RecordBatch batch, long remainingBytes, long previousLastOffset) {
    Optional<BatchFault> fault = sizeOrMagicFault(batch, remainingBytes);
    return fault.isPresent() ? fault : offsetFault(batch, previousLastOffset);
  }

  /**
   * Checks the header without comparing it with a previous batch. The buffer's limit is treated as
   * the end of the file.
   */
  static Optional<BatchFault> headerFault(RecordBatch batch) {
    return headerFault(batch, batch.remainingBytes(), NO_PREVIOUS_OFFSET);
  }

  private static Optional<BatchFault> sizeOrMagicFault(RecordBatch batch, long remainingBytes) {
    if (remainingBytes < BatchFormat.RECORDS) {
      return fault(
          "a batch header of " + BatchFormat.RECORDS + " bytes", remainingBytes + " bytes");
    }
    int length = batch.length();
    if (length < BatchFormat.MIN_LENGTH) {
      return fault("a batch length of at least " + BatchFormat.MIN_LENGTH, "length " + length);
    }
    if (batch.sizeInBytes() > remainingBytes) {
      return fault(
          "a batch of " + batch.sizeInBytes() + " bytes (declared length)",
          remainingBytes + " bytes");
    }
    if (batch.magic() != BatchFormat.MAGIC_V2) {
      return fault("magic " + BatchFormat.MAGIC_V2, "magic " + batch.magic());
    }
    return Optional.empty();
  }

  private static Optional<BatchFault> offsetFault(RecordBatch batch, long previousLastOffset) {
    if (batch.lastOffset() < batch.baseOffset()) {
      return fault(
          "a last offset of at least the base offset " + batch.baseOffset(),
          "last offset " + batch.lastOffset());
    }
    if (batch.baseOffset() <= previousLastOffset) {
      return fault(
          "a base offset above " + previousLastOffset, "base offset " + batch.baseOffset());
    }
    return Optional.empty();
  }

  private static Optional<BatchFault> fault(String expected, String found) {
    return Optional.of(new BatchFault(expected, found));
  }

  private static String formatCrc(int crc) {
    String digits = Integer.toHexString(crc);
    return "CRC-32C 0x" + "0".repeat(Integer.BYTES * 2 - digits.length()) + digits;
  }
}
