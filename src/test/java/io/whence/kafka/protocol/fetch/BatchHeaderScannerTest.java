package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.record.BatchFormat;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchHeaderScannerTest {
  private static final int SIZE = 80;

  private final BatchHeaderScanner scanner = new BatchHeaderScanner();

  /** Returns a batch in which only the header is meaningful. */
  private static byte[] batch(long baseOffset, int lastOffsetDelta, int epoch) {
    return ByteBuffer.allocate(SIZE)
        .putLong(BatchFormat.BASE_OFFSET, baseOffset)
        .putInt(BatchFormat.LENGTH, SIZE - BatchFormat.LOG_OVERHEAD)
        .putInt(BatchFormat.PARTITION_LEADER_EPOCH, epoch)
        .put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2)
        .putInt(BatchFormat.LAST_OFFSET_DELTA, lastOffsetDelta)
        .array();
  }

  private static ByteBuffer buffer(byte[]... batches) {
    ByteBuffer buffer = ByteBuffer.allocate(batches.length * SIZE);
    for (byte[] batch : batches) {
      buffer.put(batch);
    }
    return buffer.flip();
  }

  @Test
  void emptyBuffer_keepsFetchPosition() {
    scanner.scan(buffer(), new FetchPosition(7, 2));

    assertThat(scanner.end()).isZero();
    assertThat(scanner.next()).isEqualTo(new FetchPosition(7, 2));
    assertThat(scanner.fault()).isEmpty();
  }

  @Test
  void severalBatches_positionAdvancesPastLastBatch() {
    scanner.scan(buffer(batch(5, 4, 1), batch(20, 0, 3)), new FetchPosition(7, 1));

    assertThat(scanner.end()).isEqualTo(2 * SIZE);
    assertThat(scanner.next()).isEqualTo(new FetchPosition(21, 3));
  }

  @ParameterizedTest
  @CsvSource({"0", "1", "11", "12", "16", "17", "60", "61", "79"})
  void truncatedLastBatch_isSkippedWithoutError(int bytes) {
    ByteBuffer buffer = buffer(batch(5, 4, 1), batch(10, 0, 1)).limit(SIZE + bytes);

    scanner.scan(buffer, new FetchPosition(5, -1));

    assertThat(scanner.end()).isEqualTo(SIZE);
    assertThat(scanner.next()).isEqualTo(new FetchPosition(10, 1));
    assertThat(scanner.fault()).isEmpty();
  }

  @Test
  void batchBelowFetchOffset_positionDoesNotMoveBack() {
    scanner.scan(buffer(batch(2, 1, 0)), new FetchPosition(9, 0));

    assertThat(scanner.next()).isEqualTo(new FetchPosition(9, 0));
  }

  @Test
  void overlappingBatchOffsets_scanStopsWithError() {
    scanner.scan(buffer(batch(5, 4, 1), batch(8, 0, 1)), new FetchPosition(5, -1));

    assertThat(scanner.end()).isEqualTo(SIZE);
    assertThat(scanner.next()).isEqualTo(new FetchPosition(10, 1));
    assertThat(scanner.fault()).isPresent();
    assertThat(scanner.isOldFormat()).isFalse();
  }

  @Test
  void magicV1Batch_isReportedAsOldFormat() {
    byte[] old = batch(5, 0, 0);
    old[BatchFormat.MAGIC] = 1;

    scanner.scan(buffer(old), new FetchPosition(5, -1));

    assertThat(scanner.end()).isZero();
    assertThat(scanner.fault()).isPresent();
    assertThat(scanner.isOldFormat()).isTrue();
  }

  @Test
  void negativeBatchLength_isReportedAsError() {
    byte[] broken = batch(5, 0, 0);
    ByteBuffer.wrap(broken).putInt(BatchFormat.LENGTH, -100);

    scanner.scan(buffer(broken), new FetchPosition(5, -1));

    assertThat(scanner.end()).isZero();
    assertThat(scanner.fault()).isPresent();
    assertThat(scanner.isOldFormat()).isFalse();
  }
}
