package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into a real multi-broker cluster, and compares every result with a brute-force
 * scan of the brokers' files. {@code -Dwhence.campaign.answers=100000} continues until that many
 * results are verified.
 */
@Tag(Tags.ENDURANCE)
class KafkaClusterIT {
  private static final int TARGET_RESULTS = Integer.getInteger("whence.campaign.answers", 5_000);

  /** Verifying is slower than querying, so a short campaign sends fewer queries. */
  private static final long PACE_MS = TARGET_RESULTS > 10_000 ? 30 : 120;

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String TRIMMED = "orders";
  private static final String RECREATED = "payments";
  private static final String RETAINED = "short";
  private static final String LOSSY = "lossy";
  private static final String UNREPLICATED = "once";
  private static final int MAX_PARTITIONS = 6;
  private static final long LOST_MS = 1_690_000_000_000L;

  @TempDir private Path directory;
  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);
  private FaultyBrokers cluster;
  private SteadyTraffic traffic;
  private Campaign campaign;
  private int losses;

  @BeforeEach
  void start() throws Exception {
    cluster = FaultyBrokers.start();
    cluster.create(TRIMMED, 3, Map.of());
    createPayments();
    cluster.create(RETAINED, 2, Map.of("retention.bytes", "20000", "segment.ms", "3000"));
    cluster.create(LOSSY, 2, Map.of());
    cluster.createUnreplicated(UNREPLICATED);
    traffic = new SteadyTraffic(cluster.bootstrapServers(), cluster.topics(), 2, random);
    campaign = new Campaign(cluster, traffic, directory, LOSSY, random, PACE_MS);
  }

  private void createPayments() {
    cluster.create(RECREATED, 2, Map.of("message.timestamp.type", "LogAppendTime"));
  }

  @AfterEach
  void stop() throws Exception {
    if (campaign != null) {
      System.out.println("KafkaClusterIT seed " + seed + ": " + campaign.summary());
      campaign.close();
    }
    if (traffic != null) {
      traffic.close();
    }
    cluster.close();
  }

  @Test
  void duringBrokerFailuresAndTopicChanges_lookupsMatchBruteForceScan() throws Exception {
    do {
      injectDuringTraffic(() -> {});
      injectDuringTraffic(this::trimAndMoveLeaders);
      injectDuringTraffic(this::growAndReopen);
      recreate();
      injectDuringTraffic(() -> cluster.restart(2));
      injectDuringTraffic(() -> cluster.restart(3));
      injectDuringTraffic(cluster::electPreferred);
      loseRecords();
      injectDuringTraffic(this::trimAndMoveLeaders);
      System.out.println("KafkaClusterIT seed " + seed + ": " + campaign.summary());
    } while (campaign.verifiedCount() < TARGET_RESULTS);
    assertThat(
            cluster.offsetOnceLeaderIsElected(
                new TopicPartition(RETAINED, 0), OffsetSpec.earliest()))
        .as("retention has deleted records")
        .isPositive();
  }

  /** A change or fault that is injected while records are written. */
  private interface Fault {
    void inject() throws Exception;
  }

  private void injectDuringTraffic(Fault fault) throws Exception {
    traffic.resume();
    try {
      awaitBursts(3);
      fault.inject();
      awaitBursts(8);
    } finally {
      traffic.pause();
    }
    campaign.check(5);
  }

  private void awaitBursts(int count) {
    int target = traffic.bursts() + count;
    await().atMost(LIMIT).until(() -> traffic.bursts() >= target);
  }

  private void trimAndMoveLeaders() {
    for (String topic : new String[] {TRIMMED, RECREATED}) {
      TopicPartition partition = new TopicPartition(topic, random.nextInt(2));
      long start = cluster.offsetOnceLeaderIsElected(partition, OffsetSpec.earliest());
      long end = cluster.offsetOnceLeaderIsElected(partition, OffsetSpec.latest());
      cluster.trim(partition, start + random.nextLong(1 + (end - start) / 2));
    }
    cluster.topics().keySet().forEach(cluster::swapLeaders);
  }

  private void growAndReopen() throws Exception {
    int count = cluster.topics().get(TRIMMED);
    if (count < MAX_PARTITIONS) {
      cluster.grow(TRIMMED, count + 1);
    }
    campaign.reopen(() -> {});
  }

  private void recreate() throws Exception {
    TopicId before = campaign.id(RECREATED);
    cluster.delete(RECREATED);
    traffic.forget(RECREATED);
    createPayments();
    injectDuringTraffic(() -> campaign.awaitNewTopicId(RECREATED, before));
  }

  /**
   * Replicates records that only one broker has, and then loses them in an unclean election. New
   * records reuse their offsets.
   */
  private void loseRecords() throws Exception {
    cluster.awaitInSync();
    long lostFrom = lossyEnd(1);
    cluster.stop(3);
    writeLossy(20 + random.nextInt(20), 20 + random.nextInt(20), LOST_MS);
    long longest = lossyEnd(1);
    campaign.assertOnlyLeaderlessPartitionFails(
        new TopicPartition(UNREPLICATED, 0), new TopicPartition(UNREPLICATED, 1));
    campaign.check(5);
    int lostEpoch = lastEpoch(new TopicPartition(LOSSY, 1));
    campaign.beginLoss();
    cluster.kill(2);
    cluster.startAgain(3);
    // Divergence is hardest to detect if the new leader's log is already longer than the replica.
    if (losses++ % 2 == 0) {
      campaign.reopen(this::electUncleanAndWriteNewRecords);
    } else {
      electUncleanAndWriteNewRecords();
    }
    cluster.startAgain(2);
    cluster.awaitInSync();
    campaign.check(30);
    campaign.endLoss();
    assertThat(lossyEnd(1)).as("records were lost").isBetween(lostFrom + 1, longest - 1);
    // The epoch's end offset is the safe position for a group that committed beyond it.
    assertThat(campaign.snapshot(new TopicPartition(LOSSY, 1)).leaderEpochs().endOf(lostEpoch))
        .as("end of epoch %d", lostEpoch)
        .hasValue(lostFrom);
  }

  private int lastEpoch(TopicPartition partition) {
    LogSnapshot log = campaign.snapshot(partition);
    return log.read(
            log.highWatermark() - 1,
            1,
            Long.MAX_VALUE,
            io.whence.model.IsolationLevel.READ_UNCOMMITTED,
            Cancellation.NONE)
        .get(0)
        .stamp()
        .partitionLeaderEpoch();
  }

  /** Makes partition 0 longer than before the loss, and leaves partition 1 shorter. */
  private void electUncleanAndWriteNewRecords() {
    cluster.electUnclean(LOSSY);
    writeLossy(100, 5, LOST_MS + 77);
  }

  private long lossyEnd(int partition) {
    return cluster.offsetOnceLeaderIsElected(
        new TopicPartition(LOSSY, partition), OffsetSpec.latest());
  }

  private void writeLossy(int firstPartitionCount, int secondPartitionCount, long fromMs) {
    cluster.write(new TopicPartition(LOSSY, 0), firstPartitionCount, fromMs);
    cluster.write(new TopicPartition(LOSSY, 1), secondPartitionCount, fromMs);
  }
}
