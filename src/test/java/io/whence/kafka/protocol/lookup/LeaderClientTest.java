package io.whence.kafka.protocol.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedBroker broker1 = cluster.broker(1);
  private TopicId id = cluster.createTopic("t", 3);
  private final LeaderClient client =
      new LeaderClient(
          "lookups", cluster.clients(), TIMEOUT, 1 << 20, cluster.threads(), bytes -> {});

  @AfterEach
  void close() {
    client.close();
  }

  private Brokers.Target target(int partition) {
    return new Brokers.Target(
        new TopicPartition("t", partition), id, IsolationLevel.READ_UNCOMMITTED);
  }

  private CompletableFuture<Long> queueEnd(int partition) {
    return client
        .listOffset(target(partition), Brokers.LATEST, TIMEOUT)
        .thenApply(Brokers.ListedOffset::offset);
  }

  private CompletableFuture<Long> end(int partition) {
    CompletableFuture<Long> end = queueEnd(partition);
    client.flush();
    return cluster.finish(end);
  }

  private static void assertFails(CompletableFuture<?> result, ErrorReason reason, String message) {
    assertThatThrownBy(result::join)
        .cause()
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void partitionsWithSameLeader_areBatchedIntoOneRequest() {
    cluster.partition("t", 0).append(3);
    cluster.partition("t", 2).elect(2);
    cluster.partition("t", 2).append(5);
    List<CompletableFuture<Long>> ends = List.of(queueEnd(0), queueEnd(1), queueEnd(2));

    client.flush();

    assertThat(ends).map(end -> cluster.finish(end).join()).containsExactly(3L, 0L, 5L);
    assertThat(broker1.requests(ApiKeys.LIST_OFFSETS)).hasSize(1);
    assertThat(cluster.broker(2).requests(ApiKeys.LIST_OFFSETS)).hasSize(1);
  }

  @Test
  void requestsOfOnePartition_arePipelinedButLaterOnesWait() {
    end(0).join();
    broker1.delayResponses(Duration.ofMillis(500));
    List<CompletableFuture<Long>> ends =
        new ArrayList<>(List.of(queueEnd(0), queueEnd(0), queueEnd(0)));
    client.flush();
    cluster.advance(Duration.ofMillis(100));
    ends.add(queueEnd(1));
    client.flush();
    cluster.advance(Duration.ofMillis(100));

    assertThat(ends).noneMatch(CompletableFuture::isDone);
    assertThat(broker1.requests(ApiKeys.LIST_OFFSETS)).hasSize(4);
    assertThat(ends).map(end -> cluster.finish(end).join()).containsOnly(0L);
  }

  @Test
  void leaderChange_requestIsRetriedAtTheNewLeader() {
    end(0).join();
    cluster.partition("t", 0).elect(2);
    cluster.partition("t", 0).append(4);

    assertThat(end(0)).isCompletedWithValue(4L);
    assertThat(cluster.broker(2).requests(ApiKeys.LIST_OFFSETS)).hasSize(1);
  }

  private CompletableFuture<Brokers.ListedOffset> endWithLongDeadline(Brokers.Target target) {
    var end = client.listOffset(target, Brokers.LATEST, Duration.ofMinutes(1));
    client.flush();
    return end;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaderCrashesOrHangs_requestWaitsForTheElection(boolean hangs) {
    cluster.partition("t", 0).append(4);
    end(0).join();
    (hangs ? (Runnable) broker1::silence : (Runnable) broker1::stop).run();

    var end = endWithLongDeadline(target(0));
    cluster.advance(Duration.ofSeconds(10));
    assertThat(end).isNotDone();
    cluster.partition("t", 0).elect(2);

    assertThat(cluster.finish(end).join().offset()).isEqualTo(4);
  }

  @Test
  void partitionOfflineForLongerThanAnElection_failsPromptlyUntilItRecovers() {
    cluster.partition("t", 0).elect(-1);

    var first = endWithLongDeadline(target(0));
    assertThat(cluster.runUntil(first::isDone).toSeconds()).isEqualTo(25);
    assertFails(first, ErrorReason.LEADER_UNAVAILABLE, "has no leader");
    var second = endWithLongDeadline(target(0));
    assertThat(cluster.runUntil(second::isDone)).isLessThan(Duration.ofSeconds(1));
    assertFails(second, ErrorReason.LEADER_UNAVAILABLE, "has no leader");

    cluster.partition("t", 0).elect(1);
    cluster.advance(Duration.ofSeconds(2));
    assertThat(end(0)).isCompletedWithValue(0L);
    broker1.stop();
    var duringNextElection = endWithLongDeadline(target(0));
    cluster.advance(Duration.ofSeconds(10));
    assertThat(duringNextElection).isNotDone();
  }

  @Test
  void deletedTopic_doesNotWaitForAnElection() {
    var end =
        endWithLongDeadline(
            new Brokers.Target(
                new TopicPartition("deleted", 0), id, IsolationLevel.READ_UNCOMMITTED));

    assertThat(cluster.runUntil(end::isDone)).isLessThan(Duration.ofSeconds(3));
    assertFails(end, ErrorReason.LEADER_UNAVAILABLE, "UNKNOWN_TOPIC_OR_PARTITION");
  }

  @Test
  void fetchThrottledForLongerThanTheRetryLimit_succeeds() {
    cluster.partition("t", 0).append(2);
    broker1.throttleFetches(Duration.ofSeconds(8));
    var fetched = client.fetch(target(0), 0, 1 << 10, Duration.ofMinutes(2));
    client.flush();

    cluster.advance(Duration.ofSeconds(60));
    assertThat(client.throttling().orElseThrow()).contains("broker 1", "quota");
    broker1.recover();

    assertThat(cluster.finish(fetched).join().bytes()).isEqualTo(cluster.partition("t", 0).read(0));
  }

  @Test
  void unresponsiveBroker_requestsFailOnlyForPartitionsItLeads() {
    cluster.partition("t", 1).elect(2);
    end(0).join();
    end(1).join();
    broker1.silence();
    CompletableFuture<Long> pendingEnd = queueEnd(0);

    assertThat(end(1)).isCompletedWithValue(0L);
    assertThat(pendingEnd).isNotDone();
    assertThat(cluster.runUntil(pendingEnd::isDone)).isBetween(TIMEOUT, TIMEOUT.plusSeconds(1));
    assertFails(pendingEnd, ErrorReason.LEADER_UNAVAILABLE, "broker 1 at 127.0.0.1:9001 timed out");
  }

  @Test
  void fetchThrottledUntilDeadline_errorMentionsQuota() {
    cluster.partition("t", 0).append(2);
    broker1.throttleFetches(Duration.ofSeconds(2));
    var fetched = client.fetch(target(0), 0, 1 << 10, TIMEOUT);
    client.flush();

    assertFails(
        cluster.finish(fetched), ErrorReason.LEADER_UNAVAILABLE, "raise this client's quota");
    assertThat(broker1.requests(ApiKeys.FETCH)).hasSize(3);
  }

  @Test
  void requestForRecreatedTopic_failsWithStaleTopicError() {
    cluster.createTopic("t", 3);

    assertFails(end(0), ErrorReason.STALE_TOPIC, "was recreated");
  }

  @Test
  void topicCreatedAfterMetadataWasCached_requestSucceedsAfterMetadataRefresh() {
    end(0).join();
    id = cluster.createTopic("t", 4);
    cluster.partition("t", 3).append(2);

    assertThat(end(3)).isCompletedWithValue(2L);
  }

  @Test
  void rejectedLogin_failsRequestsAndRetriesLoginWithBackoff() {
    broker1.rejectLogins();
    for (int second = 0; second < 120; second++) {
      assertFails(end(0), ErrorReason.NOT_AUTHORIZED, "invalid credentials");
      cluster.advance(Duration.ofSeconds(1));
    }
    assertThat(broker1.logins()).isBetween(2, 7);

    broker1.recover();
    cluster.advance(Duration.ofMinutes(1));
    assertThat(end(0)).isCompletedWithValue(0L);
  }

  @Test
  void idleClient_stopsItsThreadAndReconnectsToKnownBrokersOnNextRequest() {
    end(0).join();
    cluster.advance(Duration.ofMinutes(5));
    assertThat(cluster.runningThreads()).isZero();
    cluster.retireBootstrapAddress();

    assertThat(end(0)).isCompletedWithValue(0L);
  }

  @Test
  void close_failsPendingAndLaterRequests() {
    end(0).join();
    broker1.silence();
    CompletableFuture<Long> pending = queueEnd(0);
    client.flush();
    cluster.advance(Duration.ofSeconds(1));

    client.close();

    assertFails(cluster.finish(pending), ErrorReason.DRAINING, "shutting down");
    assertFails(end(0), ErrorReason.DRAINING, "shutting down");
  }
}
