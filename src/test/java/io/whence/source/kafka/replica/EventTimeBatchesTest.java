package io.whence.source.kafka.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.whence.decode.EventTimeExtractor;
import io.whence.decode.EventTimeSpec;
import io.whence.record.BatchFormat;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.testkit.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class EventTimeBatchesTest {
  private static final long APPEND_MS = 1_709_949_600_000L;

  private final EventTimeBatches batches =
      new EventTimeBatches(
          new EventTimeExtractor("t", EventTimeSpec.parse("value:/t,unit=ms"), Optional.empty()));

  @Test
  void convertDataBatches_replacesTimestampsWithEventTimesAndDropsKeysAndValues() {
    byte[] converted =
        convert(
            BatchBuilder.batch(10)
                .record(record("secret"))
                .recordAt(3, record("{\"secret\":0,\"t\":500}"))
                .recordAt(4, record("{\"t\":7}"))
                .codec(CompressionCodec.LZ4)
                .logAppendTime(APPEND_MS)
                .build(),
            BatchBuilder.batch(15).record(record("{\"t\":9}")).deleteHorizon(APPEND_MS).build());

    List<String> found = new ArrayList<>();
    for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(converted)).batches()) {
      batch.ensureValid();
      batch.forEach(record -> found.add(record.offset() + "@" + record.timestamp()));
      found.add("max " + batch.maxTimestamp());
    }
    assertThat(found).containsExactly("10@-1", "13@500", "14@7", "max 500", "15@9", "max 9");
    assertThat(new String(converted, ISO_8859_1)).doesNotContain("secret");
  }

  @Test
  void convert_copiesControlAndCorruptBatchesUnchangedAndKeepsOnlyHeaderOfPartialBatch() {
    byte[] marker = BatchBuilder.commit(0, 1, 0, APPEND_MS);
    byte[] corrupt = BatchBuilder.batch(1).record(record("{\"t\":9}")).build();
    corrupt[corrupt.length - 3]++;
    byte[] next = BatchBuilder.batch(2).record(record("{\"t\":9}")).build();

    assertThat(convert(marker, corrupt, Arrays.copyOf(next, next.length - 1)))
        .isEqualTo(Bytes.concat(marker, corrupt, Arrays.copyOf(next, BatchFormat.RECORDS)));
  }

  private byte[] convert(byte[]... fetched) {
    ByteBuffer result = batches.convert(ByteBuffer.wrap(Bytes.concat(fetched)));
    byte[] bytes = new byte[result.remaining()];
    result.get(bytes);
    return bytes;
  }

  private static SourceRecord record(String value) {
    return new SourceRecord(APPEND_MS, "secret".getBytes(UTF_8), value.getBytes(UTF_8), List.of());
  }
}
