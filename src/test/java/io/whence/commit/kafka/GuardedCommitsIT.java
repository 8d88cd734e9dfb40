package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.await;
import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.GroupBroker.committed;
import static io.whence.commit.kafka.Writes.TOPIC;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.atomic;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.swap;
import static io.whence.commit.kafka.Writes.write;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Expected;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.testkit.Deadlines;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.Seeds;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Concurrent commits to one group from several Whence servers and from other applications. */
class GuardedCommitsIT {
  private static final int INCREMENTS = 120;
  private static final int SWAPS = 200;

  /** The approximate duration of one compare-and-set commit. */
  private static final int INITIAL_MAX_DELAY_NANOS = 15_000_000;

  private static final TopicPartition P0 = new TopicPartition(TOPIC, 0);

  private static GroupBroker cluster;
  private final ExecutorService threads = Executors.newFixedThreadPool(4);

  @BeforeAll
  static void start() {
    cluster = GroupBroker.start(Map.of("offset.metadata.max.bytes", "100"));
  }

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Two servers increment the same offsets without coordinating. */
  @Test
  void twoServersIncrementConcurrently_noUpdateIsLost() throws Exception {
    long seed = Seeds.seed();
    commit(cluster.open(), request("counter", anywhere(0, 0), anywhere(1, 0), anywhere(2, 0)));

    List<Future<Tally>> counting = new ArrayList<>();
    for (int server = 0; server < 2; server++) {
      KafkaGroupOffsets offsets = cluster.open();
      Random random = new Random(seed + server);
      counting.add(threads.submit(() -> count(offsets, random)));
    }
    Tally first = counting.get(0).get(180, SECONDS);
    Tally second = counting.get(1).get(180, SECONDS);

    KafkaGroupOffsets after = cluster.open();
    long sum = 0;
    for (int i = 0; i < GroupBroker.PARTITIONS; i++) {
      long applied = first.applied[i] + second.applied[i];
      assertThat(committed(after, "counter", i))
          .as("partition %d, seed %d", i, seed)
          .isBetween(applied, applied + first.unknown[i] + second.unknown[i]);
      sum += applied;
    }
    assertThat(sum).isGreaterThanOrEqualTo(4 * INCREMENTS);
  }

  /** One server's successful increments, by partition. Thread safety: single-writer. */
  private static final class Tally {
    private final long[] applied = new long[GroupBroker.PARTITIONS];

    /** Increments with an unknown outcome, which are rare. */
    private final long[] unknown = new long[GroupBroker.PARTITIONS];
  }

  /** Repeatedly increments the offsets of two partitions in one atomic commit. */
  private static Tally count(KafkaGroupOffsets offsets, Random random) {
    Tally tally = new Tally();
    for (int done = 0; done < INCREMENTS; ) {
      int first = random.nextInt(GroupBroker.PARTITIONS);
      int second = (first + 1) % GroupBroker.PARTITIONS;
      CommitRequest increment =
          atomic(request("counter", increment(offsets, first), increment(offsets, second)));
      try {
        if (commit(offsets, increment).get(0).outcome() == CommitOutcome.COMMITTED) {
          tally.applied[first]++;
          tally.applied[second]++;
          done++;
        }
      } catch (WhenceException e) {
        assertThat(e.reason()).as(e.getMessage()).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
        if (e.isOutcomeUnknown()) {
          tally.unknown[first]++;
          tally.unknown[second]++;
        }
      }
    }
    return tally;
  }

  private static CommitEntry increment(KafkaGroupOffsets offsets, int partition) {
    long now = committed(offsets, "counter", partition);
    return swap(partition, new Expected.Offset(now), now + 1);
  }

