package io.whence.bench.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.record.CompressionCodec;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LookupRequestTest {
  private static final LogPlan PLAN =
      new LogPlan(
          "orders",
          5,
          10_000,
          Shape.DISORDERED,
          new LogPlan.Batches(CompressionCodec.NONE, 100, 50, 10));

  private static long[] expectedOffsets(LookupRequest lookup) {
    return IntStream.range(0, lookup.partitions())
        .mapToLong(
            i ->
                PLAN.expectedOffset(lookup.firstPartition() + i, lookup.timestampMs())
                    .orElseThrow())
        .toArray();
  }

  @Test
  void generatedLookups_haveAnExpectedOffsetInEveryPartition() {
    List<LookupRequest> lookups = LookupRequest.of(PLAN, 3, 100);
    assertThat(lookups).hasSize(100);
    for (LookupRequest lookup : lookups) {
      assertThatCode(() -> lookup.check(expectedOffsets(lookup), "Whence"))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void whenceAndKafkaRequestsForOneLookup_targetTheSamePartitions() {
    LookupRequest lookup = LookupRequest.of(PLAN, 3, 1).get(0);
    assertThat(lookup.request().getQueries(0).getPartitionsList())
        .containsExactly(
            lookup.firstPartition(), lookup.firstPartition() + 1, lookup.firstPartition() + 2);
    assertThat(lookup.request().getQueries(0).getPosition().getAtOrAfter().getEpochMs())
        .isEqualTo(lookup.timestampMs());
    assertThat(lookup.kafkaRequest())
        .containsOnlyKeys(lookup.partition(0), lookup.partition(1), lookup.partition(2));
  }

  @Test
  void responseCheck_offsetOffByOne_throwsWrongResultException() {
    LookupRequest lookup = LookupRequest.of(PLAN, 3, 1).get(0);
    long[] offsets = expectedOffsets(lookup);
    offsets[2]++;
    assertThatThrownBy(() -> lookup.check(offsets, "Whence"))
        .isInstanceOf(WrongResultException.class)
        .hasMessageContaining("instead of");
  }

  @Test
  void responseCheck_missingPartition_throwsWrongResultException() {
    LookupRequest lookup = LookupRequest.of(PLAN, 3, 1).get(0);
    assertThatThrownBy(() -> lookup.check(new long[2], "Whence"))
        .isInstanceOf(WrongResultException.class);
  }
}
