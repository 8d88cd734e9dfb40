package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.junit.jupiter.api.Test;

class BatchFilterTest {
  private static final int ROUNDS = 2_000;

  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final RandomRecords randomRecords = new RandomRecords(random);
  private final BatchFilter filter = new BatchFilter(10_000_000);

  @Test
  void filterRandomBatches_yieldsValidBatchesWithOnlyRetainedRecords() {
    for (int round = 0; round < ROUNDS; round++) {
      String description = "seed " + seed + " round " + round;
      ByteBuffer original = ByteBuffer.wrap(batch());
      List<ReadRecord> records = ReadRecord.byKafka(original);
      BitSet retainedIndexes = new BitSet();
      retainedIndexes.set(random.nextInt(records.size()));
      for (int i = 0; i < records.size(); i++) {
        if (random.nextBoolean()) {
          retainedIndexes.set(i);
        }
      }
      List<ReadRecord> expected = new ArrayList<>();
      retainedIndexes.stream().forEach(i -> expected.add(records.get(i)));

      ByteBuffer result = filter.filter(new RecordBatch().wrap(original, 0), retainedIndexes::get);

      assertThat(ReadRecord.byKafka(result)).as(description).isEqualTo(expected);
      assertThat(ReadRecord.byCursor(result)).as(description).isEqualTo(expected);
      assertSameFrame(result, original, description);
      assertThat(header(result).maxTimestamp())
          .as(description)
          .isEqualTo(expected.stream().mapToLong(ReadRecord::timestampMs).max().orElse(-1));
      assertThat(header(result).compressionType()).isEqualTo(header(original).compressionType());
      assertThat(header(result).deleteHorizonMs()).isEqualTo(header(original).deleteHorizonMs());
    }
  }

  @Test
  void emptyCopy_returnsValidBatchWithNoRecordsAndOriginalOffsetRange() {
    for (int round = 0; round < ROUNDS; round++) {
      String description = "seed " + seed + " round " + round;
      ByteBuffer original = ByteBuffer.wrap(batch());

      ByteBuffer result = BatchFilter.emptyCopy(new RecordBatch().wrap(original, 0));

      assertThat(result.limit()).isEqualTo(BatchFormat.RECORDS);
      assertThat(ReadRecord.byKafka(result)).as(description).isEmpty();
      assertThat(ReadRecord.byCursor(result)).as(description).isEmpty();
      assertSameFrame(result, original, description);
      assertThat(header(result).maxTimestamp()).isEqualTo(-1);
    }
  }

  @Test
  void filterThatRetainsNoRecord_throwsIllegalArgument() {
    RecordBatch batch = new RecordBatch().wrap(ByteBuffer.wrap(batch()), 0);
    assertThatThrownBy(() -> filter.filter(batch, i -> false))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static void assertSameFrame(ByteBuffer result, ByteBuffer original, String description) {
    assertThat(BatchValidator.fault(new RecordBatch().wrap(result, 0), result.limit(), -1))
        .as(description)
        .isEmpty();
    MutableRecordBatch actual = header(result);
    MutableRecordBatch expectedHeader = header(original);
    assertThat(actual.baseOffset()).as(description).isEqualTo(expectedHeader.baseOffset());
    assertThat(actual.lastOffset()).as(description).isEqualTo(expectedHeader.lastOffset());
    assertThat(actual.partitionLeaderEpoch())
        .as(description)
        .isEqualTo(expectedHeader.partitionLeaderEpoch());
    assertThat(actual.timestampType()).as(description).isEqualTo(expectedHeader.timestampType());
    assertThat(actual.producerId()).as(description).isEqualTo(expectedHeader.producerId());
    assertThat(actual.producerEpoch()).as(description).isEqualTo(expectedHeader.producerEpoch());
    assertThat(actual.baseSequence()).as(description).isEqualTo(expectedHeader.baseSequence());
    assertThat(actual.lastSequence()).as(description).isEqualTo(expectedHeader.lastSequence());
    assertThat(actual.isTransactional())
        .as(description)
        .isEqualTo(expectedHeader.isTransactional());
  }

  private static MutableRecordBatch header(ByteBuffer buffer) {
    return MemoryRecords.readableRecords(buffer.duplicate()).batches().iterator().next();
  }

  private byte[] batch() {
    CompressionCodec[] codecs = CompressionCodec.values();
    BatchBuilder builder =
        BatchBuilder.batch(random.nextLong() >>> 2)
            .codec(codecs[random.nextInt(codecs.length)])
            .leaderEpoch(random.nextInt(99));
    int delta = 0;
    for (SourceRecord record : randomRecords.next(30)) {
      delta += random.nextInt(3);
      builder.recordAt(delta++, record);
    }
    builder.lastOffsetDelta(delta + random.nextInt(5));
    if (random.nextInt(3) == 0) {
      builder.deleteHorizon(random.nextLong() >>> 1);
    }
    if (random.nextBoolean()) {
      builder.producer(random.nextInt(9), random.nextInt(9)).baseSequence(random.nextInt(99));
      if (random.nextBoolean()) {
        builder.transactional();
      }
    }
    if (random.nextInt(4) == 0) {
      builder.logAppendTime(random.nextInt(1_000_000));
    }
    return builder.build();
  }
}
