package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;

/**
 * Tests that Kafka's classes read the same offsets and timestamps from stripped and original
 * batches.
 */
class BatchStripperTest {
  private static final int ROUNDS = 3_000;
  private static final int MAX_BYTES = 1 << 20;

  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final RandomRecords randomRecords = new RandomRecords(random);
  private final BatchStripper stripper = new BatchStripper(MAX_BYTES);

  /** A record passed to the sink. */
  private record SinkRecord(long offset, long timestampMs) {}

  @Test
  void strippedBatch_keepsOffsetsAndTimestampsWithoutPayload() {
    int stripped = 0;
    for (int round = 0; round < ROUNDS; round++) {
      if (random.nextInt(10) == 0) {
        stripper.clear();
      }
      byte[] original = batch();
      RecordBatch batch = new RecordBatch().wrap(ByteBuffer.wrap(original), 0);
      long from = random.nextInt(3) > 0 ? 0 : between(batch.baseOffset() - 2, batch.lastOffset());

      assertStripped(original, from, "seed " + seed + " round " + round);
      stripped++;
    }
    assertThat(stripped).isEqualTo(ROUNDS);
  }

  private long between(long low, long high) {
    return low + random.nextInt((int) (high - low + 1));
  }

  private void assertStripped(byte[] original, long from, String round) {
    MutableRecordBatch expected = kafkaBatch(ByteBuffer.wrap(original));
    int start = stripper.sizeInBytes();
    List<SinkRecord> received = new ArrayList<>();
    long baseOffset = Math.max(from, expected.baseOffset());

    stripper.strip(
        new RecordBatch().wrap(ByteBuffer.wrap(original), 0),
        from,
        (delta, timestampMs) -> received.add(new SinkRecord(baseOffset + delta, timestampMs)));

    ByteBuffer output = stripper.bytes().position(start).slice();
    RecordBatch strippedBatch = new RecordBatch().wrap(output, 0);
    assertThat(BatchValidator.fault(strippedBatch, output.limit(), -1)).as(round).isEmpty();
    assertThat(strippedBatch.sizeInBytes()).as(round).isEqualTo(output.limit());
    MutableRecordBatch actual = kafkaBatch(output);
    actual.ensureValid();
    assertSameHeader(actual, expected, baseOffset, round);
    List<SinkRecord> records = new ArrayList<>();
    List<Record> retained = new ArrayList<>();
    for (Record record : expected) {
      if (record.offset() >= from) {
        records.add(new SinkRecord(record.offset(), record.timestamp()));
        retained.add(record);
      }
    }
    assertThat(received).as(round).isEqualTo(records);
    assertSameRecords(actual, retained, expected.isControlBatch(), round);
  }

  private static void assertSameHeader(
      MutableRecordBatch actual, MutableRecordBatch expected, long baseOffset, String round) {
    assertThat(actual.baseOffset()).as(round).isEqualTo(baseOffset);
    assertThat(actual.lastOffset()).as(round).isEqualTo(expected.lastOffset());
    assertThat(actual.maxTimestamp()).as(round).isEqualTo(expected.maxTimestamp());
    assertThat(actual.timestampType()).as(round).isEqualTo(expected.timestampType());
    assertThat(actual.deleteHorizonMs()).as(round).isEqualTo(expected.deleteHorizonMs());
    assertThat(actual.partitionLeaderEpoch()).as(round).isEqualTo(expected.partitionLeaderEpoch());
    assertThat(actual.producerId()).as(round).isEqualTo(expected.producerId());
    assertThat(actual.producerEpoch()).as(round).isEqualTo(expected.producerEpoch());
    assertThat(actual.lastSequence()).as(round).isEqualTo(expected.lastSequence());
    assertThat(actual.isTransactional()).as(round).isEqualTo(expected.isTransactional());
    assertThat(actual.isControlBatch()).as(round).isEqualTo(expected.isControlBatch());
    assertThat(actual.isCompressed()).as(round).isFalse();
  }

