package io.whence.bench.lag;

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

  /** Returns the number of wrong or missing partitions. */
  static long countWrong(GroupOffsetsServiceBlockingStub whence, Workload workload) {
    long wrong = 0;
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
        wrong += Math.abs(Workload.PARTITIONS - rows.size());
        for (PartitionLag row : rows) {
          Workload.Expected expected = workload.expected(group, row.getPartition());
          wrong += isCorrect(row, expected, response.getServerTimeMs()) ? 0 : 1;
        }
      }
    }
    return wrong;
  }

  private static boolean isCorrect(PartitionLag row, Workload.Expected expected, long nowMs) {
    return row.getOffsetLag() == expected.offsets()
        && row.getRecordLag() == expected.offsets()
        && row.getStalenessMs() == nowMs - expected.nextTimestampMs()
        && row.hasSpanMs()
        && row.getSpanMs() == expected.spanMs();
  }
}
