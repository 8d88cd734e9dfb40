package io.whence.bench.ondemand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.WhenceServer;
import io.whence.cli.Whence;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.SlowLink;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DownloadPurpose;
import io.whence.v1.DownloadVolume;
import io.whence.v1.IndexState;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.Origin;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;

/**
 * Uses a relay to count the bytes that lookups, scans and idle servers download, and fails if a
 * count exceeds its bound.
 */
public final class CostBenchmark {
  /**
   * The number of compaction checks per day at the default {@code compaction-check} of five
   * minutes.
   */
  private static final int CHECKS_PER_DAY = 288;

  private final SlowLink link;
  private final KafkaBroker broker;

  /** How long a server is observed without queries. */
  private final Duration idle;

  private CostBenchmark(SlowLink link, KafkaBroker broker, Duration idle) {
    this.link = link;
    this.broker = broker;
    this.idle = idle;
  }

  /**
   * The arguments are the seconds to observe an idle server, and the Kafka cluster's partition
   * count.
   */
  public static void main(String[] args) throws Exception {
    System.out.println(String.join("; ", Machine.conditions().values()));
    try (SlowLink link = new SlowLink();
        KafkaBroker broker =
            KafkaBroker.start(
                Map.of(
                    "advertised.listeners",
                    "PLAINTEXT://127.0.0.1:" + link.port(),
                    "log.retention.ms",
                    "-1"),
                Machine.SERVER_OPTIONS)) {
      link.forwardTo(Utils.getPort(broker.bootstrapServers()));
      Machine.progress("writing " + CostTopics.LARGE);
      CostTopics.create(broker);
      CostBenchmark benchmark =
          new CostBenchmark(link, broker, Duration.ofSeconds(Long.parseLong(args[0])));
      System.out.println("\n| case | downloaded MB | % of topic |\n| :-- | --: | --: |");
      benchmark.command(5, "export", "--max-lateness", "10m");
      benchmark.command(3, "window");
      benchmark.command(3, "window", "--max-lateness", "10m");
      benchmark.lookupsAndRereads();
      benchmark.idleCluster(Integer.parseInt(args[1]));
    }
  }

  private static void row(String name, long bytes, double maxPercent) {
    double percent = 100.0 * bytes / CostTopics.LARGE_BYTES;
    System.out.printf(Locale.ROOT, "| %s | %.2f | %.2f |%n", name, bytes / 1e6, percent);
    assertThat(percent).as(name).isLessThan(maxPercent);
  }

