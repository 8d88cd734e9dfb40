package io.whence.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.OffsetRange;
import org.junit.jupiter.api.Test;

class ExpectedDownloadTest {
  private static final OffsetRange LOCAL = new OffsetRange(900, 1_000);

  @Test
  void tieredPartition_extrapolatesTheSizeFromTheLocalLog() {
    assertThat(ExpectedDownload.of(0, new OffsetRange(800, 950), LOCAL, 5_000))
        .isEqualTo(new ExpectedDownload(850, 800, 42_500, 0));
  }

  @Test
  void partitionOfUnknownSize_isReportedOnlyIfItHasRecordsLeftToDownload() {
    assertThat(ExpectedDownload.of(900, new OffsetRange(0, 0), LOCAL, 0))
        .isEqualTo(new ExpectedDownload(100, 0, 0, 1));
    assertThat(ExpectedDownload.of(900, LOCAL, LOCAL, 0)).isEqualTo(ExpectedDownload.NONE);
  }
}