  /**
   * Another application makes a plain commit at a random time during each compare-and-set. The
   * offsets topic shows the resulting order. The range of delays adapts to the machine's speed, so
   * that each side wins about half of the races.
   */
  @Test
  void compareAndSetRacingWithUnconditionalCommits_replacesOnlyTheExpectedOffset()
      throws Exception {
    long seed = Seeds.seed();
    Random random = new Random(seed);
    KafkaGroupOffsets offsets = cluster.open();
    commit(offsets, request("swaps", anywhere(0, 0)));

    List<long[]> swapped = new ArrayList<>();
    int rejected = 0;
    long maxDelayNanos = INITIAL_MAX_DELAY_NANOS;
    for (int i = 0; i < SWAPS; i++) {
      long now = committed(offsets, "swaps", 0);
      Future<?> application =
          commitFromOtherApplication(1_000_000 + i, random.nextLong(maxDelayNanos));
      long next = 2_000_000 + i;
      CommitResult result =
          commit(offsets, request("swaps", swap(0, new Expected.Offset(now), next))).get(0);
      application.get(30, SECONDS);
      if (result.outcome() == CommitOutcome.COMMITTED) {
        swapped.add(new long[] {now, next});
        maxDelayNanos -= maxDelayNanos / 10;
      } else {
        assertThat(result.failure().orElseThrow().reason()).isEqualTo(ErrorReason.CONFLICT);
        rejected++;
        maxDelayNanos += maxDelayNanos / 10;
      }
    }

    List<Long> log = OffsetsLog.read(cluster, "swaps", P0);
    assertThat(swapped).as("seed %d", seed).isNotEmpty();
    assertThat(rejected).as("seed %d", seed).isPositive();
    for (long[] swap : swapped) {
      int at = log.indexOf(swap[1]);
      assertThat(at).as("swap to %d, seed %d", swap[1], seed).isPositive();
      assertThat(log.get(at - 1)).as("before %d, seed %d", swap[1], seed).isEqualTo(swap[0]);
    }
  }

  private Future<?> commitFromOtherApplication(long offset, long afterNanos) {
    long atNanos = System.nanoTime() + afterNanos;
    return threads.submit(
        () -> {
          while (System.nanoTime() - atNanos < 0) {
            Thread.onSpinWait(); // The race windows last only microseconds.
          }
          await(
              cluster
                  .admin
                  .alterConsumerGroupOffsets("swaps", Map.of(P0, new OffsetAndMetadata(offset)))
                  .all()
                  .toCompletionStage());
        });
  }

