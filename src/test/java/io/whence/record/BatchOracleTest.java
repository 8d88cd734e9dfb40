package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Compares Whence's batch encoding and decoding with Kafka's. */
class BatchOracleTest {
  private static final int ROUNDS = 2_500;

  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final RandomRecords randomRecords = new RandomRecords(random);

  @Test
  void batchesWrittenByKafka_decodeToSameRecordsAsKafka() {
    for (int round = 0; round < ROUNDS; round++) {
      ByteBuffer buffer = copyToRandomBufferType(writtenByKafka(randomRecords.next(30)));

      assertThat(ReadRecord.byCursor(buffer))
          .as("seed %d round %d", seed, round)
          .isEqualTo(ReadRecord.byKafka(buffer));
      assertSameHeader(buffer, "seed " + seed + " round " + round);
    }
  }

  @Test
  void batchesWrittenByWhence_areValidAndDecodeIdenticallyInKafka() {
    for (int round = 0; round < ROUNDS; round++) {
      List<SourceRecord> records = randomRecords.next(30);
      long baseOffset = random.nextLong() >>> 2;
      CompressionCodec codec = codec();
      ByteBuffer batch =
          random.nextInt(4) == 0
              ? RecordBatchBuilder.buildWithLogAppendTime(records, codec, random.nextLong() >>> 1)
              : RecordBatchBuilder.buildWithCreateTime(records, codec, random.nextInt(100) - 50);
      RecordBatchBuilder.assignOffsets(batch, baseOffset, random.nextInt(100));
      ByteBuffer buffer = copyToRandomBufferType(batch);

      List<ReadRecord> byKafka = ReadRecord.byKafka(buffer);
      assertThat(ReadRecord.byCursor(buffer))
          .as("seed %d round %d", seed, round)
          .isEqualTo(byKafka);
      assertThat(byKafka).hasSize(records.size());
      assertSameHeader(buffer, "seed " + seed + " round " + round);
    }
  }

  @Test
  void compactedAndTransactionalBatches_decodeToSameRecordsAsKafka() {
    for (int round = 0; round < ROUNDS; round++) {
      ByteBuffer buffer = copyToRandomBufferType(ByteBuffer.wrap(compactedOrTransactionalBatch()));

      assertThat(ReadRecord.byCursor(buffer))
          .as("seed %d round %d", seed, round)
          .isEqualTo(ReadRecord.byKafka(buffer));
      assertSameHeader(buffer, "seed " + seed + " round " + round);
    }
  }

  private byte[] compactedOrTransactionalBatch() {
    long baseOffset = random.nextInt(1_000_000);
    if (random.nextInt(10) == 0) {
      return BatchBuilder.abort(baseOffset, random.nextInt(9), random.nextInt(9), 1_000);
    }
    BatchBuilder builder = BatchBuilder.batch(baseOffset).codec(codec());
    int delta = 0;
    if (random.nextInt(10) > 0) {
      for (SourceRecord record : randomRecords.next(30)) {
        delta += random.nextInt(5);
        builder.recordAt(delta++, record);
      }
    }
    builder.lastOffsetDelta(delta + random.nextInt(5)).maxTimestamp(random.nextInt(1_000_000));
    if (random.nextBoolean()) {
      builder.deleteHorizon(random.nextLong() >>> 1);
    }
    if (random.nextBoolean()) {
      builder.producer(random.nextInt(9), random.nextInt(9)).baseSequence(random.nextInt(99));
    }
    if (random.nextInt(4) == 0) {
      builder.logAppendTime(random.nextInt(1_000_000));
    }
    return builder.build();
  }

  private ByteBuffer writtenByKafka(List<SourceRecord> records) {
    TimestampType type =
        random.nextInt(4) == 0 ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
    Compression compression = Compression.of(CompressionType.forId(codec().id())).build();
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(4096),
            (byte) 2,
            compression,
            type,
            random.nextLong() >>> 2,
            type == TimestampType.CREATE_TIME ? -1 : random.nextLong() >>> 1,
            random.nextInt(100));
    for (SourceRecord record : records) {
      RecordHeader[] headers =
          record.headers().stream()
              .map(header -> new RecordHeader(header.key(), header.value()))
              .toArray(RecordHeader[]::new);
      builder.append(new SimpleRecord(record.timestampMs(), record.key(), record.value(), headers));
    }
    return builder.build().buffer();
  }

  private void assertSameHeader(ByteBuffer buffer, String round) {
    MutableRecordBatch kafkaBatch =
        MemoryRecords.readableRecords(buffer.duplicate()).batches().iterator().next();
    RecordBatch whenceBatch = new RecordBatch().wrap(buffer, 0);
    assertThat(BatchValidator.fault(whenceBatch, buffer.limit(), -1)).as(round).isEmpty();
    assertThat(whenceBatch.baseOffset()).as(round).isEqualTo(kafkaBatch.baseOffset());
    assertThat(whenceBatch.lastOffset()).as(round).isEqualTo(kafkaBatch.lastOffset());
    assertThat(whenceBatch.nextOffset()).as(round).isEqualTo(kafkaBatch.nextOffset());
    assertThat(whenceBatch.sizeInBytes()).as(round).isEqualTo(kafkaBatch.sizeInBytes());
    assertThat(whenceBatch.partitionLeaderEpoch())
        .as(round)
        .isEqualTo(kafkaBatch.partitionLeaderEpoch());
    assertThat(whenceBatch.crc() & 0xFFFFFFFFL).as(round).isEqualTo(kafkaBatch.checksum());
    assertThat(whenceBatch.codec().id()).as(round).isEqualTo(kafkaBatch.compressionType().id);
    assertThat(whenceBatch.timestampType().name())
        .as(round)
        .isEqualTo(kafkaBatch.timestampType().name());
    assertThat(whenceBatch.isTransactional()).as(round).isEqualTo(kafkaBatch.isTransactional());
    assertThat(whenceBatch.isControl()).as(round).isEqualTo(kafkaBatch.isControlBatch());
    assertThat(whenceBatch.hasAttribute(BatchFormat.DELETE_HORIZON_BIT))
        .as(round)
        .isEqualTo(kafkaBatch.deleteHorizonMs().isPresent());
    assertThat(whenceBatch.maxTimestampMs()).as(round).isEqualTo(kafkaBatch.maxTimestamp());
    assertThat(whenceBatch.producerId()).as(round).isEqualTo(kafkaBatch.producerId());
    assertThat(whenceBatch.producerEpoch()).as(round).isEqualTo(kafkaBatch.producerEpoch());
    assertThat(whenceBatch.baseSequence()).as(round).isEqualTo(kafkaBatch.baseSequence());
    assertThat(whenceBatch.recordCount()).as(round).isEqualTo(kafkaBatch.countOrNull());
  }

  private CompressionCodec codec() {
    CompressionCodec[] codecs = CompressionCodec.values();
    return codecs[random.nextInt(codecs.length)];
  }

  /**
   * Copies a batch to a random kind of buffer. Memory-mapped files are direct and often read-only,
   * and client requests are on the heap.
   */
  private ByteBuffer copyToRandomBufferType(ByteBuffer batch) {
    ByteBuffer copy =
        random.nextBoolean()
            ? ByteBuffer.allocateDirect(batch.remaining())
            : ByteBuffer.allocate(batch.remaining());
    copy.put(batch.duplicate()).flip();
    return random.nextBoolean() ? copy.asReadOnlyBuffer() : copy;
  }
}
