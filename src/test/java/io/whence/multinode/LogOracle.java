package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.LogBounds;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionLag;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Verifies results by scanning a partition's final timestamps. A result that depends on the log end
 * must be correct for the end offset that it reports, and that end offset must include every append
 * acknowledged before the call.
 */
final class LogOracle {
  private final long[] timestamps;
  private final long acknowledgedEnd;

  LogOracle(long[] timestamps, long acknowledgedEnd) {
    this.timestamps = timestamps;
    this.acknowledgedEnd = acknowledgedEnd;
  }

  void atOrAfter(long targetMs, TimestampAnswer result) {
    long end = result.hasRecord() ? timestamps.length : verifiedEndOffset(result.getBounds());
    assertFound(result, scan(end, targetMs, Long.MAX_VALUE).findFirst());
  }

  void atOrBefore(long targetMs, TimestampAnswer result) {
    assertFound(result, scan(verifiedEndOffset(result.getBounds()), 0, targetMs + 1).max());
  }

  private void assertFound(TimestampAnswer result, OptionalInt offset) {
    assertThat(result.getOutcome() == Outcome.OUTCOME_FOUND)
        .as("expected %s", offset)
        .isEqualTo(offset.isPresent());
    if (offset.isPresent()) {
      assertThat(result.getOffset()).isEqualTo(offset.getAsInt());
      assertRecord(result.getRecord(), offset.getAsInt());
    }
  }

  void window(long fromMs, long toMs, WindowAnswer result) {
    int[] inside = scan(verifiedEndOffset(result.getBounds()), fromMs, toMs).toArray();
    assertThat(result.getRecordCount() - result.getOutsideCount()).isEqualTo(inside.length);
    if (inside.length > 0) {
      int end = inside[inside.length - 1] + 1;
      assertThat(result.getRange().getStartOffset()).isEqualTo(inside[0]);
      assertThat(result.getRange().getEndOffset()).isEqualTo(end);
      assertThat(result.getOutsideCount()).isEqualTo(end - inside[0] - inside.length);
    }
  }

  void lag(long acknowledgedCommit, PartitionLag result) {
    long end = verifiedEndOffset(result.getBounds());
    long committed = result.getCommittedOffset();
    assertThat(committed).isBetween(acknowledgedCommit, end);
    if (result.hasCommittedOffset()) {
      assertThat(result.getOffsetLag()).isEqualTo(end - committed);
      if (result.hasRecordLag()) {
        assertThat(result.getRecordLag()).isEqualTo(end - committed);
      }
      if (committed < end) {
        assertRecord(result.getNextUnread(), (int) committed);
      }
    }
  }

  private void assertRecord(RecordInfo record, int offset) {
    assertThat(record.getOffset()).isEqualTo(offset);
    assertThat(record.getTimestampMs()).isEqualTo(timestamps[offset]);
  }

  private long verifiedEndOffset(LogBounds bounds) {
    assertThat(bounds.getEndOffset())
        .as("log end")
        .isBetween(acknowledgedEnd, (long) timestamps.length);
    return bounds.getEndOffset();
  }

  private IntStream scan(long end, long fromMs, long toMs) {
    return IntStream.range(0, (int) end)
        .filter(offset -> timestamps[offset] >= fromMs && timestamps[offset] < toMs);
  }
}
