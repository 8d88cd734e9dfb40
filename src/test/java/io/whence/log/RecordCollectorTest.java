package io.whence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.record.SourceRecord;
import io.whence.testkit.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A read must not copy records that exceed the record size limit. */
class RecordCollectorTest {
  private static final int MAX_RECORD_BYTES = 1_000;

  /** The record at offset 11 is large; those at 10 and 12 are small. */
  private final RecordBatch batch =
      new RecordBatch()
          .wrap(
              ByteBuffer.wrap(
                  BatchBuilder.batch(10)
                      .record(1)
                      .record(new SourceRecord(2, null, new byte[MAX_RECORD_BYTES], List.of()))
                      .record(3)
                      .build()),
              0);

  private RecordCollector collectFrom(long offset) {
    RecordCollector collector = new RecordCollector(offset, 10, 1 << 20, MAX_RECORD_BYTES);
    RecordCursor cursor = new RecordCursor(1 << 20);
    cursor.reset(batch);
    while (cursor.next() && collector.visit(batch, cursor)) {
      assertThat(collector.isFull()).isFalse();
    }
    return collector;
  }

  @Test
  void secondRecordExceedsSizeLimit_readReturnsOnlyFirstRecord() {
    RecordCollector collector = collectFrom(10);
    assertThat(collector.records()).hasSize(1);
    assertThat(collector.isFull()).isTrue();
    assertThat(collector.nextOffset(13)).isEqualTo(11);
  }

  @Test
  void firstRecordExceedsSizeLimit_readFailsAndErrorSuggestsReadingFromNextOffset() {
    assertThatThrownBy(() -> collectFrom(11))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(ErrorReason.UNSUPPORTED);
              assertThat(e.getMessage()).contains("offset 11", "read from the next offset");
              assertThat(e.metadata()).containsEntry("limit_bytes", "1000");
            });
  }

  @Test
  void readStartingAfterOversizedRecord_returnsFollowingRecord() {
    assertThat(collectFrom(12).records()).hasSize(1);
  }
}