  /** Runs a command without a server on an old five-minute window. */
  private void command(double maxPercent, String... words) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Whence.class.getName()));
    command.addAll(List.of(words));
    command.addAll(List.of(CostTopics.LARGE, "--bootstrap-server", "127.0.0.1:" + link.port()));
    command.addAll(List.of("--from", "" + CostTopics.timeOf(CostTopics.OLD_OFFSET), "--for", "5m"));
    Path output = Files.createTempFile("command", ".txt");
    long before = link.downloadedBytes();
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    row(
        "Serverless `" + String.join(" ", words) + "`",
        link.downloadedBytes() - before,
        maxPercent);
  }

  private static WhenceServer start(String bootstrap, String... settings) throws IOException {
    List<String> all = new ArrayList<>(List.of(settings));
    all.addAll(
        List.of("whence.embedded.enabled=false", "whence.kafka.prod.bootstrap=" + bootstrap));
    return WhenceServer.start(Files.createTempDirectory("data"), all.toArray(String[]::new));
  }

  private WhenceServer startOnDemand() throws IOException {
    return start("127.0.0.1:" + link.port(), "whence.kafka.prod.start=on-demand");
  }

  /**
   * Measures the downloads of lookups. Compaction rereads are measured during the idle period after
   * the first lookup, through a separate relay.
   */
  private void lookupsAndRereads() throws Exception {
    long before = link.downloadedBytes();
    try (WhenceServer server = startOnDemand();
        Channels channels = Channels.open(server.port(), 1)) {
      lookUp(channels, CostTopics.OLD_OFFSET);
      double rereads = rereadsInOneScaledDay();
      row("One lookup and the next " + idle.toSeconds() + " s", link.downloadedBytes() - before, 1);
      for (int i = 1; i < 100; i++) {
        lookUp(channels, CostTopics.OLD_OFFSET + i);
      }
      await()
          .atMost(Duration.ofMinutes(5))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> hasBackfilled(channels));
      assertThat(lookUp(channels, CostTopics.OLD_OFFSET))
          .noneMatch(result -> result.getOrigin() == Origin.ORIGIN_BROKER);
      row("A hundred lookups and the index that they start", link.downloadedBytes() - before, 200);
      System.out.printf(
          Locale.ROOT,
          "%nRereads of an unchanged compacted topic in %d check intervals without DescribeLogDirs: %.0f%n",
          CHECKS_PER_DAY,
          rereads);
      assertThat(Math.round(rereads)).isBetween(1L, 10L);
    }
  }

  private static boolean hasBackfilled(Channels channels) {
    return LogServiceGrpc.newBlockingStub(channels.of(0))
        .describeTopic(DescribeTopicRequest.newBuilder().setTopic(CostTopics.LARGE).build())
        .getPartitionsList()
        .stream()
        .allMatch(partition -> partition.getIndex().getState() == IndexState.INDEX_STATE_FOLLOWING);
  }

  private double rereadsInOneScaledDay() throws Exception {
    try (ServiceRelay relay = new ServiceRelay(ServiceProfile.CONFLUENT_CLOUD, broker);
        WhenceServer server =
            start(
                relay.bootstrapServers(),
                "whence.kafka.prod.topics=" + CostTopics.COMPACTED,
                "whence.kafka.prod.compaction-check=" + idle.toMillis() / CHECKS_PER_DAY + "ms");
        Channels channels = Channels.open(server.port(), 1)) {
      Thread.sleep(idle.toMillis());
      return (double) recordBytes(channels, DownloadPurpose.DOWNLOAD_PURPOSE_COMPACTION::equals)
          / CostTopics.COMPACTED_BYTES;
    }
  }

  private void idleCluster(int partitions) throws Exception {
    Machine.progress("creating " + partitions + " partitions");
    CostTopics.createMany(broker, partitions);
    long before = link.downloadedBytes();
    try (WhenceServer server = startOnDemand();
        Channels channels = Channels.open(server.port(), 1)) {
      Duration wait = idle.dividedBy(5);
      Thread.sleep(wait.toMillis());
      long recordBytes = recordBytes(channels, purpose -> true);
      System.out.printf(
          Locale.ROOT,
          "Idle server with %d partitions for %d s: %d record bytes, %.2f MB of metadata%n",
          partitions,
          wait.toSeconds(),
          recordBytes,
          (link.downloadedBytes() - before) / 1e6);
      assertThat(recordBytes).isZero();
      long startNanos = System.nanoTime();
      ListTopicsResponse topics = list(channels, true);
      System.out.printf(
          Locale.ROOT,
          "ListTopics with their activity: %d ms%n",
          (System.nanoTime() - startNanos) / 1_000_000);
      assertThat(topics.getTopicsList())
          .allMatch(TopicSummary::hasActivity)
          .noneMatch(TopicSummary::getIndexed);
    }
  }

  private static ListTopicsResponse list(Channels channels, boolean withActivity) {
    return LogServiceGrpc.newBlockingStub(channels.of(0))
        .listTopics(ListTopicsRequest.newBuilder().setIncludeActivity(withActivity).build());
  }

  private static long recordBytes(Channels channels, Predicate<DownloadPurpose> counted) {
    return list(channels, false).getSources(0).getDownloadsList().stream()
        .filter(volume -> counted.test(volume.getPurpose()))
        .mapToLong(DownloadVolume::getLastDayBytes)
        .sum();
  }

  private static List<TimestampAnswer> lookUp(Channels channels, long offset) {
    var request = ResolveTimestampRequest.newBuilder();
    request
        .addQueriesBuilder()
        .setTopic(CostTopics.LARGE)
        .getPositionBuilder()
        .getAtOrAfterBuilder()
        .setEpochMs(CostTopics.timeOf(offset));
    List<TimestampAnswer> results =
        ResolverServiceGrpc.newBlockingStub(channels.of(0))
            .resolveTimestamp(request.build())
            .getResults(0)
            .getAnswersList();
    assertThat(results)
        .hasSize(CostTopics.PARTITIONS)
        .allMatch(result -> result.getOffset() == offset);
    return results;
  }
}
