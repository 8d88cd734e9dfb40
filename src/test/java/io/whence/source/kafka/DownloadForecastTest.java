package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.source.ExpectedDownload;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DownloadForecastTest {
  private static Optional<String> warning(long offsets, long bytes, int unsized, boolean onDemand) {
    return DownloadForecast.warning(
        "prod", new ExpectedDownload(offsets, 0, bytes, unsized), onDemand);
  }

  @Test
  void downloadOfAtMostTenGigabytes_hasNoWarning() {
    assertThat(warning(1_000_000_000, 10_000_000_000L, 0, false)).isEmpty();
    assertThat(warning(1_000, 0, 3, false)).isEmpty();
  }

  @Test
  void downloadAboveTenGigabytes_warningStatesSizeAndSuggestsAlternative() {
    assertThat(warning(5, 10_000_000_001L, 0, false).orElseThrow())
        .contains("about 10.0 GB", "-Dwhence.kafka.prod.start=on-demand", "--bootstrap-server");
    assertThat(warning(5, 999_990_000_000L, 1, true).orElseThrow())
        .contains("at least 1.0 TB", "whence index drop");
  }

  @Test
  void manyRecordsOfUnknownSize_warnsWithTheRecordCount() {
    assertThat(warning(20_000_000, 0, 6, false).orElseThrow())
        .contains("20000000 records of unknown size");
  }
}
