package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.cluster.Role;
import io.whence.kafka.Bandwidth;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedPartition;
import io.whence.kafka.protocol.fetch.FetchEvents;
import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import io.whence.kafka.protocol.fetch.ScriptedFetcher;
import io.whence.kafka.protocol.logend.LogEndBatch;
import io.whence.log.file.LogEvents;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FakeLeaders;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.source.kafka.replica.ReplicaOptions;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.StartOffsets;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.LogEnvironments;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a replica and its confirmations while a scripted leader crashes, throttles or truncates.
 */
class LeaderFaultsTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final RetryPolicy PATIENT = new RetryPolicy(Duration.ofMinutes(1));

  /** Its limit of 50 ms is shorter than three backoffs. */
  private static final RetryPolicy IMPATIENT = new RetryPolicy(Duration.ofMillis(10));

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedBroker broker1 = cluster.broker(1);
  private final TopicId id = cluster.createTopic("t", 1);
  private final ScriptedPartition log = cluster.partition("t", 0);
  private final FakeLeaders leaders = new FakeLeaders();
  private final AtomicInteger listOffsetsCount = new AtomicInteger();
  private final List<String> truncations = new CopyOnWriteArrayList<>();
  private ReplicaFetcher fetcher;
  private KafkaTopicCache topics;
  private FollowedPartition replica;

  @BeforeEach
  void replicate(@TempDir Path directory) {
    fetcher = ScriptedFetcher.start(cluster, cluster.clients(), FetchEvents.NOOP);
    topics = newTopicCache(directory, new ReplicaFetchers(List.of(fetcher)));
    log.append(15);
    topics.update(Map.of("t", new KafkaAdmin.Topic(id, 1, System.nanoTime())), () -> false);
    replica = topics.partitions().get(0);

    cluster.runUntil(replica::isCaughtUp);
  }

  private KafkaTopicCache newTopicCache(Path directory, ReplicaFetchers fetchers) {
    StartOffsets start =
        new StartOffsets(
            leaders, new StartPoint.Earliest(), InstantSource.system(), Duration.ofMinutes(1));
    ReplicaStore store =
        new ReplicaStore(
            "prod",
            directory,
            LogEnvironments.of(
                InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP),
            (topicId, localLog) ->
                new FollowedPartition(
                    "prod",
                    topicId,
                    localLog,
                    new ResetOffsetLookup(start, fetchers),
                    new ReplicaOptions(
                        Duration.ofMinutes(1),
                        Bandwidth.UNLIMITED,
                        false,
                        null,
                        (from, to) -> truncations.add(from + " to " + to),
                        System::nanoTime)),
            fetchers);
    return new KafkaTopicCache("prod", store, (name, topicId) -> Integer.MAX_VALUE);
  }

  @AfterEach
  void stop() {
    fetcher.stop();
    cluster.runUntil(() -> cluster.runningThreads() == 0);
    fetcher.close();
  }

  private CompletableFuture<Map<TopicPartition, WhenceException>> confirm(
      RetryPolicy policy, Cancellation cancellation) {
    return new Confirmations(topics, this::listOffsets, leaders, policy)
        .confirm(List.of(NAME), BrokerWaits.inline(cancellation))
        .subscribeAsCompletionStage();
  }

  private void listOffsets(List<LogEndBatch> batches) {
    listOffsetsCount.incrementAndGet();
    batches.forEach(batch -> batch.complete(0, log.endOffset(), -1));
  }

  private boolean isInSync() {
    return replica.fault().isEmpty() && replica.log().snapshot().highWatermark() == log.endOffset();
  }

  private void crashLeader() {
    broker1.stop();
    cluster.runUntil(() -> replica.fault().isPresent());
  }

  private void throttleLeader() {
    broker1.throttleFetches(Duration.ofSeconds(2));
    cluster.advance(Duration.ofSeconds(3));
    log.append(1);
  }

  @Test
  void leaderCrashes_confirmationWaitsForTheElection() {
    crashLeader();

    var confirmation = confirm(PATIENT, Cancellation.NONE);
    assertThat(confirmation).isNotDone();
    log.elect(2);
    log.append(1);
    cluster.runUntil(this::isInSync);

    assertThat(confirmation.join()).isEmpty();
  }

  @Test
  void leaderDownForLongerThanTheLimit_confirmationFailsImmediately() {
    crashLeader();
    await().until(() -> replica.outageMs(0) > IMPATIENT.limit().toMillis());

    var confirmation = confirm(IMPATIENT, Cancellation.NONE);

    assertThat(confirmation).isDone();
    assertThat(confirmation.join().get(NAME)).hasMessageContaining("broker 1 at 127.0.0.1:9001");
  }

  @Test
  void replicaMovesAwayDuringAnElection_confirmationAllowsAFallback() {
    crashLeader();
    var confirmation = confirm(PATIENT, Cancellation.NONE);

    topics.assign((topic, partition) -> Role.NONE, () -> false);

    assertThat(confirmation.join().get(NAME).reason()).isEqualTo(ErrorReason.NOT_FOLLOWED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void releasedReplicaCloses_confirmationAllowsAFallbackWithoutWaiting(boolean awaitsFetch)
      throws Exception {
    topics.assign((topic, partition) -> Role.NONE, () -> false);
    List<LogEndBatch> requests = new CopyOnWriteArrayList<>();
    var confirmation =
        new Confirmations(topics, requests::addAll, leaders, PATIENT)
            .confirm(List.of(NAME), BrokerWaits.inline(Cancellation.NONE))
            .subscribeAsCompletionStage();
    Runnable respond = () -> requests.get(0).complete(0, log.endOffset() + 1, -1);
    if (awaitsFetch) {
      respond.run();
    }
    assertThat(confirmation).isNotDone();

    assertThat(topics.closeReleased(Duration.ZERO)).isTrue();
    if (!awaitsFetch) {
      respond.run();
    }

    assertThat(confirmation).isDone();
    assertThat(confirmation.join().get(NAME).reason()).isEqualTo(ErrorReason.NOT_FOLLOWED);
  }

  @Test
  void throttledForLongerThanTheLimit_confirmationKeepsWaiting() {
    throttleLeader();

    var confirmation = confirm(IMPATIENT, Cancellation.NONE);
    await().until(() -> listOffsetsCount.get() > 4 || confirmation.isDone());
    assertThat(confirmation).isNotDone();
    broker1.recover();
    cluster.runUntil(this::isInSync);

    assertThat(confirmation.join()).isEmpty();
  }

  @Test
  void throttledUntilTheDeadline_errorNamesTheQuota() {
    throttleLeader();
    Cancellation shortDeadline =
        new Cancellation() {
          @Override
          public void check() {}

          @Override
          public long remainingNanos() {
            return Duration.ofMillis(100).toNanos();
          }
        };

    assertThat(confirm(PATIENT, shortDeadline).join().get(NAME))
        .hasMessageContaining("raise this client's quota");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 20})
  void uncleanElection_isReportedOnceWithBothOffsets(int newRecords) {
    broker1.stop();
    log.electUnclean(2, 10);
    log.append(newRecords);

    cluster.advance(Duration.ofSeconds(20));

    assertThat(isInSync()).isTrue();
    assertThat(truncations).containsExactly("15 to 10");
  }

  @Test
  void cleanElection_reportsNoTruncation() {
    log.elect(2);
    log.append(1);

    cluster.runUntil(this::isInSync);

    assertThat(truncations).isEmpty();
  }
}