  private static void assertSameRecords(
      MutableRecordBatch actual, List<Record> expected, boolean isControl, String round) {
    int i = 0;
    for (Record record : actual) {
      Record original = expected.get(i++);
      assertThat(record.offset()).as(round).isEqualTo(original.offset());
      assertThat(record.timestamp()).as(round).isEqualTo(original.timestamp());
      assertThat(record.sequence()).as(round).isEqualTo(original.sequence());
      assertThat(record.headers()).as(round).isEmpty();
      if (isControl) {
        assertThat(record.key()).as(round).isEqualTo(original.key());
        assertThat(record.value()).as(round).isEqualTo(original.value());
        assertThat(ControlRecordType.parse(record.key()))
            .as(round)
            .isEqualTo(ControlRecordType.parse(original.key()));
      } else {
        assertThat(record.hasKey() || record.hasValue()).as(round).isFalse();
      }
    }
    assertThat(i).as(round).isEqualTo(expected.size());
  }

  private static MutableRecordBatch kafkaBatch(ByteBuffer buffer) {
    return MemoryRecords.readableRecords(buffer).batches().iterator().next();
  }

  private byte[] batch() {
    long baseOffset = 5 + random.nextInt(1_000_000);
    int producer = random.nextInt(9);
    int kind = random.nextInt(20);
    if (kind == 0) {
      return BatchBuilder.abort(baseOffset, producer, random.nextInt(9), 1_000);
    } else if (kind == 1) {
      return BatchBuilder.commit(baseOffset, producer, random.nextInt(9), 1_000);
    }
    BatchBuilder builder = BatchBuilder.batch(baseOffset).codec(codec());
    int delta = random.nextInt(3);
    if (random.nextInt(10) > 0) {
      for (SourceRecord record : randomRecords.next(200)) {
        builder.recordAt(delta, record);
        delta += 1 + (random.nextInt(4) == 0 ? random.nextInt(100) : 0);
      }
    }
    builder.lastOffsetDelta(delta + random.nextInt(5)).leaderEpoch(random.nextInt(9) - 1);
    randomizeHeader(builder, producer);
    return builder.build();
  }

  private void randomizeHeader(BatchBuilder builder, int producer) {
    if (random.nextInt(4) == 0) {
      builder.deleteHorizon(random.nextLong() >>> 1);
    }
    if (random.nextBoolean()) {
      int sequence = random.nextBoolean() ? random.nextInt(99) : Integer.MAX_VALUE - 1;
      builder.producer(producer, random.nextInt(9)).baseSequence(sequence);
      if (random.nextBoolean()) {
        builder.transactional();
      }
    }
    if (random.nextInt(4) == 0) {
      builder.logAppendTime(random.nextInt(1_000_000));
    } else if (random.nextInt(4) == 0) {
      builder.maxTimestamp(random.nextInt(1_000_000));
    }
  }

  private CompressionCodec codec() {
    return CompressionCodec.values()[random.nextInt(CompressionCodec.values().length)];
  }

  @Test
  void stripPayloads_corruptBatch_throwsWithoutWritingAndNextBatchSucceeds() {
    byte[] validBatch = BatchBuilder.batch(5).records(1, 2, 3).build();
    byte[] corruptBatch = BatchBuilder.batch(8).codec(CompressionCodec.LZ4).records(4, 5).build();
    corruptBatch[BatchFormat.RECORDS + 1] ^= 1;
    stripper.strip(new RecordBatch().wrap(ByteBuffer.wrap(validBatch), 0), 0, RecordSink.NO_OP);
    int size = stripper.sizeInBytes();

    assertThatThrownBy(
            () ->
                stripper.strip(
                    new RecordBatch().wrap(ByteBuffer.wrap(corruptBatch), 0), 0, RecordSink.NO_OP))
        .isInstanceOf(InvalidBatchException.class);

    assertThat(stripper.sizeInBytes()).isEqualTo(size);
    assertStripped(BatchBuilder.batch(10).records(7, 8).build(), 0, "after the corrupt batch");
  }

  @Test
  void stripPayloads_100ByteValues_outputIsAtMost10BytesPerRecord() {
    BatchBuilder builder = BatchBuilder.batch(0);
    for (int i = 0; i < 1_000; i++) {
      builder.record(new SourceRecord(1_000_000 + i, null, new byte[100], List.of()));
    }
    byte[] batch = builder.build();

    stripper.strip(new RecordBatch().wrap(ByteBuffer.wrap(batch), 0), 0, RecordSink.NO_OP);

    assertThat(stripper.sizeInBytes()).isBetween(7_000, 10_000);
  }
}