  /** An offset in an open transaction must not be read as absent or as committed. */
  @Test
  void openTransactionOfAnotherApplication_blocksCompareAndSetCommitButNotReads() {
    KafkaGroupOffsets offsets = cluster.open();
    KafkaGroupOffsets shortTimeout =
        cluster.open(Duration.ofSeconds(4), KafkaGroupOptions.defaultTransactionPrefix("cluster"));
    commit(offsets, request("open", write(0, 3)));
    try (var application =
        KafkaProducers.create(
            Map.of(
                "bootstrap.servers",
                cluster.broker.bootstrapServers(),
                "transactional.id",
                "stranger"),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      application.initTransactions();
      application.beginTransaction();
      application.sendOffsetsToTransaction(
          Map.of(P0, new OffsetAndMetadata(8)), GroupBroker.nonMember("open"));

      assertThat(committed(offsets, "open", 0)).isEqualTo(3);
      assertThatThrownBy(
              () -> commit(shortTimeout, request("open", swap(0, new Expected.Offset(3), 4))))
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
                assertThat(e.isOutcomeUnknown()).as("outcome is unknown").isFalse();
              })
          .hasMessageContaining("an open transaction blocks");

      application.commitTransaction();
    }
    CommitResult result =
        commit(offsets, request("open", swap(0, new Expected.Offset(3), 4))).get(0);
    assertThat(result.failure().orElseThrow().reason()).isEqualTo(ErrorReason.CONFLICT);
    assertThat(result.currentOffset()).isEqualTo(8);
  }

  /** The marker arrives late when the group's coordinator moves during the commit. */
  @Test
  void commitMarkerIsDelayed_commitReturnsOnceItsOffsetsCanBeRead() throws IOException {
    try (var relay = new ServiceRelay(ServiceProfile.kafka("relay"), cluster.broker)) {
      KafkaGroupOffsets offsets = openThrough(relay);
      commit(offsets, request("delayed", write(0, 3), write(1, 3)));
      AtomicInteger readsUntilMarker = new AtomicInteger(30);
      showOpenTransactionAfterEndTxn(relay, readsUntilMarker, 3);

      commit(offsets, request("delayed", write(0, 3), write(1, 5)));

      assertThat(readsUntilMarker).hasValueLessThanOrEqualTo(0);
      assertThat(committed(offsets, "delayed", 1)).isEqualTo(5);
    }
  }

  @Test
  void commitMarkerIsDelayed_callerWithLittleTimeLeftIsNotKeptWaiting() throws IOException {
    try (var relay = new ServiceRelay(ServiceProfile.kafka("relay"), cluster.broker)) {
      KafkaGroupOffsets offsets = openThrough(relay);
      AtomicInteger readsUntilMarker = new AtomicInteger(30);
      showOpenTransactionAfterEndTxn(relay, readsUntilMarker, 3);

      CommitReply reply =
          offsets.commit(
              request("hurried", write(0, 5)), Deadlines.remaining(Duration.ofMillis(100)));
      await(reply.durable());

      assertThat(reply.results().get(0).outcome()).isEqualTo(CommitOutcome.COMMITTED);
      assertThat(readsUntilMarker).hasValueGreaterThan(0);
    }
  }

  @Test
  void anotherTransactionOpensAfterTheCommit_commitDoesNotWaitForIt() throws IOException {
    try (var relay = new ServiceRelay(ServiceProfile.kafka("relay"), cluster.broker)) {
      KafkaGroupOffsets offsets = openThrough(relay);
      AtomicInteger readsUntilMarker = new AtomicInteger(30);
      showOpenTransactionAfterEndTxn(relay, readsUntilMarker, 5);

      commit(offsets, request("followed", write(0, 5)));

      assertThat(readsUntilMarker).hasValueBetween(1, 29);
    }
  }

  private static KafkaGroupOffsets openThrough(ServiceRelay relay) {
    return cluster.open(
        GroupBroker.TIMEOUT,
        KafkaGroupOptions.defaultTransactionPrefix("cluster"),
        Map.of("bootstrap.servers", relay.bootstrapServers()));
  }

  /** Until {@code stableReads} has counted down, other reads return {@code visibleOffset}. */
  private static void showOpenTransactionAfterEndTxn(
      ServiceRelay relay, AtomicInteger stableReads, long visibleOffset) {
    AtomicBoolean ended = new AtomicBoolean();
    relay.editResponses(ApiKeys.END_TXN, (request, response) -> ended.set(true));
    relay.editResponses(
        ApiKeys.OFFSET_FETCH,
        (request, response) -> {
          var fetch = (OffsetFetchRequest) request;
          if (ended.get()
              && (fetch.requireStable() ? stableReads.getAndDecrement() : stableReads.get()) > 0) {
            Errors error = fetch.requireStable() ? Errors.UNSTABLE_OFFSET_COMMIT : Errors.NONE;
            ((OffsetFetchResponseData) response)
                .groups().stream()
                    .flatMap(group -> group.topics().stream())
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(
                        each -> each.setErrorCode(error.code()).setCommittedOffset(visibleOffset));
          }
        });
  }

  /**
   * The next commit from any server aborts a crashed server's transaction, instead of waiting for
   * its ten-minute timeout.
   */
  @Test
  void openTransactionOfADeadServer_isAbortedByTheNextCommit() {
    KafkaGroupOffsets offsets = cluster.open();
    commit(offsets, request("dead", write(0, 3)));
    var dead = cluster.producerOfEarlierRelease("dead");
    dead.beginTransaction();
    dead.sendOffsetsToTransaction(
        Map.of(P0, new OffsetAndMetadata(9)), GroupBroker.nonMember("dead"));

    CommitResult result = commit(offsets, request("dead", write(0, 4))).get(0);

    assertThat(result.outcome()).isEqualTo(CommitOutcome.COMMITTED);
    assertThat(result.previousOffset()).isEqualTo(3);
    assertThatThrownBy(dead::commitTransaction).isInstanceOf(ProducerFencedException.class);
    assertThat(committed(offsets, "dead", 0)).isEqualTo(4);
  }

  @Test
  void queuedCommits_areBatchedInOneTransactionAndGetSeparateResults() {
    KafkaGroupOffsets offsets = cluster.open();
    commit(offsets, request("queued", write(0, 1)));
    int epoch = cluster.producerEpoch("queued");

    List<CommitReply> replies =
        GroupBroker.enqueueTogether(
            offsets,
            request("queued", swap(0, new Expected.Offset(1), 2)),
            request("queued", swap(0, new Expected.Offset(1), 3)),
            atomic(request("queued", write(0, 1), write(1, 5))),
            request("queued", write(0, 4)));

    assertThat(replies)
        .extracting(reply -> reply.results().get(0).previousOffset())
        .containsExactly(1L, 2L, 2L, 2L);
    assertThat(replies)
        .extracting(reply -> reply.results().get(0).isApplied())
        .containsExactly(true, false, false, true);
    assertThat(OffsetsLog.read(cluster, "queued", P0)).containsExactly(1L, 2L, 4L);
    assertThat(committed(offsets, "queued", 0)).isEqualTo(4);
    assertThat(committed(offsets, "queued", 1)).isEqualTo(-1);
    assertThat(cluster.producerEpoch("queued")).isEqualTo(epoch + 1);
  }

  @Test
  void coordinatorRejectsOneEntry_otherEntriesAreCommitted() {
    KafkaGroupOffsets offsets = cluster.open();
    CommitEntry large =
        Writes.entry(write(0, 0).partition(), 3, -1, "m".repeat(101), Expected.ANYTHING, false);

    List<CommitReply> replies =
        GroupBroker.enqueueTogether(
            offsets,
            request("large", write(0, 2)),
            request("large", large, write(1, 3)),
            atomic(request("large", large, write(2, 3))));

    assertThat(replies.get(1).results().get(0).failure().orElseThrow().reason())
        .isEqualTo(ErrorReason.METADATA_TOO_LARGE);
    assertThat(List.of(0, 1, 2))
        .map(p -> committed(offsets, "large", p))
        .containsExactly(2L, 3L, -1L);
  }

  @Test
  void commitsToAThousandGroups_doNotEvictCachedProducer() {
    KafkaGroupOffsets offsets =
        cluster.open(Duration.ofMinutes(2), KafkaGroupOptions.defaultTransactionPrefix("cluster"));
    commit(offsets, request("first", write(0, 1)));
    int epoch = cluster.producerEpoch("first");

    IntStream.range(0, 1_000)
        .mapToObj(i -> offsets.commit(request("other-" + i, write(0, 1)), Cancellation.NONE))
        .toList()
        .forEach(reply -> await(reply.durable()));
    commit(offsets, request("first", write(0, 2)));

    assertThat(cluster.producerEpoch("first")).isEqualTo(epoch + 1);
  }

  @Test
  void recordsOrTopicDeletedAfterMetadataIsCached_commitIsRejected() {
    cluster.createTopic("cached");
    Map<CommitRequest, KafkaGroupOffsets> servers = new HashMap<>();
    CommitRequest inRange = request("cached", Writes.inTopic(write(0, 3), "cached", null));
    CommitRequest plain = request("cached", Writes.inTopic(anywhere(0, 3), "cached", null));
    for (CommitRequest request : List.of(inRange, plain, atomic(plain))) {
      servers.put(request, cluster.open());
      assertThat(commit(servers.get(request), request)).allMatch(CommitResult::isApplied);
    }

    await(
        cluster
            .admin
            .deleteRecords(Map.of(new TopicPartition("cached", 0), RecordsToDelete.beforeOffset(5)))
            .all()
            .toCompletionStage());
    assertThat(commit(servers.get(inRange), inRange).get(0).failure().orElseThrow().reason())
        .isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE);

    await(cluster.admin.deleteTopics(List.of("cached")).all().toCompletionStage());
    Awaitility.await().until(() -> !cluster.admin.listTopics().names().get().contains("cached"));
    servers.forEach(
        (request, server) ->
            assertThat(commit(server, request).get(0).failure().orElseThrow().reason())
                .isEqualTo(ErrorReason.UNKNOWN_TOPIC));
  }
}
