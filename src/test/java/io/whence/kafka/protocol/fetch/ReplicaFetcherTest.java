package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedPartition;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the fetcher against scripted brokers. {@link ReplicaFetcherOutageIT} and {@link
 * LimitedBandwidthIT} repeat these scenarios with real brokers.
 */
class ReplicaFetcherTest {
  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedBroker broker1 = cluster.broker(1);
  private final TopicId id = cluster.createTopic("t", 2);
  private final ScriptedPartition log = cluster.partition("t", 0);
  private final RecordingEvents events = new RecordingEvents();
  private final RecordingFeed feed = new RecordingFeed("t", 0, id);
  private final ClientFactory clients = cluster.clients();
  private ReplicaFetcher fetcher;

  private void start(PartitionFeed... feeds) {
    fetcher = ScriptedFetcher.start(cluster, clients, events);
    Stream.of(feeds).forEach(fetcher::follow);
  }

  private void replicate(int records) {
    log.append(records);
    start(feed);
    cluster.runUntil(() -> feed.nextOffset() == records && feed.unchangedCount() > 0);
  }

  @AfterEach
  void stop() {
    fetcher.stop();
    cluster.runUntil(() -> cluster.runningThreads() == 0);
    fetcher.close();
    assertThat(events.fetcherFailures).isEmpty();
    assertThat(events.feedFailures).isEmpty();
  }

  @Test
  void idlePartition_highWatermarkIsTimestampedWithFetchRequestSendTime() {
    replicate(3);
    int confirmations = feed.unchangedCount();

    cluster.runUntil(() -> feed.unchangedCount() > confirmations);

    assertThat(feed.bounds().highWatermark()).isEqualTo(3);
    assertThat(Duration.ofNanos(cluster.nanos() - feed.bounds().asOfNanos()))
        .isEqualTo(FetchLimits.DEFAULT.maxWait());
  }

  @Test
  void throttledFetch_doesNotReportPartitionAsUpToDate() {
    feed.limit(new Bandwidth(64 << 20, cluster::nanos));
    replicate(10);
    FetchedBounds confirmed = feed.bounds();
    broker1.throttleFetches(Duration.ofSeconds(2));
    log.append(1);

    Duration throttled = cluster.runUntil(() -> events.throttled.get() == 4);

    assertThat(feed.bounds()).isEqualTo(confirmed);
    assertThat(throttled)
        .as("the throttle time is honoured")
        .isGreaterThanOrEqualTo(Duration.ofSeconds(6));
    assertThat(feed.bandwidth().bytesPerSecond()).isLessThan(64 << 20);

    broker1.recover();
    cluster.runUntil(() -> feed.nextOffset() == 11);
    assertThat(feed.bounds().highWatermark()).isEqualTo(11);
    assertThat(feed.faults()).isEmpty();
  }

  @Test
  void leaderChanges_causeNoSkippedRecordsDuplicatesOrErrors() {
    replicate(5);

    for (int change = 1; change <= 6; change++) {
      log.append(2);
      log.elect(1 + change % 2);
      log.append(3);
      cluster.runUntil(() -> feed.nextOffset() == log.endOffset());
      assertThat(feed.bounds().leaderEpoch()).isEqualTo(change);
    }

    assertThat(feed.bytes()).isEqualTo(log.read(0).array());
    assertThat(feed.faults()).isEmpty();
    assertThat(feed.events()).containsOnly("position");
  }

