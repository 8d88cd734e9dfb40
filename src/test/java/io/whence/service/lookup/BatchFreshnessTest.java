package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.grpc.GrpcCalls;
import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PartitionResolver;
import io.whence.source.PartitionLogs;
import io.whence.testkit.ProbedSource;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimestampAnswer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code max_staleness_ms} on a query whose replicas differ in staleness. */
class BatchFreshnessTest extends TimestampLookupFixture {
  private final long[] agesMs = {10, 500, 20};
  private final List<Integer> confirmed = new ArrayList<>();
  private final List<String> resolverCalls = new ArrayList<>();
  private long agingMs;
  private ProbedSource leader;

  @BeforeEach
  void follow() throws IOException {
    leader = new ProbedSource(directory.resolve("leader"), 1_690_000_000_010L);
    leader.createTopic("real", 1);
    leader.append("real", 0, 1_690_000_000_001L);
    LogSnapshot log = leader.logs("real").snapshot(0);
    logs.put(
        "followed",
        new PartitionLogs() {
          @Override
          public int count() {
            return agesMs.length;
          }

          @Override
          public LogSnapshot snapshot(int partition) {
            return log;
          }

          @Override
          public long stalenessMs(int partition, long ofSource) {
            long ageMs = agesMs[partition];
            agesMs[partition] += ageMs == 500 ? agingMs : 0;
            return ageMs;
          }
        });
    logs.follow(
        partitions -> {
          for (TopicPartition partition : partitions) {
            confirmed.add(partition.partition());
            agesMs[partition.partition()] = 0;
          }
          return Map.of();
        });
  }

  @AfterEach
  void closeLeader() throws IOException {
    leader.close();
  }

  @Test
  void allReplicasWithinMaxStaleness_lookupRunsInOneBatchWithoutQueryingLeaders() {
    assertThat(stalenessMs(500, false)).containsExactly(10L, 500L, 20L);
    assertThat(confirmed).isEmpty();
    assertThat(resolverCalls).containsExactly("resolveBatch");
  }

  @Test
  void oneReplicaExceedsMaxStaleness_lookupQueriesOnlyThatPartitionsLeader() {
    assertThat(stalenessMs(499, false)).containsExactly(10L, 0L, 20L);
    assertThat(confirmed).containsExactly(1);
  }

  @Test
  void replicaExceedsMaxStalenessDuringLookup_logEndIsCheckedWithLeader() {
    agingMs = 1;

    assertThat(stalenessMs(500, false)).containsExactly(10L, 0L, 20L);
    assertThat(confirmed).containsExactly(1);
  }

  @Test
  void localOnlyLookup_oneReplicaExceedsMaxStaleness_failsOnlyThatPartition() {
    stalenessMs(499, true);

    assertThat(reasons(response(), 0)).containsExactly("", "ERROR_REASON_LEADER_UNAVAILABLE", "");
  }

  private List<Long> stalenessMs(long limitMs, boolean localOnly) {
    ResolveTimestampRequest request =
        request(query("followed")).toBuilder()
            .setMaxStalenessMs(limitMs)
            .setLocalOnly(localOnly)
            .build();
    GrpcCalls.sliced(
        runner,
        answers,
        scope -> new TimestampLookup(recordingResolver(), request, scope, workspaces));
    loop.runAll();
    return response().getResults(0).getAnswersList().stream()
        .map(TimestampAnswer::getStalenessMs)
        .toList();
  }

  private PartitionResolver recordingResolver() {
    return (PartitionResolver)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {PartitionResolver.class},
            (proxy, method, arguments) -> {
              resolverCalls.add(method.getName());
              return method.invoke(new LogResolver(), arguments);
            });
  }
}
