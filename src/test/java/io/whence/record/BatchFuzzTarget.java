package io.whence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.fuzz.FuzzTarget;
import io.whence.log.index.BatchInspector;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Validates, indexes, reads and strips one record batch, after correcting its length and CRC. */
public final class BatchFuzzTarget implements FuzzTarget {
  private static final int MAX_DECOMPRESSED_BYTES = 1 << 20;

  @Override
  public List<byte[]> seeds() {
    List<SourceRecord> records =
        List.of(
            new SourceRecord(
                2_000L,
                new byte[4],
                new byte[40],
                List.of(new SourceRecord.Header("h", new byte[1]))),
            new SourceRecord(1_000L, null, null, List.of()));
    List<byte[]> seeds = new ArrayList<>();
    for (CompressionCodec codec : CompressionCodec.values()) {
      ByteBuffer batch = RecordBatchBuilder.buildWithCreateTime(records, codec, 0);
      byte[] bytes = new byte[batch.remaining()];
      batch.get(bytes);
      seeds.add(bytes);
    }
    return seeds;
  }

  @Override
  public boolean accepts(byte[] input) {
    if (input.length < BatchFormat.RECORDS) {
      return false;
    }
    ByteBuffer bytes =
        ByteBuffer.wrap(input.clone())
            .putInt(BatchFormat.LENGTH, input.length - BatchFormat.LOG_OVERHEAD)
            .putInt(BatchFormat.CRC, FuzzTarget.crc(input, BatchFormat.ATTRIBUTES, input.length));
    RecordBatch batch = new RecordBatch().wrap(bytes, 0);
    if (BatchValidator.fault(batch, input.length, -1).isPresent()) {
      return false;
    }
    RecordCursor records = new RecordCursor(MAX_DECOMPRESSED_BYTES);
    try {
      records.reset(batch);
      while (records.next()) {
        assertThat(records.offset()).isBetween(batch.baseOffset(), batch.lastOffset());
        records.key();
        records.value();
        records.headers();
      }
      new BatchInspector().statsOf(batch);
      new BatchStripper(MAX_DECOMPRESSED_BYTES).strip(batch, 0, (offset, timestamp) -> {});
      return true;
    } catch (InvalidBatchException e) {
      return false;
    } finally {
      records.release();
    }
  }
}
