package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedPartition;
import io.whence.model.TopicId;
import io.whence.testkit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests partitions that the fetcher confirms through its session's clock. */
class SettledPartitionsTest {
  private static final int PARTITIONS = 8;
  private static final Duration MAX_STALENESS = Duration.ofSeconds(3);

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final TopicId id = cluster.createTopic("t", PARTITIONS);
  private final RecordingEvents events = new RecordingEvents();
  private final List<SettlingFeed> feeds =
      IntStream.range(0, PARTITIONS).mapToObj(SettlingFeed::new).toList();
  private final SettlingFeed feed = feeds.get(0);
  private final ReplicaFetcher fetcher = ScriptedFetcher.start(cluster, cluster.clients(), events);

  private final class SettlingFeed extends RecordingFeed {
    private final ScriptedPartition log;
    private final TreeMap<Long, Long> endsByTime = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
    private final AtomicInteger recoveries = new AtomicInteger();
    private final AtomicInteger throttles = new AtomicInteger();
    private final Runnable onRecovery = recoveries::incrementAndGet;
    private volatile SessionClock clock;
    private volatile long awaited = -1;
    private volatile List<Runnable> callbacks;

    SettlingFeed(int partition) {
      super("t", partition, id);
      log = cluster.partition("t", partition);
    }

    void produce() {
      log.append(1);
      endsByTime.put(cluster.nanos(), log.endOffset());
    }

    void assertClockIsTruthful() {
      if (clock != null) {
        assertThat(nextOffset())
            .isGreaterThanOrEqualTo(endsByTime.lowerEntry(clock.asOfNanos()).getValue());
      }
    }

    @Override
    public boolean canSettle() {
      return true;
    }

    @Override
    public void settled(SessionClock shared) {
      clock = shared;
      shared.addRecoveryListener(onRecovery, MAX_STALENESS.toMillis());
    }

    @Override
    public void unsettled(SessionClock shared) {
      clock = null;
      shared.removeRecoveryListener(onRecovery);
    }

    @Override
    public void throttled() {
      throttles.incrementAndGet();
    }

    @Override
    public long awaitedOffset() {
      return awaited;
    }

    @Override
    public void setFetcherCallbacks(Runnable unsettle, Runnable wakeup) {
      callbacks = List.of(unsettle, wakeup);
    }
  }

  @BeforeEach
  void follow() {
    feeds.forEach(fetcher::follow);
    awaitSettled();
  }

  private void awaitSettled() {
    cluster.runUntil(
        () ->
            feeds.stream()
                .allMatch(each -> each.clock != null && each.nextOffset() == each.log.endOffset()));
  }

  @AfterEach
  void stop() {
    fetcher.stop();
    cluster.runUntil(() -> cluster.runningThreads() == 0);
    fetcher.close();
    assertThat(events.fetcherFailures).isEmpty();
    assertThat(events.feedFailures).isEmpty();
  }

  private List<FetchRequestData> fetches() {
    return cluster.broker(1).requests(ApiKeys.FETCH).stream()
        .map(request -> (FetchRequestData) request.body())
        .toList();
  }

  @Test
  void trafficOnAnotherPartition_keepsASettledOneFreshWithoutCallingIt() {
    int calls = feed.callCount();

    for (int i = 0; i < 100; i++) {
      feeds.get(1).produce();
      cluster.advance(Duration.ofMillis(20));
    }

    assertThat(feed.callCount()).isEqualTo(calls);
    assertThat(Duration.ofNanos(cluster.nanos() - feed.clock.asOfNanos()))
        .isLessThan(Duration.ofMillis(50));
    assertThat(feed.recoveries).hasValue(0);
    assertThat(fetches())
        .filteredOn(fetch -> fetch.sessionEpoch() == FetchMetadata.INITIAL_EPOCH)
        .hasSize(1);
  }

  @Test
  void awaitedRecord_isExpedited() {
    feeds.get(1).produce();
    cluster.runUntil(() -> feeds.get(1).nextOffset() == 1);

    feed.produce();
    feed.awaited = 1;
    feed.callbacks.forEach(Runnable::run);

    cluster.runUntil(() -> feed.nextOffset() == 1);
    assertThat(fetches())
        .filteredOn(fetch -> fetch.sessionEpoch() == FetchMetadata.FINAL_EPOCH)
        .hasSize(1);
  }

  @Test
  void unfollowedPartition_leavesTheClockAndTheSession() {
    fetcher.unfollow(feed);

    cluster.runUntil(
        () -> fetches().stream().anyMatch(fetch -> !fetch.forgottenTopicsData().isEmpty()));

    assertThat(feed.clock).isNull();
    assertThat(feeds.get(1).clock).isNotNull();
  }

  @Test
  void throttledFetch_isReportedAndDoesNotAdvanceTheClock() {
    SessionClock clock = feed.clock;
    long confirmedNanos = clock.asOfNanos();

    cluster.broker(1).throttleFetches(Duration.ofSeconds(1));

    cluster.runUntil(() -> feed.throttles.get() == 2);
    assertThat(clock.asOfNanos()).isEqualTo(confirmedNanos);
  }

  @Test
  void responseAfterMaxStaleness_notifiesTheSettledPartitions() {
    cluster.broker(1).delayResponses(MAX_STALENESS.plusSeconds(1));

    cluster.runUntil(() -> feed.recoveries.get() > 0);

    assertThat(feed.faults()).isEmpty();
  }

  @Test
  void randomFaults_neverConfirmAPartitionThatLacksARecord() {
    Random random = Seeds.random();
    int settledChecks = 0;
    for (int step = 0; step < 1_500; step++) {
      SettlingFeed chosen = feeds.get(random.nextInt(PARTITIONS));
      ScriptedBroker broker = cluster.broker(1 + random.nextInt(2));
      switch (random.nextInt(60)) {
        case 0 -> broker.stop();
        case 1 -> broker.silence();
        case 2 -> broker.throttleFetches(Duration.ofMillis(200));
        case 3 -> broker.delayResponses(Duration.ofMillis(150));
        case 4, 5 -> chosen.log.elect(broker.node().id());
        case 6, 7 -> fetcher.reposition(chosen);
        case 8, 9, 10, 11, 12, 13, 14, 15, 16, 17 -> broker.recover();
        default -> chosen.produce();
      }
      if (random.nextInt(4) == 0) {
        chosen.awaited = chosen.log.endOffset();
        chosen.callbacks.forEach(Runnable::run);
      }
      cluster.advance(Duration.ofMillis(1L << random.nextInt(10)));
      feeds.forEach(SettlingFeed::assertClockIsTruthful);
      settledChecks += feed.clock == null ? 0 : 1;
    }

    cluster.broker(1).recover();
    cluster.broker(2).recover();
    awaitSettled();
    assertThat(settledChecks).isGreaterThan(100);
    assertThat(feeds)
        .allSatisfy(each -> assertThat(each.bytes()).isEqualTo(each.log.read(0).array()));
  }
}
