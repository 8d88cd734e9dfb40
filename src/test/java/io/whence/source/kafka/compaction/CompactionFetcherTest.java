package io.whence.source.kafka.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Bandwidth;
import org.junit.jupiter.api.Test;

class CompactionFetcherTest {
  private final Bandwidth bandwidth = new Bandwidth(1_000, () -> 0);

  @Test
  void noOtherDownloads_compactionChecksUseTheFullBandwidth() {
    assertThat(CompactionFetcher.recordDownloadAndGetPauseMs(bandwidth, 100)).isEqualTo(100);
  }

  @Test
  void bandwidthSaturatedByBackfills_compactionChecksStillGetHalfOfTheBandwidth() {
    assertThat(bandwidth.recordDownload(30_000)).isEqualTo(30_000);

    assertThat(CompactionFetcher.recordDownloadAndGetPauseMs(bandwidth, 100)).isEqualTo(200);
    assertThat(bandwidth.recordDownload(1_000)).isEqualTo(31_100);
  }
}
