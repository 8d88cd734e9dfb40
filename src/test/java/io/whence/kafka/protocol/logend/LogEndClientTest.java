package io.whence.kafka.protocol.logend;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogEndClientTest {
  private static final long DECLINED = -1;

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedBroker broker1 = cluster.broker(1);
  private final TopicId id = cluster.createTopic("t", 2);
  private final LogEndClient client =
      new LogEndClient(cluster.clients(), Duration.ofSeconds(5), cluster.threads());

  @BeforeEach
  void connect() {
    cluster.partition("t", 1).elect(2);
    awaitEnds(0, 0);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private LogEndBatch submit(int... partitions) {
    LogEndBatch batch =
        new LogEndBatch(
            "t",
            id,
            partitions.length,
            (declined, entries) ->
                IntStream.of(entries)
                    .forEach(entry -> declined.fail(entry, new TimeoutException())));
    IntStream.of(partitions).forEach(partition -> batch.add(partition, 0));
    client.submit(List.of(batch));
    return batch;
  }

  private List<Long> ends(LogEndBatch batch) {
    cluster.finish(batch.done());
    return IntStream.range(0, batch.size())
        .mapToObj(entry -> batch.hasResult(entry) ? batch.offset(entry) : DECLINED)
        .toList();
  }

  /** Repeats the call until the client has metadata and connections, then checks the log ends. */
  private void awaitEnds(long firstEnd, long secondEnd) {
    for (int call = 0; call < 3; call++) {
      ends(submit(0, 1));
      cluster.advance(Duration.ofSeconds(1));
    }
    assertThat(ends(submit(0, 1))).containsExactly(firstEnd, secondEnd);
  }

  @Test
  void lookupsDuringInFlightRequest_areBatchedIntoNextRequestAndReturnLatestOffsets() {
    broker1.delayResponses(Duration.ofMillis(100));
    int before = broker1.requests(ApiKeys.LIST_OFFSETS).size();
    LogEndBatch firstBatch = submit(0);
    cluster.advance(Duration.ofMillis(10));
    cluster.partition("t", 0).append(1);
    LogEndBatch secondBatch = submit(0);
    LogEndBatch thirdBatch = submit(0, 0);

    assertThat(ends(firstBatch)).containsExactly(0L);
    assertThat(ends(secondBatch)).containsExactly(1L);
    assertThat(ends(thirdBatch)).containsExactly(1L, 1L);
    assertThat(broker1.requests(ApiKeys.LIST_OFFSETS)).hasSize(before + 2);
  }

  @Test
  void unresponsiveLeader_switchesToFallbackLookupWithoutWaitingForRequestTimeout() {
    broker1.silence();
    LogEndBatch batch = submit(0, 1);

    assertThat(cluster.runUntil(batch.done()::isDone)).isLessThan(Duration.ofMillis(400));
    assertThat(ends(batch)).containsExactly(DECLINED, 0L);
  }

  @Test
  void leaderChange_lookupUsesFallbackUntilMetadataIsRefreshed() {
    cluster.partition("t", 0).elect(2);
    cluster.partition("t", 0).append(7);

    assertThat(ends(submit(0, 1))).containsExactly(DECLINED, 0L);
    awaitEnds(7, 0);
  }

  @Test
  void rejectedLogin_lookupsUseFallbackWithoutRetryingLogin() {
    broker1.stop();
    cluster.advance(Duration.ofSeconds(1));
    broker1.recover();
    broker1.rejectLogins();
    int logins = broker1.logins();

    for (int call = 0; call < 40; call++) {
      assertThat(ends(submit(0))).containsExactly(DECLINED);
      cluster.advance(Duration.ofMillis(100));
    }
    assertThat(broker1.logins()).isEqualTo(logins + 1);
  }
}
