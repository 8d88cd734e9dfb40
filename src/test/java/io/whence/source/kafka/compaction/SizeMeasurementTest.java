package io.whence.source.kafka.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.source.kafka.admin.KafkaAdmin.LeaderSize;
import io.whence.source.kafka.replica.FetchProgress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SizeMeasurementTest {
  private static final SizeMeasurement BEFORE = measure(1, 1_000, 10, 500, 10);

  private static SizeMeasurement measure(
      int leaderId, long sizeBytes, long fetchedOffset, long fetchedBytes, long endOffset) {
    return new SizeMeasurement(
        Optional.of(new LeaderSize(leaderId, sizeBytes)),
        new FetchProgress(fetchedOffset, fetchedBytes),
        endOffset);
  }

  @Test
  void leaderLogGrewByExactlyTheFetchedBytes_rulesOutCompaction() {
    assertThat(BEFORE.provesNothingRemovedSince(BEFORE)).isTrue();
    assertThat(measure(1, 1_300, 14, 800, 14).provesNothingRemovedSince(BEFORE)).isTrue();
  }

  @Test
  void leaderLogGrewByLessThanTheFetchedBytes_doesNotRuleOutCompaction() {
    assertThat(measure(1, 1_299, 14, 800, 14).provesNothingRemovedSince(BEFORE)).isFalse();
    assertThat(measure(1, 900, 10, 500, 10).provesNothingRemovedSince(BEFORE)).isFalse();
  }

  @Test
  void replicaBehindTheLeader_doesNotRuleOutCompaction() {
    // 300 bytes more were written and 300 removed.
    assertThat(measure(1, 1_300, 14, 800, 17).provesNothingRemovedSince(BEFORE)).isFalse();
  }

  @Test
  void replicaBehindAtTheEarlierMeasurement_doesNotRuleOutCompaction() {
    // The earlier size included 100 bytes that had not been fetched yet.
    assertThat(measure(1, 1_200, 14, 800, 14).provesNothingRemovedSince(BEFORE)).isFalse();
  }

  @Test
  void leaderChangedOrSizeUnknown_doesNotRuleOutCompaction() {
    SizeMeasurement noSize = new SizeMeasurement(Optional.empty(), BEFORE.fetched(), 10);

    assertThat(measure(2, 1_000, 10, 500, 10).provesNothingRemovedSince(BEFORE)).isFalse();
    assertThat(noSize.provesNothingRemovedSince(BEFORE)).isFalse();
    assertThat(BEFORE.provesNothingRemovedSince(noSize)).isFalse();
    assertThat(BEFORE.provesNothingRemovedSince(null)).isFalse();
  }

  @Test
  void writesDuringMeasurement_compactionIsSuspectedOnlyIfLogGrewLessThanExpected() {
    assertThat(measure(1, 1_250, 14, 800, 17).suggestsNothingRemovedSince(BEFORE, 50)).isTrue();
    assertThat(measure(1, 1_249, 14, 800, 17).suggestsNothingRemovedSince(BEFORE, 50)).isFalse();
    assertThat(measure(2, 1_250, 14, 800, 17).suggestsNothingRemovedSince(BEFORE, 50)).isFalse();
    assertThat(measure(1, 1_250, 14, 800, 14).suggestsNothingRemovedSince(BEFORE, 50))
        .as("a partition without concurrent writes")
        .isFalse();
  }
}
