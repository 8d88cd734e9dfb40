package io.whence.lookup;

import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.source.BrokerWait;
import io.whence.testkit.ProbedSource;
import io.whence.testkit.RecoveredFailureLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionLookupsTest {
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition("t", 0), new TopicPartition("t", 1));

  @Test
  void bugInEachFastPath_isLoggedOnceAndTheFullSearchReturnsTheResults(@TempDir Path directory)
      throws Exception {
    try (ProbedSource source = new ProbedSource(directory, 0);
        RecoveredFailureLog log = new RecoveredFailureLog()) {
      source.createTopic("t", 2);

      LookupResults<TopicPartition, Integer> results =
          BrokerWait.block(
              Cancellation.NONE,
              wait ->
                  PartitionLookups.openWithCachedMetadata(
                          source,
                          new LookupOptions(
                              READ_UNCOMMITTED, ScanLimits.DEFAULT, PeerViews.NONE, wait))
                      .run(PARTITIONS, FreshnessRule.never(), new BrokenFastPaths()));

      assertThat(PARTITIONS).map(results::of).containsExactly(0, 1);
      assertThat(log.lines())
          .satisfiesExactly(
              line -> assertThat(line).endsWith("bug in the batch search"),
              line -> assertThat(line).endsWith("bug in the single search"));
    }
  }

  private static final class BrokenFastPaths implements Search<TopicPartition, Integer> {
    @Override
    public Integer search(TopicPartition key, PartitionAccess partition) {
      return key.partition();
    }

    @Override
    public Integer searchInMemory(TopicPartition key, LogSnapshot log) {
      throw new IllegalStateException("bug in the single search");
    }

    @Override
    public void searchBatchInMemory(
        List<TopicPartition> keys, LogSnapshot[] logs, List<Integer> results) {
      throw new IllegalStateException("bug in the batch search");
    }

    @Override
    public boolean supportsInMemorySearch() {
      return true;
    }
  }
}
