package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.whence.v1.ExportRange;
import io.whence.v1.LogBounds;
import io.whence.v1.ReadRecord;
import io.whence.v1.WindowAnswer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportPlanTest {
  private static final ExportRange PARTITION = ExportRange.newBuilder().setTopic("t").build();

  @ParameterizedTest
  @CsvSource({"10 20 30 70, true", "70 63 71 72, true", "10 20 30 40, false"})
  void unindexedEventTime_warnsOnlyIfDeletedRecordsMayBeInTheWindow(String times, boolean warns)
      throws Exception {
    ExportPlan plan = new ExportPlan(60, 65, false);
    plan.unindexedEventTime = true;
    LogBounds bounds = LogBounds.newBuilder().setLogStartOffset(1).setEndOffset(5).build();
    plan.add(
        PARTITION,
        WindowAnswer.newBuilder().setBounds(bounds).setStartCut(true).build(),
        Long.MAX_VALUE);

    plan.sampleEventTimes(
        (ranges, sink) -> {
          for (String time : times.split(" ", -1)) {
            sink.accept(
                ranges.get(0),
                ReadRecord.newBuilder().setEventTimeMs(Long.parseLong(time)).build());
          }
        });

    assertThat(plan.partitionsAffectedByRetention(0).isEmpty()).isEqualTo(!warns);
  }

  @Test
  void exportStartsAtTheLogStartOffset_samplesNothing() throws Exception {
    ExportPlan plan = new ExportPlan(60, 65, false);
    LogBounds bounds = LogBounds.newBuilder().setLogStartOffset(1).setEndOffset(5).build();
    plan.add(PARTITION, WindowAnswer.newBuilder().setBounds(bounds).setStartCut(true).build(), 5);
    plan.trimRanges(partition -> 1, Long.MAX_VALUE);

    plan.sampleEventTimes((ranges, sink) -> fail("sampled %s", ranges));

    assertThat(plan.partitionsAffectedByRetention(1).isEmpty()).isTrue();
  }
}
