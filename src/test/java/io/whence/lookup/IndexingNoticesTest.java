package io.whence.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.source.ExpectedDownload;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexingNoticesTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, nothing",
    "6000, 0, 1, an unknown amount",
    "6000, 6085125, 0, about 6.1 MB",
    "9000, 6085125, 1, at least 6.1 MB"
  })
  void describe_distinguishesKnownFromUnknownSizes(
      long offsets, long bytes, int unknownPartitions, String expected) {
    ExpectedDownload size = new ExpectedDownload(offsets, 0, bytes, unknownPartitions);

    assertThat(IndexingNotices.describe(size)).isEqualTo(expected);
  }
}