  /** The new leader's log may be shorter than, as long as, or longer than the local replica. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 5, 20})
  void uncleanElection_reportsDivergenceThenFetchesNewLeadersRecords(int newRecords) {
    replicate(15);
    int oldBytes = feed.bytes().length;

    broker1.stop();
    log.electUnclean(2, 10);
    log.append(newRecords);
    cluster.runUntil(
        () -> feed.bounds().leaderEpoch() == 1 && feed.nextOffset() == log.endOffset());

    assertThat(feed.events()).containsExactly("position", "diverged 0 10", "position");
    assertThat(Arrays.copyOfRange(feed.bytes(), oldBytes, feed.bytes().length))
        .isEqualTo(log.read(10).array());
    assertThat(feed.bounds().highWatermark()).isEqualTo(10 + newRecords);
  }

  @Test
  void unresponsiveBroker_failsOnlyItsPartitionsUntilItRecovers() {
    RecordingFeed otherFeed = new RecordingFeed("t", 1, id);
    cluster.partition("t", 1).elect(2);
    replicate(1);
    fetcher.follow(otherFeed);
    cluster.runUntil(() -> otherFeed.unchangedCount() > 0);
    FetchedBounds confirmed = feed.bounds();

    broker1.silence();
    cluster.partition("t", 1).append(4);

    assertThat(cluster.runUntil(() -> otherFeed.nextOffset() == 4))
        .isLessThan(Duration.ofSeconds(1));
    assertThat(cluster.runUntil(feed::isFailing)).isLessThan(Duration.ofSeconds(7));
    assertThat(feed.faults().get(0).message())
        .contains("broker 1 at 127.0.0.1:9001 timed out")
        .doesNotContain("request-timeout");
    assertThat(feed.bounds()).isEqualTo(confirmed);
    assertThat(otherFeed.faults()).isEmpty();

    broker1.recover();
    log.append(1);
    cluster.runUntil(() -> feed.nextOffset() == 2 && !feed.isFailing());
  }

  @Test
  void leadershipReturnsToARestartedBroker_reportsNoFault() {
    replicate(1);
    log.elect(2);
    cluster.runUntil(() -> feed.bounds().leaderEpoch() == 1);
    broker1.stop();
    cluster.advance(Duration.ofSeconds(10));
    broker1.recover();
    cluster.advance(Duration.ofSeconds(10));

    log.elect(1);
    cluster.runUntil(() -> feed.bounds().leaderEpoch() == 2);

    assertThat(feed.faults()).isEmpty();
  }

  @Test
  void leadershipMovesToAStoppedBroker_reportsItAsUnreachable() {
    replicate(1);
    cluster.broker(2).stop();

    log.elect(2);
    cluster.runUntil(feed::isFailing);

    assertThat(feed.faults().get(0).message()).endsWith("9002 is unreachable");
  }

  @Test
  void unresponsiveLeaderReplaced_fetchesFromNewLeader() {
    replicate(1);

    broker1.silence();
    log.elect(2);
    log.append(1);

    cluster.runUntil(() -> feed.nextOffset() == 2 && !feed.isFailing());
  }

  @Test
  void unresponsiveKafkaCluster_reportsLeaderUnavailable() {
    broker1.silence();
    start(feed);

    assertThat(cluster.runUntil(feed::isFailing)).isLessThan(Duration.ofSeconds(7));
    assertThat(feed.faults())
        .containsExactly(KafkaFault.unavailable("the cluster is not responding"));
  }

  @Test
  void fullOutageAndBootstrapAddressUnreachable_fetchingResumesViaCachedBrokerAddresses() {
    replicate(1);
    cluster.retireBootstrapAddress();
    broker1.stop();
    cluster.broker(2).stop();
    cluster.advance(Duration.ofSeconds(20));
    assertThat(feed.isFailing()).isTrue();

    broker1.recover();
    log.append(1);

    cluster.runUntil(() -> feed.nextOffset() == 2 && !feed.isFailing());
  }

  @Test
  void rejectedLogin_isReportedOnceAndRetriedWithBackoff() {
    broker1.rejectLogins();
    log.append(1);
    start(feed);

    cluster.advance(Duration.ofMinutes(5));

    assertThat(feed.faults()).map(KafkaFault::reason).containsExactly(ErrorReason.NOT_AUTHORIZED);
    assertThat(broker1.logins()).isBetween(5, 12);
    broker1.recover();
    assertThat(cluster.runUntil(() -> feed.nextOffset() == 1)).isLessThan(Duration.ofSeconds(65));
  }

  @Test
  void recreatedTopic_reportsStaleTopicAndDeliversNoNewRecords() {
    replicate(2);

    cluster.createTopic("t", 2);
    cluster.partition("t", 0).append(9);
    cluster.runUntil(
        () -> feed.faults().stream().anyMatch(fault -> fault.reason() == ErrorReason.STALE_TOPIC));

    assertThat(feed.nextOffset()).isEqualTo(2);
  }

  @Test
  void topicRecreatedSinceLastMetadataRefresh_isFetchedPromptlyAndListenerIsNotified() {
    replicate(2);
    cluster.advance(Duration.ofSeconds(2));
    TopicId recreated = cluster.createTopic("t", 3);
    cluster.partition("t", 2).append(9);
    Set<String> observed = ConcurrentHashMap.newKeySet();
    clients.observeTopics(
        (topic, topicId, count) -> observed.add(topic + " " + topicId + " " + count));
    RecordingFeed recreatedFeed = new RecordingFeed("t", 2, recreated);

    fetcher.follow(recreatedFeed);

    assertThat(cluster.runUntil(() -> recreatedFeed.nextOffset() == 9))
        .isLessThan(Duration.ofSeconds(2));
    assertThat(recreatedFeed.faults()).isEmpty();
    assertThat(observed).containsExactly("t " + recreated + " 3");
  }

  @Test
  void brokerWithoutFetchVersion12_isReportedAsUnsupported() {
    broker1.limitVersion(ApiKeys.FETCH, 11);
    start(feed);

    cluster.runUntil(feed::isFailing);

    assertThat(feed.faults()).map(KafkaFault::reason).containsExactly(ErrorReason.UNSUPPORTED);
  }

  @Test
  void partitionAddedAfterTheVersionWasRejected_failsWithoutWaitingForTheNextAttempt() {
    broker1.limitVersion(ApiKeys.FETCH, 11);
    start(feed);
    cluster.runUntil(feed::isFailing);
    RecordingFeed added = new RecordingFeed("t", 1, id);

    fetcher.follow(added);

    Duration simulatedWait = cluster.runUntil(added::isFailing);
    assertThat(simulatedWait).isLessThan(Duration.ofSeconds(2));
    assertThat(added.faults()).isEqualTo(feed.faults());
  }
}
