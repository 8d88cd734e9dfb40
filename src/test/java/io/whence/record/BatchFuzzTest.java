package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.whence.testkit.Seeds;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that decoding a corrupt batch without a CRC check either succeeds or throws {@link
 * InvalidBatchException}.
 */
class BatchFuzzTest {
  private static final int ROUNDS = 6_000;
  private static final int MAX_DECOMPRESSED_BYTES = 1 << 20;
  private static final long MAX_BYTES_PER_BATCH = 32L << 20;

  private final RecordCursor cursor = new RecordCursor(MAX_DECOMPRESSED_BYTES);
  private final RecordBatch batch = new RecordBatch();

  @Test
  void corruptBatches_parseOrThrowInvalidBatchException() {
    long seed = Seeds.seed();
    int rejected =
        assertTimeoutPreemptively(
            Duration.ofMinutes(2), () -> countRejectedCorruptions(seed), () -> "seed " + seed);

    assertThat(rejected).isBetween(ROUNDS / 10, ROUNDS - ROUNDS / 100);
  }

  @Test
  void randomBytes_parseOrThrowInvalidBatchException() {
    long seed = Seeds.seed();
    Random random = new Random(seed);
    int rejected = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = new byte[BatchFormat.RECORDS + random.nextInt(300)];
      random.nextBytes(bytes);
      writePlausibleHeader(bytes, random);
      rejected += isRejected(bytes, seed, round) ? 1 : 0;
    }

    // Only batches with a record count of 0 and no record bytes parse.
    assertThat(rejected).isGreaterThan(ROUNDS - ROUNDS / 20);
  }

  private static void writePlausibleHeader(byte[] bytes, Random random) {
    ByteBuffer.wrap(bytes)
        .putLong(BatchFormat.BASE_OFFSET, random.nextInt(1_000))
        .putInt(BatchFormat.LENGTH, bytes.length - BatchFormat.LOG_OVERHEAD)
        .put(BatchFormat.MAGIC, BatchFormat.MAGIC_V2)
        .putShort(BatchFormat.ATTRIBUTES, (short) random.nextInt(5))
        .putInt(BatchFormat.LAST_OFFSET_DELTA, random.nextInt(1_000))
        .putInt(BatchFormat.RECORD_COUNT, random.nextInt(1_000));
  }

  private int countRejectedCorruptions(long seed) {
    Random random = new Random(seed);
    RandomRecords records = new RandomRecords(random);
    CompressionCodec[] codecs = CompressionCodec.values();
    int rejected = 0;
    for (int round = 0; round < ROUNDS; round++) {
      CompressionCodec codec = codecs[random.nextInt(codecs.length)];
      ByteBuffer batch = RecordBatchBuilder.buildWithCreateTime(records.next(20), codec, 0);
      byte[] bytes = Arrays.copyOf(batch.array(), batch.limit());
      rejected += isRejected(corrupt(bytes, random), seed, round) ? 1 : 0;
    }
    return rejected;
  }

  private static byte[] corrupt(byte[] bytes, Random random) {
    byte[] corrupted = bytes.clone();
    for (int i = random.nextInt(4); i >= 0; i--) {
      corrupted[anyPosition(corrupted.length, random)] ^= (byte) (1 << random.nextInt(8));
    }
    if (random.nextInt(4) == 0) {
      Arrays.fill(corrupted, anyPosition(corrupted.length, random), corrupted.length, (byte) -1);
    }
    if (random.nextInt(4) == 0) {
      corrupted = Arrays.copyOf(corrupted, random.nextInt(corrupted.length));
      if (corrupted.length >= BatchFormat.RECORDS && random.nextBoolean()) {
        ByteBuffer.wrap(corrupted)
            .putInt(BatchFormat.LENGTH, corrupted.length - BatchFormat.LOG_OVERHEAD);
      }
    }
    return corrupted;
  }

  private static int anyPosition(int length, Random random) {
    // Half of the time, pick one of the first 90 bytes, which hold the header and the length fields
    // that the codecs rely on.
    return random.nextInt(random.nextBoolean() ? Math.min(length, 90) : length);
  }

  private boolean isRejected(byte[] bytes, long seed, int round) {
    long before = allocatedBytes();
    try {
      readEverything(bytes);
      return false;
    } catch (InvalidBatchException e) {
      return true;
    } catch (RuntimeException e) {
      throw new AssertionError("seed " + seed + " round " + round, e);
    } finally {
      assertThat(allocatedBytes() - before)
          .as("bytes allocated, seed %d round %d", seed, round)
          .isLessThan(MAX_BYTES_PER_BATCH);
    }
  }

  private void readEverything(byte[] bytes) {
    cursor.reset(batch.wrap(ByteBuffer.wrap(bytes), 0));
    int count = 0;
    while (cursor.next()) {
      assertThat(cursor.offset()).isBetween(batch.baseOffset(), batch.lastOffset());
      cursor.key();
      cursor.value();
      cursor.headers();
      count++;
    }
    assertThat(count).isEqualTo(batch.recordCount());
  }

  private static long allocatedBytes() {
    return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getCurrentThreadAllocatedBytes();
  }
}
