package io.whence.bench.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub;
import io.whence.v1.PartitionLag;
import java.util.List;

/** Compares every value that GetGroupLag reports for every partition with the consumed records. */
final class PartitionCheck {
  private static final int GROUPS_PER_CALL = 100;
  private static final long SCAN_BUDGET = 1L << 30;

  private PartitionCheck() {}

  /** Throws an AssertionError at the first difference. */
  static void run(GroupOffsetsServiceBlockingStub whence, Workload workload) {
    for (int first = 0; first < workload.groups(); first += GROUPS_PER_CALL) {
      int end = Math.min(workload.groups(), first + GROUPS_PER_CALL);
      GetGroupLagRequest.Builder request = GetGroupLagRequest.newBuilder();
      request.getScanBuilder().setMaxBytes(SCAN_BUDGET);
      for (int group = first; group < end; group++) {
        request.addQueriesBuilder().setGroup(Workload.group(group));
      }
      GetGroupLagResponse response = whence.getGroupLag(request.build());
      for (int group = first; group < end; group++) {
        List<PartitionLag> rows = response.getResults(group - first).getPartitionsList();
        assertThat(rows).as(Workload.group(group)).hasSize(Workload.PARTITIONS);
        for (PartitionLag row : rows) {
          check(row, workload.expected(group, row.getPartition()), response.getServerTimeMs());
        }
      }
    }
  }

  private static void check(PartitionLag row, Workload.Expected expected, long nowMs) {
    assertThat(
            List.of(row.getOffsetLag(), row.getRecordLag(), row.getStalenessMs(), row.getSpanMs()))
        .as(row::toString)
        .isEqualTo(
            List.of(
                expected.offsets(),
                expected.offsets(),
                nowMs - expected.nextTimestampMs(),
                expected.spanMs()));
  }
}
