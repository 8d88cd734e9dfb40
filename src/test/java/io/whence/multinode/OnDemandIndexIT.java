package io.whence.multinode;

import static io.whence.multinode.TopicCalls.RECORD_BYTES;
import static io.whence.multinode.TopicCalls.timeOf;
import static io.whence.v1.IndexState.INDEX_STATE_FOLLOWING;
import static io.whence.v1.IndexState.INDEX_STATE_NOT_INDEXED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.SlowLink;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.TopicActivity;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests on-demand indexing in a packaged server, with a TCP proxy that counts the downloaded bytes.
 * The server's sources share one broker and differ in their settings.
 */
@Tag(Tags.SLOW)
class OnDemandIndexIT {
  private static SlowLink link;
  private static KafkaBroker broker;
  private static ServiceRelay oldBroker;
  private static Node node;

  @BeforeAll
  static void start() throws IOException {
    link = new SlowLink();
    broker =
        KafkaBroker.start(
            Map.of(
                "advertised.listeners",
                "PLAINTEXT://127.0.0.1:" + link.port(),
                "log.retention.ms",
                "-1"));
    link.forwardTo(Utils.getPort(broker.bootstrapServers()));
    oldBroker =
        new ServiceRelay(
            new ServiceProfile(
                "Fetch v11",
                Map.of(ApiKeys.FETCH, 11),
                Integer.MAX_VALUE,
                request -> Optional.empty()),
            broker);
    TopicCalls.fill(broker, "old", 2, 100);
    String direct = "127.0.0.1:" + link.port();
    List<String> settings = new ArrayList<>(List.of("whence.kafka.kafka.start=on-demand"));
    addSource(
        settings,
        "capped",
        direct,
        "start=on-demand",
        "max-backfill=1M",
        "client.max.partition.fetch.bytes=100000");
    addSource(settings, "idle", direct, "start=on-demand", "index-idle=4s", "lag-interval=200ms");
    addSource(
        settings, "old-demand", oldBroker.bootstrapServers(), "start=on-demand", "topics=old");
    addSource(settings, "old-eager", oldBroker.bootstrapServers(), "topics=old");
    node = new Node("single", direct, List.of(), settings);
    node.awaitSourcesReady();
  }

  private static void addSource(
      List<String> all, String name, String bootstrap, String... sourceSettings) {
    String prefix = "whence.kafka." + name + ".";
    all.add(prefix + "bootstrap=" + bootstrap);
    all.add(prefix + "writable=true");
    all.add(prefix + "request-timeout=20s");
    for (String setting : sourceSettings) {
      all.add(prefix + setting);
    }
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
    oldBroker.close();
    broker.close();
    link.close();
  }

  private static TopicCalls topic(String source, String name, int partitions, int records) {
    TopicCalls.fill(broker, name, partitions, records);
    TopicCalls topic = new TopicCalls(node, source, name);
    Nodes.await(name + " is listed")
        .ignoreExceptions()
        .until(
            () ->
                topic.describe().getPartitionsList().stream()
                    .allMatch(p -> p.getHighWatermark() == records));
    return topic;
  }

