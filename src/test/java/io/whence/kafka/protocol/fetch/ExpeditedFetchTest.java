package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedPartition;
import io.whence.model.TopicId;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests expedited fetches, which skip the pause between Fetch requests for a partition that a
 * lookup is waiting for, and the longer pause of an idle fetcher. Each test starts at the beginning
 * of a pause, in a session with 500 partitions.
 */
class ExpeditedFetchTest {
  private static final int PARTITIONS = 500;
  private static final int PARTITION_MAX_BYTES = 1_024;
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(300);
  private static final Duration PAUSE =
      Duration.ofMillis(FetchLimits.DEFAULT.pauseMillis(0, PARTITIONS));

  private final ScriptedCluster cluster = new ScriptedCluster(1);
  private final TopicId id = cluster.createTopic("t", PARTITIONS);
  private final ScriptedPartition log = cluster.partition("t", 0);
  private final AwaitedFeed feed = new AwaitedFeed(id);
  private final RecordingEvents events = new RecordingEvents();
  private final AtomicLong idleIntervalMs = new AtomicLong();
  private ReplicaFetcher fetcher;

  private static final class AwaitedFeed extends RecordingFeed {
    private volatile long awaited = -1;
    private volatile Runnable wakeup;

    AwaitedFeed(TopicId id) {
      super("t", 0, id);
    }

    void await(long offset) {
      awaited = offset;
      wakeup.run();
    }

    @Override
    public long awaitedOffset() {
      return awaited;
    }

    @Override
    public void setFetcherCallbacks(Runnable unsettle, Runnable action) {
      wakeup = action;
    }
  }

  @BeforeEach
  void startAndPause() {
    Iterator<ThreadFactory> threads =
        List.<ThreadFactory>of(cluster.threads(), Thread::new).iterator();
    fetcher =
        ReplicaFetcher.start(
            "test",
            cluster.clients(),
            FetchLimits.fromClientSettings(
                Map.of(
                    "bootstrap.servers",
                    "unused:1",
                    "max.partition.fetch.bytes",
                    PARTITION_MAX_BYTES),
                Duration.ZERO),
            partitions -> idleIntervalMs.get(),
            task -> threads.next().newThread(task),
            events);
    cluster.addBarrier(() -> fetcher.whenDelivered().toCompletableFuture().join());
    fetcher.follow(feed);
    IntStream.range(1, PARTITIONS)
        .forEach(number -> fetcher.follow(new RecordingFeed("t", number, id)));
    cluster.runUntil(() -> feed.unchangedCount() > 2);
    log.append(1);
    cluster.runUntil(() -> feed.nextOffset() == 1);
  }

  @AfterEach
  void stop() {
    fetcher.stop();
    cluster.runUntil(() -> cluster.runningThreads() == 0);
    fetcher.close();
    assertThat(events.fetcherFailures).isEmpty();
    assertThat(events.feedFailures).isEmpty();
  }

  private List<FetchRequestData> requestsWithoutSession() {
    return cluster.broker(1).requests(ApiKeys.FETCH).stream()
        .map(request -> (FetchRequestData) request.body())
        .filter(fetch -> fetch.sessionEpoch() == FetchMetadata.FINAL_EPOCH)
        .toList();
  }

  @Test
  void noQueryWaitingForRecords_nextFetchWaitsForConfiguredInterval() {
    log.append(2);

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 3)).isGreaterThanOrEqualTo(PAUSE);
    assertThat(requestsWithoutSession()).isEmpty();
  }

  @Test
  void queryWaitingForRecords_onlyItsPartitionIsFetchedAheadOfSchedule() {
    log.append(2);
    cluster.partition("t", 1).append(1);
    feed.await(3);

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 3)).isLessThan(PAUSE);
    assertThat(requestsWithoutSession())
        .singleElement()
        .satisfies(fetch -> assertThat(fetch.topics().get(0).partitions()).hasSize(1));
  }

  @Test
  void regularFetchAfterExpeditedFetch_deliversNoDuplicatesOrStaleHighWatermark() {
    log.append(2);
    feed.await(3);
    cluster.runUntil(() -> feed.nextOffset() == 3);
    int confirmations = feed.unchangedCount();

    cluster.runUntil(() -> feed.unchangedCount() > confirmations);
    assertThat(feed.bounds().highWatermark()).isEqualTo(3);
    log.append(4);
    cluster.runUntil(() -> feed.nextOffset() == 7);

    assertThat(feed.bytes()).isEqualTo(log.read(0).array());
    assertThat(feed.faults()).isEmpty();
  }

  @Test
  void queryWaitingForOffsetBeyondLogEnd_triggersOnlyOneExtraFetch() {
    feed.await(100);

    cluster.advance(Duration.ofSeconds(3));

    assertThat(requestsWithoutSession()).hasSize(1);
  }

  /** Appends a record every 10 ms for three seconds, and counts the Fetch requests. */
  private int fetchesUnderTraffic() {
    int before = cluster.broker(1).requests(ApiKeys.FETCH).size();
    for (int i = 0; i < 300; i++) {
      log.append(1);
      cluster.advance(Duration.ofMillis(10));
    }
    return cluster.broker(1).requests(ApiKeys.FETCH).size() - before;
  }

  private void beginIdleInterval() {
    idleIntervalMs.set(IDLE_INTERVAL.toMillis());
    log.append(1);
    cluster.runUntil(() -> feed.nextOffset() == 2);
    log.append(1);
  }

  @Test
  void idleFetcher_fetchesOncePerIntervalAndLosesNoRecords() {
    idleIntervalMs.set(IDLE_INTERVAL.toMillis());
    assertThat(fetchesUnderTraffic()).isBetween(9, 11);

    idleIntervalMs.set(0);
    assertThat(fetchesUnderTraffic()).isGreaterThan(80);
    cluster.runUntil(() -> feed.nextOffset() == 601);
    assertThat(feed.bytes()).isEqualTo(log.read(0).array());
  }

  @Test
  void idleFetcherWithABacklog_doesNotWaitForTheIdleInterval() {
    idleIntervalMs.set(IDLE_INTERVAL.toMillis());
    int batches = 3 * PARTITION_MAX_BYTES / log.read(0).remaining();
    IntStream.range(0, batches).forEach(batch -> log.append(1));

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 1 + batches)).isLessThan(IDLE_INTERVAL);
  }

  @Test
  void demandDuringTheIdleInterval_endsItEarly() {
    beginIdleInterval();
    cluster.advance(IDLE_INTERVAL.dividedBy(3));
    assertThat(feed.nextOffset()).isEqualTo(2);

    idleIntervalMs.set(0);

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 3)).isLessThan(Duration.ofMillis(50));
  }

  @Test
  void confirmationThatTheExpeditedFetchDoesNotSatisfy_endsTheIdleInterval() {
    beginIdleInterval();
    feed.await(4);
    cluster.runUntil(() -> feed.nextOffset() == 3);

    log.append(1);

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 4))
        .isLessThan(IDLE_INTERVAL.dividedBy(2));
  }

  @Test
  void confirmationDuringTheIdleInterval_isExpeditedWithoutEndingIt() {
    beginIdleInterval();
    cluster.advance(IDLE_INTERVAL.dividedBy(3));
    feed.await(3);

    assertThat(cluster.runUntil(() -> feed.nextOffset() == 3)).isLessThan(PAUSE);
    assertThat(requestsWithoutSession()).hasSize(1);
    log.append(1);
    assertThat(cluster.runUntil(() -> feed.nextOffset() == 4))
        .isGreaterThan(IDLE_INTERVAL.dividedBy(2));
  }
}
