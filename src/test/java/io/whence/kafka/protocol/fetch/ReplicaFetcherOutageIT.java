package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fetching from real brokers that stop, hang, diverge and restart. */
@Tag(Tags.ENDURANCE)
class ReplicaFetcherOutageIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void brokerKilledAndRestarted_fetchingResumes() {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        TestTopics topics = TestTopics.of(broker.bootstrapServers());
        TestFetcher fetcher = TestFetcher.start(broker.bootstrapServers())) {
      TopicId id = topics.create("t", 2, Map.of());
      topics.produce("t", 0, 100);
      List<RecordingFeed> feeds = fetcher.followAll("t", 2, id);
      await().atMost(LIMIT).until(() -> feeds.get(0).nextOffset() == 100);

      broker.kill();
      await()
          .atMost(LIMIT)
          .until(() -> reasons(feeds.get(1)).contains(ErrorReason.LEADER_UNAVAILABLE));
      assertBrokersAreNotFlooded(fetcher);
      broker.restart();
      topics.produce("t", 0, 50);
      topics.produce("t", 1, 50);

      await()
          .atMost(LIMIT)
          .until(() -> feeds.get(0).nextOffset() == 150 && feeds.get(1).nextOffset() == 50);
      assertThat(feeds.get(0).bytes()).isEqualTo(TestTopics.bytes(broker.logDir(), "t", 0));
      assertThat(fetcher.events.fetcherFailures).isEmpty();
      await().atMost(LIMIT).until(() -> feeds.stream().noneMatch(RecordingFeed::isFailing));
    }
  }

  @Test
  void oneBrokerPausedOrKilled_otherPartitionsContinue() {
    try (KafkaCluster cluster = KafkaCluster.start(Map.of());
        TestTopics topics = TestTopics.of(cluster.bootstrapServers());
        TestFetcher fetcher =
            TestFetcher.start(cluster.bootstrapServers(), TestFetcher.SHORT_TIMEOUT)) {
      TopicId id = topics.create(new NewTopic("alone", Map.of(0, List.of(2), 1, List.of(3))));
      TopicId failoverId = topics.create(new NewTopic("both", Map.of(0, List.of(2, 3))));
      RecordingFeed onBroker2 = fetcher.follow("alone", 0, id);
      RecordingFeed onBroker3 = fetcher.follow("alone", 1, id);
      RecordingFeed failoverFeed = fetcher.follow("both", 0, failoverId);
      topics.produce("alone", 0, 10);
      topics.produce("alone", 1, 10);
      topics.produce("both", 0, 10);
      List<RecordingFeed> feeds = List.of(onBroker2, onBroker3, failoverFeed);
      await().atMost(LIMIT).until(() -> feeds.stream().allMatch(feed -> feed.nextOffset() == 10));

      cluster.broker(2).pause();
      topics.produce("alone", 1, 10);
      await().atMost(LIMIT).until(() -> onBroker3.nextOffset() == 20);
      await().atMost(LIMIT).until(() -> messages(onBroker2).contains("timed out"));
      // The controller fences the paused broker and elects the other replica.
      topics.produce("both", 0, 10);
      await().atMost(LIMIT).until(() -> failoverFeed.nextOffset() == 20);
      await().atMost(LIMIT).until(() -> messages(onBroker2).contains("has no leader"));
      assertThat(reasons(onBroker2)).containsOnly(ErrorReason.LEADER_UNAVAILABLE);
      assertBrokersAreNotFlooded(fetcher);
      awaitOnlyFailingFeed(feeds, onBroker2);

      cluster.broker(2).resume();
      topics.produce("alone", 0, 10);
      await().atMost(LIMIT).until(() -> onBroker2.nextOffset() == 20);
      cluster.broker(3).kill();
      cluster.broker(3).restart();
      topics.produce("alone", 1, 10);
      await().atMost(LIMIT).until(() -> onBroker3.nextOffset() == 30);
      assertThat(onBroker3.bytes())
          .isEqualTo(TestTopics.bytes(cluster.broker(3).logDir(), "alone", 1));
      assertThat(fetcher.events.fetcherFailures).isEmpty();
    }
  }

  private static void awaitOnlyFailingFeed(List<RecordingFeed> feeds, RecordingFeed expected) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(feeds).filteredOn(RecordingFeed::isFailing).containsExactly(expected));
  }

  private static void assertBrokersAreNotFlooded(TestFetcher fetcher) {
    int before = fetcher.events.requests();
    await()
        .during(Duration.ofSeconds(2))
        .atMost(LIMIT)
        .until(() -> fetcher.events.requests() - before < 20);
  }

  private static String messages(RecordingFeed feed) {
    return feed.faults().toString();
  }

  @Test
  void uncleanElection_reportsDivergenceThenFetchesNewLeadersRecords() {
    Map<String, String> settings = Map.of("unclean.leader.election.enable", "true");
    try (KafkaCluster cluster = KafkaCluster.start(settings);
        TestTopics topics = TestTopics.of(cluster.bootstrapServers());
        TestFetcher fetcher = TestFetcher.start(cluster.bootstrapServers())) {
      TopicId id =
          topics.create(
              new NewTopic("t", Map.of(0, List.of(2, 3)))
                  .configs(Map.of("unclean.leader.election.enable", "true")));
      RecordingFeed feed = fetcher.follow("t", 0, id);
      topics.produce("t", 0, 10, 10, Map.of("batch.size", "0"));
      cluster.broker(3).stop();
      topics.produce("t", 0, 5, 10, Map.of("batch.size", "0"));
      await().atMost(LIMIT).until(() -> feed.nextOffset() == 15);
      cluster.broker(2).kill();
      cluster.broker(3).restart();
      topics.produce("t", 0, 20, 10, Map.of("batch.size", "0"));

      await().atMost(LIMIT).until(() -> feed.nextOffset() == 30);
      assertThat(feed.events()).contains("diverged 0 10");
      byte[] brokerBytes = TestTopics.bytes(cluster.broker(3).logDir(), "t", 0);
      byte[] fetchedBytes = feed.bytes();
      int extraBytes = fetchedBytes.length - brokerBytes.length;
      // RecordingFeed does not discard bytes on truncation. It holds the 15 old records, followed
      // by the new leader's records from offset 10.
      assertThat(extraBytes).isPositive();
      assertThat(tail(fetchedBytes, brokerBytes.length * 20 / 30))
          .isEqualTo(tail(brokerBytes, brokerBytes.length * 20 / 30));
    }
  }

  @Test
  void leaderChangesUnderLoad_neitherSkipNorRepeatRecords() throws Exception {
    try (KafkaCluster cluster = KafkaCluster.start(Map.of());
        TestTopics topics = TestTopics.of(cluster.bootstrapServers());
        TestFetcher fetcher = TestFetcher.start(cluster.bootstrapServers())) {
      TopicId id = topics.create(new NewTopic("t", Map.of(0, List.of(2, 3))));
      RecordingFeed feed = fetcher.follow("t", 0, id);
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(
              () -> topics.produce("t", 0, 60_000, 100, Map.of("batch.size", "2000")));
      for (int move = 0; move < 6; move++) {
        int leader = KafkaCluster.BROKERS.get((move + 1) % 2);
        topics.moveLeader("t", leader, KafkaCluster.BROKERS.get(move % 2));
        long offsetBefore = feed.nextOffset();
        await().atMost(LIMIT).until(() -> load.isDone() || feed.nextOffset() > offsetBefore);
      }
      load.get(60, TimeUnit.SECONDS);
      await().atMost(LIMIT).until(() -> feed.nextOffset() == topics.end("t", 0));

      assertThat(feed.nextOffset()).isGreaterThanOrEqualTo(60_000);
      assertThat(feed.bytes()).isEqualTo(TestTopics.bytes(cluster.broker(2).logDir(), "t", 0));
      // Transient faults may or may not be reported.
      assertThat(reasons(feed)).allMatch(ErrorReason.LEADER_UNAVAILABLE::equals);
      assertThat(feed.events()).containsOnly("position");
    }
  }

  private static byte[] tail(byte[] bytes, int length) {
    return Arrays.copyOfRange(bytes, bytes.length - length, bytes.length);
  }

  @Test
  void unresponsiveServer_reportsLeaderUnavailableAndClosesPromptly() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      TestFetcher fetcher =
          TestFetcher.start("127.0.0.1:" + silent.getLocalPort(), TestFetcher.SHORT_TIMEOUT);
      RecordingFeed feed = fetcher.follow("t", 0, TopicId.parse("AAAAAAAAAAAAAAAAAAAAAQ"));
      await().atMost(LIMIT).until(() -> feed.events().contains("position"));
      await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.LEADER_UNAVAILABLE));
      assertCloses(fetcher);
    }
  }

  @Test
  void bootstrapAddressPointsToHttpServer_fetcherThreadsKeepRunning() throws Exception {
    try (ServerSocket web = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread server = new Thread(() -> respondWithHttp(web), "web");
      server.setDaemon(true);
      server.start();
      TestFetcher fetcher = TestFetcher.start("127.0.0.1:" + web.getLocalPort());
      fetcher.follow("t", 0, TopicId.parse("AAAAAAAAAAAAAAAAAAAAAQ"));
      // A Kafka client reads the bytes "HTTP" as a response size of 1.2 GB.
      await()
          .during(Duration.ofSeconds(2))
          .atMost(LIMIT)
          .until(() -> fetcher.threads.stream().allMatch(Thread::isAlive));
      assertCloses(fetcher);
    }
  }

  private static void respondWithHttp(ServerSocket web) {
    while (!web.isClosed()) {
      try {
        Socket socket = web.accept();
        OutputStream out = socket.getOutputStream();
        out.write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        out.flush();
      } catch (IOException e) {
        // The client disconnected, or the test has ended.
        continue;
      }
    }
  }

  @Test
  void unknownHost_isReportedAndRetried() {
    // A DNS label of 64 letters is invalid, so no slow resolver is involved.
    TestFetcher fetcher = TestFetcher.start("a".repeat(64) + ".invalid:9092");
    RecordingFeed feed = fetcher.follow("t", 0, TopicId.parse("AAAAAAAAAAAAAAAAAAAAAQ"));
    await().atMost(LIMIT).until(() -> fetcher.events.fetcherFailures.size() > 1);
    await().atMost(LIMIT).until(() -> reasons(feed).contains(ErrorReason.LEADER_UNAVAILABLE));
    assertCloses(fetcher);
  }

  private static void assertCloses(TestFetcher fetcher) {
    assertTimeoutPreemptively(LIMIT, fetcher::close);
    await().atMost(LIMIT).until(() -> fetcher.threads.stream().noneMatch(Thread::isAlive));
  }

  private static List<ErrorReason> reasons(RecordingFeed feed) {
    return feed.faults().stream().map(KafkaFault::reason).toList();
  }
}
