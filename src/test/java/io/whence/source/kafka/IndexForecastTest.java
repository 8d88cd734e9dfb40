package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.source.ExpectedDownload;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexForecastTest {
  private static final long GB = 1_000_000_000;

  private static IndexForecast billionRecords(
      long downloadBytes, int unsizedPartitions, long freeBytes) {
    return IndexForecast.of(
        List.of(), new ExpectedDownload(GB, 0, downloadBytes, unsizedPartitions), GB, freeBytes);
  }

  @Test
  void volumeBelowTheUpperEstimate_warnsWithTheRangeAndARemedy() {
    assertThat(
            billionRecords(1000 * GB, 0, 20 * GB)
                .volumeWarning("prod", Path.of("/data"))
                .orElseThrow())
        .contains("/data", "9.0 GB to 79.0 GB", "20.0 GB is available", "whence.kafka.prod.topics");
    assertThat(billionRecords(1000 * GB, 0, 79 * GB).volumeWarning("prod", Path.of("/data")))
        .isEmpty();
  }

  @Test
  void smallDownload_rulesOutSingleRecordBatchesOnlyIfItsSizeIsKnown() {
    assertThat(billionRecords(10 * GB, 0, 0).maxDiskBytes()).isEqualTo(28 * GB);
    assertThat(billionRecords(10 * GB, 1, 0).maxDiskBytes()).isEqualTo(79 * GB);
  }
}
