package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.IndexState;
import io.whence.v1.PartitionDescription;
import io.whence.v1.WatchTimestampRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the results of a packaged on-demand server with brute force while its index is
 * backfilled, and kills the server during each backfill. {@code -Dwhence.campaign.answers=100000}
 * sets the number of results to check.
 */
@Tag(Tags.CAMPAIGN)
class CoverageCampaignIT {
  private static final int RESULTS = Integer.getInteger("whence.campaign.answers", 3_000);

  /**
   * Limits a round to about 25,000 results. A round has 7 phases, and each check yields about 60
   * results.
   */
  private static final int CHECKS_PER_PHASE = Math.min(RESULTS, 25_000) / 400 + 1;

  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int PARTITIONS = 2;

  @TempDir private Path directory;
  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<BruteForce> oracles = new ArrayList<>();
  private KafkaBroker broker;
  private Admin admin;
  private ServerProcess server;
  private Client client;
  private String topic;

  @BeforeEach
  void start() {
    broker = KafkaBroker.start(Map.of("log.message.timestamp.after.max.ms", "86400000"));
    admin = broker.admin();
    startServer();
  }

  private void startServer() {
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.prod.start=on-demand",
            "whence.kafka.prod.index-after=1",
            "whence.kafka.prod.bandwidth=128K",
            "whence.kafka.prod.request-timeout=20s",
            "whence.kafka.prod.refresh=500ms");
    client = server.client();
  }

  @AfterEach
  void stop() throws Exception {
    System.out.println("CoverageCampaignIT seed " + seed + ": " + counts);
    if (server != null) {
      client.close();
      server.close();
    }
    admin.close();
    broker.close();
  }

  @Test
  void lookupsOnPartlyIndexedTopic_serverKilledRepeatedly_areCorrectOrFlaggedAsInexact()
      throws Exception {
    // Transaction markers have the current time, so ListOffsets can return a marker's offset
    // instead of the offset of one of these older records.
    try (OverlappingTransactions traffic = newTopic("old", Duration.ofDays(-2))) {
      write(traffic, 40);
      check(1, CHECKS_PER_PHASE);
    }
    for (int round = 0; counts.getOrDefault("results", 0) < RESULTS; round++) {
      // With record timestamps later than all markers, a backfill can cover only part of the log.
      try (OverlappingTransactions traffic = newTopic("orders-" + round, Duration.ofHours(2))) {
        round(traffic);
      }
    }
    assertThat(counts).containsKeys("index", "broker", "bounded", "kills during backfill");
  }

  private OverlappingTransactions newTopic(String name, Duration skew) {
    topic = name;
    KafkaTopics.create(admin, topic, PARTITIONS);
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> allPartitionsInState(IndexState.INDEX_STATE_NOT_INDEXED));
    return new OverlappingTransactions(broker, topic, PARTITIONS, skew, random);
  }

  private void round(OverlappingTransactions traffic) throws Exception {
    write(traffic, 120);
    check(0.2, CHECKS_PER_PHASE);
    for (double newestFraction : new double[] {0.6, 1}) {
      await().atMost(LIMIT).until(() -> allPartitionsInState(IndexState.INDEX_STATE_FOLLOWING));
      write(traffic, 5);
      killDuringBackfill(newestFraction);
      check(newestFraction, CHECKS_PER_PHASE);
      write(traffic, 5);
      check(newestFraction, CHECKS_PER_PHASE);
      await().atMost(LIMIT).until(() -> allPartitionsInState(IndexState.INDEX_STATE_FOLLOWING));
      check(newestFraction, CHECKS_PER_PHASE);
    }
    assertThat(describe()).noneMatch(PartitionDescription::hasFollowedFrom);
  }

  /** Starts a backfill with a watch, and kills the server partway through it. */
  private void killDuringBackfill(double newestFraction) throws InterruptedException {
    List<OracleRecord> records = oracles.get(0).visible(IsolationLevel.READ_UNCOMMITTED);
    long fromMs =
        newestFraction == 1
            ? 0
            : records.get((int) (records.size() * (1 - newestFraction))).timestampMs();
    var request = WatchTimestampRequest.newBuilder().setSource("prod").setAllowUnusualTime(true);
    request
        .addQueriesBuilder()
        .setTopic(topic)
        .addPartitions(0)
        .getTimeBuilder()
        .setEpochMs(fromMs);
    client.resolver.watchTimestamp(request.build()).next();
    double progress = random.nextDouble() / 2;
    await()
        .atMost(LIMIT)
        .until(
            () ->
                describe().stream()
                    .map(PartitionDescription::getIndex)
                    .anyMatch(
                        index ->
                            index.getState() == IndexState.INDEX_STATE_BACKFILLING
                                && index.getFetchedOffsetCount()
                                    > progress * index.getRemainingOffsetCount()));
    server.kill();
    counts.merge("kills during backfill", 1, Integer::sum);
    client.close();
    server.close();
    startServer();
  }

  private void write(OverlappingTransactions traffic, int bursts) {
    traffic.write(bursts);
    oracles.clear();
    for (int i = 0; i < PARTITIONS; i++) {
      oracles.add(BrokerComparison.oracle(broker, admin, new TopicPartition(topic, i)));
    }
  }

  private void check(double newestFraction, int times) {
    for (int i = 0; i < times; i++) {
      int partition = random.nextInt(PARTITIONS);
      new CoverageOracle(
              client, new TopicPartition(topic, partition), oracles.get(partition), random, counts)
          .check(newestFraction);
    }
  }

  private boolean allPartitionsInState(IndexState state) {
    return describe().stream().allMatch(partition -> partition.getIndex().getState() == state);
  }

  private List<PartitionDescription> describe() {
    return client
        .log
        .describeTopic(DescribeTopicRequest.newBuilder().setSource("prod").setTopic(topic).build())
        .getPartitionsList();
  }
}