  private static void commit(String group, String topic, long offset) throws Exception {
    try (Admin admin = broker.admin()) {
      admin
          .alterConsumerGroupOffsets(
              group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
          .all()
          .get();
    }
  }

  private static double downloaded(String source, String purpose) {
    return node.process()
        .metric(
            "whence_kafka_download_last_day_bytes\\{purpose=\"%s\",source=\"%s\"\\}"
                .formatted(purpose, source));
  }

  private static List<String> warnings(String source) {
    return node.logs()
        .listTopics(ListTopicsRequest.newBuilder().setSource(source).build())
        .getSources(0)
        .getWarningsList();
  }

  @Test
  void unindexedTopic_singleLookupFetchesUnder1PercentOfTopic_repeatedLookupsBuildIndex() {
    long topicBytes = 2 * 10_000 * RECORD_BYTES;
    TopicCalls orders = topic("kafka", "orders", 2, 10_000);
    TopicCalls control = topic("kafka", "control", 1, 1);
    long before = link.downloadedBytes();
    orders.assertServedByBrokers(1_000);
    long lookupBytes = link.downloadedBytes() - before;
    double indexBytes = downloaded("kafka", "follow") + downloaded("kafka", "backfill");
    // A histogram always starts an index. Once the control topic is indexed, the indexer has also
    // processed the earlier lookup.
    control.histogram(0, "");
    control.awaitState(INDEX_STATE_FOLLOWING);

    assertThat(orders.isStarted()).isFalse();
    assertThat(lookupBytes).isLessThan(topicBytes / 100);
    assertThat(downloaded("kafka", "follow") + downloaded("kafka", "backfill") - indexBytes)
        .isLessThan(2 * RECORD_BYTES);

    for (int i = 0; i < 100; i++) {
      assertThat(orders.lookUp(2_000 + i, "")).contains(" offset: " + (2_000 + i) + " ");
    }
    orders.awaitState(INDEX_STATE_FOLLOWING);
    assertThat(orders.lookUp(1_000, "")).contains(" offset: 1000 ").doesNotContain("ORIGIN_BROKER");
    assertThat(downloaded("kafka", "backfill")).isGreaterThan(0.9 * topicBytes);
    assertThat(orders.cli("topics"))
        .containsPattern("last 24 hours: .*backfill [0-9.]+ MB, lookup");
  }

  @Test
  void resolveWindow_startsIndexingOnlyIfBrokerScanLimitIsExceeded() {
    TopicCalls topic = topic("kafka", "windows", 1, 1_000);
    String window =
        "queries {topic: 'windows' from {epoch_ms: %d} to {epoch_ms: %d}} "
            .formatted(timeOf(100), timeOf(110));
    assertThat(topic.call("ResolveWindow", window)).contains("record_count: 10 ");
    assertThat(topic.call("ResolveWindow", window + "scan {max_bytes: 0 allow_bounded: true}"))
        .contains("bounded");
    assertThat(topic.isStarted()).isFalse();

    assertThat(topic.call("ResolveWindow", window + "scan {max_bytes: 0}"))
        .contains("NOT_FOLLOWED")
        .containsPattern("indexing has started \\(about [0-9.]+ .B to download\\)\\. Retry")
        .contains("index_bytes");
    assertThat(topic.isStarted()).isTrue();
  }

  @Test
  void timestampLookupWithNoIndex_startsNoIndex() {
    TopicCalls topic = topic("kafka", "browsed", 1, 10);
    for (int i = 0; i < 25; i++) {
      assertThat(topic.lookUp(5, "no_index: true")).contains(" offset: 5 ");
    }
    assertThat(topic.isStarted()).isFalse();
  }

  @Test
  void planResetWithNoIndex_startsNoIndex() throws Exception {
    TopicCalls topic = topic("kafka", "planned", 1, 1_000);
    commit("planner", "planned", 900);
    String plan =
        "group: 'planner' scan {max_bytes: 0} target {at_or_after {epoch_ms: %d}} "
            .formatted(timeOf(100));

    for (boolean noIndex : List.of(true, false)) {
      for (int i = 0; i < 25; i++) {
        assertThat(topic.call("PlanReset", plan + "no_index: " + noIndex))
            .contains("planned_offset: 100 ");
      }
      assertThat(topic.isStarted()).isEqualTo(!noIndex);
    }
  }

  @Test
  void restartAfterKill_indexesQueriedAndPinnedTopicsButNotTopicWithDroppedIndex()
      throws IOException {
    TopicCalls queried = topic("kafka", "primed", 2, 300);
    TopicCalls pinned = topic("kafka", "pinned", 1, 300);
    TopicCalls dropped = topic("kafka", "dropped", 1, 300);
    assertThat(queried.lookUp(100, "local_only: true")).contains("NOT_FOLLOWED");
    queried.assertServedByBrokers(100);
    String queriedTopicId = queried.describe().getTopic().getTopicId();
    Nodes.await("the queried topic is recorded on disk")
        .ignoreExceptions()
        .until(
            () ->
                Files.readString(node.replicaDirectory().resolve("index-primed"))
                    .contains(queriedTopicId));
    assertThat(queried.histogram(0, "local_only: true")).startsWith("OK");
    assertThat(queried.isStarted()).isFalse();
    dropped.histogram(0, "");
    dropped.awaitState(INDEX_STATE_FOLLOWING);
    assertThat(dropped.call("DropIndex", "topic: 'dropped'")).startsWith("OK");
    assertThat(pinned.call("StartIndex", "topic: 'pinned'")).contains("pinned: true");

    node.process().kill();
    node.restart();
    node.awaitSourcesReady();

    queried.awaitLocalResult(100);
    pinned.awaitLocalResult(7);
    assertThat(pinned.describe().getIndex().getPinned()).isTrue();
    assertThat(dropped.lookUp(100, "local_only: true")).contains("NOT_FOLLOWED");
    assertThat(dropped.isStarted()).isFalse();
  }

  @Test
  void backfillLimitReached_indexingStopsUntilIndexStartCommandIsRun() {
    TopicCalls topic = topic("capped", "large", 1, 6_000);
    assertThat(topic.cli("describe", "large"))
        .contains(
            "index: none",
            "would download about 6.1 MB (6,000 offsets)",
            "whence index start large");
    assertThat(topic.cli("index", "start", "large", "--from", "" + timeOf(3_000), "--dry-run"))
        .contains("exit 0", "about 3.0 MB (3,000 offsets)");
    assertThat(topic.isStarted()).isFalse();

    assertThat(node.calls().call("WatchTimestamp", topic.watchRequest(10)))
        .contains("NOT_FOLLOWED");
    assertThat(warnings("capped")).singleElement().asString().contains("large:", "max-backfill");
    assertThat(downloaded("capped", "backfill")).isBetween(1e6, 1.5e6);
    topic.assertServedByBrokers(10);

    assertThat(topic.cli("describe", "large"))
        .contains("indexing the remaining records would download")
        .containsPattern("index: from \\S+; dropped at \\S+ unless queried");
    assertThat(topic.cli("topics")).containsPattern("large +1 +\\S+ +yes");
    assertThat(topic.cli("index", "start", "large")).contains("exit 0", "all records; pinned");
    topic.awaitLocalResult(10);
    assertThat(warnings("capped")).isEmpty();
    assertThat(topic.cli("describe", "large")).doesNotContain("would download");

    assertThat(topic.cli("index", "drop", "large")).contains("exit 0", "dropped the index");
    topic.awaitState(INDEX_STATE_NOT_INDEXED);
    topic.assertServedByBrokers(10);
    assertThat(topic.cli("topics")).containsPattern("large +1 +\\S+ +no");
    assertThat(node.process().log()).contains("\"start-index\"", "\"drop-index\"");

    String window =
        "queries {topic: '%s' from {epoch_ms: %d} to {epoch_ms: %d}} scan {max_bytes: 0}";
    // The dropped index's files may be reopened before or after the download is estimated.
    assertThat(topic.call("ResolveWindow", window.formatted("large", timeOf(10), timeOf(20))))
        .contains("indexing has started", "index_bytes")
        .containsAnyOf("(nothing to download). Retry", "to exceed max-backfill");
    assertThat(topic.cli("index", "drop", "large")).contains("exit 0");

    TopicCalls fresh = topic("capped", "fresh", 1, 6_000);
    assertThat(fresh.call("ResolveWindow", window.formatted("fresh", timeOf(10), timeOf(20))))
        .contains("indexing has started", "to exceed max-backfill");
    assertThat(fresh.cli("index", "drop", "fresh")).contains("exit 0");
  }

  @Test
  void indexUsedOnlyByLagQueries_expiresButWatchedAndPinnedIndexesDoNot() throws Exception {
    TopicCalls watched = topic("idle", "watched", 1, 100);
    TopicCalls pinned = topic("idle", "kept", 1, 100);
    TopicCalls idle = topic("idle", "quiet", 1, 100);
    commit("billing", "quiet", 5);
    TextCalls.Open watch =
        node.calls()
            .open("WatchTimestamp", TextCalls.encode("WatchTimestamp", watched.watchRequest(100)));
    watch.responded.join();
    pinned.call("StartIndex", "topic: 'kept'");
    idle.assertServedByBrokers(80);
    idle.awaitLocalResult(80);
    Path files =
        node.replicaDirectory()
            .resolveSibling("data-kafka")
            .resolve("idle")
            .resolve(idle.describe().getTopic().getTopicId());
    assertThat(files).isDirectory();

    Nodes.await("the index expires")
        .until(
            () -> {
              assertThat(idle.call("GetGroupLag", "queries {group: 'billing'}"))
                  .contains("offset_lag: 95");
              return !idle.isStarted();
            });
    assertThat(pinned.isStarted()).isTrue();
    assertThat(watched.isStarted()).isTrue();

    // The watch restarts a dropped index, and then sees a new record.
    assertThat(watched.call("DropIndex", "topic: 'watched'")).startsWith("OK");
    node.calls()
        .ok(
            "Append",
            "source: 'idle' entries {topic: 'watched' records {timestamp_ms: "
                + timeOf(100)
                + "}}");
    assertThat(watch.finish()).contains("reached_count: 1");

    Nodes.await("the files are deleted").untilAsserted(() -> assertThat(files).doesNotExist());
    idle.awaitLocalResult(80);
  }

  @Test
  void brokerWithoutFetchV12_lookupsBypassTheIndexWithOneWarning() {
    for (String source : List.of("old-demand", "old-eager")) {
      TopicCalls topic = new TopicCalls(node, source, "old");
      assertThat(node.calls().call("WatchTimestamp", topic.watchRequest(10)))
          .contains("NOT_FOLLOWED", "Fetch v12");
      topic.awaitState(INDEX_STATE_NOT_INDEXED);
      topic.assertServedByBrokers(10);
      assertThat(topic.histogram(50, "estimate: true")).contains("totals: 100 ");
      assertThat(topic.describe().getPartitions(1).getHighWatermark()).isEqualTo(100);
      assertThat(warnings(source)).singleElement().asString().contains("served from the brokers");
    }
    assertThat(node.process().get("/q/health/ready").statusCode()).isEqualTo(200);
  }

  @Test
  void invalidStartIndexOrDropIndex_isRejected() {
    TopicCalls eager = new TopicCalls(node, "old-eager", "old");
    assertThat(eager.call("StartIndex", "topic: 'old'")).contains("does not index on demand");
    assertThat(eager.cli("index", "start", "old")).contains("exit 2", "start=on-demand");
    TopicCalls topic = new TopicCalls(node, "kafka", "old");
    assertThat(topic.call("StartIndex", "topic: 'old' from_ms: -1")).startsWith("INVALID_ARGUMENT");
    assertThat(topic.call("StartIndex", "")).startsWith("INVALID_ARGUMENT");
    assertThat(topic.call("DropIndex", "topic: 'absent'")).startsWith("NOT_FOUND");
    assertThat(topic.isStarted()).isFalse();
  }

  @Test
  void unindexedTopic_listDescribeAndReadSucceedAndDownloadedBytesAreCounted() {
    TopicCalls topic = topic("capped", "active", 2, 50);
    long nowMs = System.currentTimeMillis();
    String record = " records {timestamp_ms: " + nowMs + "}";
    node.calls().ok("Append", "source: 'capped' entries {topic: 'active'" + record.repeat(3) + "}");

    TopicSummary listed =
        node
            .logs()
            .listTopics(
                ListTopicsRequest.newBuilder().setSource("capped").setIncludeActivity(true).build())
            .getTopicsList()
            .stream()
            .filter(each -> each.getTopic().equals("active"))
            .findFirst()
            .orElseThrow();

    assertThat(listed.getIndexed()).isFalse();
    assertThat(listed.getActivity())
        .extracting(TopicActivity::getRecentOffsetCount, TopicActivity::getMaxTimestampMs)
        .containsExactly(3L, nowMs);
    assertThat(topic.call("DescribeTopic", "topic: 'active' include_time_range: true"))
        .contains("first_timestamp_ms: " + timeOf(0), "max_timestamp_ms: " + nowMs);
    assertThat(topic.call("Read", "topic: 'active'")).startsWith("OK");
    assertThat(downloaded("capped", "read")).isGreaterThan(10 * RECORD_BYTES);
  }

  @Test
  void indexStartedOrDroppedOnOneNode_isAlsoStartedOrDroppedOnOtherNode() throws IOException {
    TopicCalls.fill(broker, "shared", 8, 200);
    try (Nodes nodes =
        new Nodes(
            List.of(),
            "whence.cluster.session-timeout=30s",
            "whence.kafka.kafka.topics=shared",
            "whence.kafka.kafka.start=on-demand")) {
      nodes.start(2, broker.bootstrapServers());
      TopicCalls first = new TopicCalls(nodes.get(0), "kafka", "shared");
      TopicCalls second = new TopicCalls(nodes.get(1), "kafka", "shared");

      assertThat(first.histogram(50, "estimate: true"))
          .contains("totals: 1200 ", "incomplete_buckets: 2 ");
      first.assertServedByBrokers(100);
      assertThat(first.isStarted() || second.isStarted()).isFalse();
      second.awaitLocalResult(100);
      Nodes.await("the other node indexes too").until(first::isStarted);
      assertThat(first.histogram(50, "estimate: true"))
          .as("partly indexed")
          .contains("totals: 1200 ");

      assertThat(first.call("StartIndex", "topic: 'shared'")).startsWith("OK");
      assertThat(second.describe().getIndex().getPinned()).isTrue();
      first.awaitState(INDEX_STATE_FOLLOWING);

      assertThat(second.call("DropIndex", "topic: 'shared'")).startsWith("OK");
      assertThat(first.isStarted() || second.isStarted()).isFalse();
      first.assertServedByBrokers(100);
    }
  }
}
