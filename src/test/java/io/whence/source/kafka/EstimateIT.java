package io.whence.source.kafka;

import static io.whence.v1.EstimateWarning.ESTIMATE_WARNING_COMPACTED;
import static io.whence.v1.EstimateWarning.ESTIMATE_WARNING_FUTURE_TIMESTAMPS;
import static io.whence.v1.EstimateWarning.ESTIMATE_WARNING_TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.smallrye.mutiny.Uni;
import io.whence.cli.Invocation;
import io.whence.cli.output.TimeDisplay;
import io.whence.grpc.GrpcCalls;
import io.whence.model.Cancellation;
import io.whence.resolve.LogResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.service.lookup.HistogramHandler;
import io.whence.service.lookup.WindowHandler;
import io.whence.source.BrokerWait;
import io.whence.source.SourceCatalog;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Seeds;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimePoint;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results that need no index against a real broker: estimates, silence and samples. */
@Tag(Tags.SLOW)
class EstimateIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long MINUTE_MS = 60_000;
  private static final long BUCKET_MS = 5 * MINUTE_MS;
  private static KafkaBroker broker;
  private static Admin admin;
  private static KafkaProducer<byte[], byte[]> producer;
  private static int topicCount;

  @TempDir private Path directory;
  private final String topic = "orders" + topicCount++;
  private final long fromMs = System.currentTimeMillis() - 180 * MINUTE_MS;
  private final List<Long> timestamps = new ArrayList<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private KafkaSourceRig rig;

  @BeforeAll
  static void startBroker() {
    broker = SharedBroker.borrow();
    admin = broker.admin();
    producer = producer(Map.of());
  }

  private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", broker.bootstrapServers());
    return KafkaProducers.create(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  @AfterAll
  static void stopBroker() {
    producer.close();
    admin.close();
    broker.close();
  }

  @AfterEach
  void closeSource() throws IOException {
    if (rig != null) {
      rig.close();
    }
  }

  private void create(int partitions, Map<String, String> config) throws IOException {
    KafkaTopics.create(admin, new NewTopic(topic, partitions, (short) 1).configs(config));
    Map<String, Object> client = Map.of("bootstrap.servers", broker.bootstrapServers());
    rig =
        KafkaSourceRig.open(
            directory,
            client,
            new StartPoint.OnDemand(),
            topic,
            Duration.ofMillis(250),
            IndexLimits.DEFAULT,
            KafkaEvents.NOOP);
    awaitTopic();
  }

  private void awaitTopic() {
    await().atMost(LIMIT).ignoreExceptions().until(() -> rig.source().topics().size() == 1);
  }

  private void send(int partition, long timestampMs) {
    timestamps.add(timestampMs);
    producer.send(new ProducerRecord<>(topic, partition, timestampMs, new byte[1], new byte[1]));
  }

  /** Writes 1,200 evenly spaced records to partition 0 in each of the given buckets. */
  private void fill(int firstBucket, int endBucket) {
    for (long ms = firstBucket * BUCKET_MS; ms < endBucket * BUCKET_MS; ms += 250) {
      send(0, fromMs + ms);
    }
    producer.flush();
  }

  private <T> T call(Function<CallScope, Uni<T>> handler) {
    CallScope base =
        GrpcCalls.scope(
            "test",
            System.currentTimeMillis(),
            new OpenSources(new SourceCatalog(List.of(rig.source())), Map.of()),
            new CallLimits(10_000, 10, 10, 10, 10, LIMIT),
            CallListener.NOOP);
    return BrokerWait.block(
        Cancellation.NONE,
        wait ->
            handler.apply(
                new CallScope(
                    base.rpc(),
                    base.serverTimeMs(),
                    base.context(),
                    base.sources(),
                    wait,
                    base.limits(),
                    base.listener(),
                    base.access(),
                    base.peers(),
                    base.threads())));
  }

  private TimePoint edge(int bucket) {
    return TimePoint.newBuilder().setEpochMs(fromMs + bucket * BUCKET_MS).build();
  }

  private GetHistogramResponse estimate(int buckets) {
    return estimate(buckets, BUCKET_MS);
  }

  private GetHistogramResponse estimate(int buckets, long widthMs) {
    var request = GetHistogramRequest.newBuilder().setTopic(topic).setEstimate(true);
    request.setFrom(edge(0)).setTo(edge(buckets)).setBucketMs(widthMs);
    return call(scope -> HistogramHandler.handle(request.build(), scope));
  }

  private List<Long> bruteForce(GetHistogramResponse response) {
    List<Long> counts = new ArrayList<>();
    for (long ms = response.getFromMs(); ms < response.getToMs(); ms += response.getBucketMs()) {
      long startMs = ms;
      long endMs = Math.min(response.getToMs(), ms + response.getBucketMs());
      counts.add(timestamps.stream().filter(each -> each >= startMs && each < endMs).count());
    }
    return counts;
  }

  private boolean isIndexed() {
    return rig.source().replication().statistics().orElseThrow().isIndexed(topic);
  }

  private int run(String command) {
    out.getBuffer().setLength(0);
    String line = command + " --bootstrap-server " + broker.bootstrapServers();
    return Invocation.run(out, err, line.split(" ", -1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 2000})
  void orderedOrJitteredTopic_isEstimatedWithinTwoPercent(int jitterMs) throws IOException {
    Random random = Seeds.random();
    create(3, Map.of());
    for (long ms = -BUCKET_MS; ms < 21 * BUCKET_MS; ) {
      send(random.nextInt(3), fromMs + ms - random.nextInt(jitterMs + 1));
      // Buckets have 1,100 to 2,200 records, in a wave with a period of 100 minutes.
      double meanGapMs = 205 + 68 * Math.sin(Math.PI * (double) ms / (10 * BUCKET_MS));
      ms += Math.round(2 * meanGapMs * random.nextDouble());
    }
    producer.flush();

    GetHistogramResponse response = estimate(20);

    List<Long> exact = bruteForce(response);
    assertThat(exact).hasSize(20).allMatch(count -> count >= 1000);
    for (int i = 0; i < exact.size(); i++) {
      assertThat(response.getTotals(i))
          .as("bucket %s", i)
          .isCloseTo(exact.get(i), withinPercentage(jitterMs == 0 ? 0 : 2));
    }
    assertThat(response.getIncompleteBuckets()).isEqualTo(20);
    assertThat(response.getEstimate().getPartialBuckets()).isZero();
    assertThat(response.getEstimate().getWarningsList()).isEmpty();
  }

  @Test
  void estimatesAndWindowsWithNoIndex_neverStartAnIndex() throws IOException {
    create(1, Map.of());
    fill(0, 4);
    var window = ResolveWindowRequest.newBuilder().setNoIndex(true);
    window.addQueriesBuilder().setTopic(topic).setFrom(edge(0)).setTo(edge(2));
    window.getScanBuilder().setMaxBytes(0);
    WindowHandler windows = new WindowHandler(new LogResolver());

    for (int i = 0; i < 30; i++) {
      estimate(4);
      call(scope -> windows.handle(window.build(), scope));
    }
    call(
        scope ->
            windows.handle(window.clone().setNoIndex(false).setLocalOnly(true).build(), scope));
    assertThat(isIndexed()).isFalse();

    call(scope -> windows.handle(window.setNoIndex(false).build(), scope));
    assertThat(isIndexed()).isTrue();
  }

  @Test
  void partlyIndexedTopic_combinesExactCountsWithEstimates() throws IOException {
    create(1, Map.of());
    fill(0, 8);
    rig.source().indexing().requestIndex(topic, fromMs + 9 * BUCKET_MS / 2);

    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(estimate(8).getIncompleteBuckets()).isBetween(1, 5));
    GetHistogramResponse response = estimate(8);
    assertThat(response.getTotalsList()).isEqualTo(bruteForce(response));

    rig.source().indexing().requestIndex(topic, 0);
    await().atMost(LIMIT).until(() -> estimate(8).getIncompleteBuckets() == 0);
    assertThat(estimate(8, 1000).getTotalsCount())
        .as("an index needs no wider buckets")
        .isEqualTo(2400);
  }

  @Test
  void manyPartitionsOrBuckets_widenTheBucketsToLimitTheLookups() throws IOException {
    create(100, Map.of());
    for (long ms = 0; ms <= 10 * BUCKET_MS; ms += 15_000) {
      for (int partition = 0; partition < 100; partition++) {
        send(partition, fromMs + ms);
      }
    }
    producer.flush();

    GetHistogramResponse response = estimate(10, 15_000);

    assertThat(response.getEstimate().getWidened()).isTrue();
    assertThat(response.getBucketMs()).isEqualTo(45_000);
    assertThat(response.getEstimate().getLookupCount()).isEqualTo(100 * 68);
    assertThat(response.getTotalsList()).isEqualTo(bruteForce(response));
    assertThat(run("histogram " + topic + ":0 --from " + fromMs + " --for 50m --bucket 1s"))
        .isZero();
    assertThat(out.toString()).contains("12s per bucket", "widened to 12s");
  }

  @Test
  void repeatedEstimate_reusesPastEdgesAndSeesNewRecords() throws IOException {
    create(1, Map.of());
    fill(0, 4);
    assertThat(estimate(6).getEstimate().getLookupCount()).isEqualTo(5);
    assertThat(estimate(6).getEstimate().getLookupCount()).isEqualTo(1);

    fill(4, 5);

    GetHistogramResponse response = estimate(6);
    assertThat(response.getEstimate().getLookupCount()).isEqualTo(2);
    assertThat(response.getTotalsList()).isEqualTo(bruteForce(response));
  }

  @Test
  void compactedTopicWithTransactions_hasBothWarnings() throws IOException {
    create(1, Map.of("cleanup.policy", "compact"));
    try (var transactional = producer(Map.of("transactional.id", topic))) {
      transactional.initTransactions();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>(topic, 0, fromMs, new byte[1], new byte[1]));
      transactional.commitTransaction();
    }

    assertThat(estimate(2).getEstimate().getWarningsList())
        .containsExactly(ESTIMATE_WARNING_COMPACTED, ESTIMATE_WARNING_TRANSACTIONS);
  }

  /** The record is ahead to a bucket of the histogram, a time after it, or the real future. */
  @ParameterizedTest
  @ValueSource(ints = {5, 20, 40})
  void recordAheadOfItsSuccessors_hasAWarning(int bucket) throws IOException {
    create(1, Map.of());
    fill(0, 2);
    send(0, fromMs + bucket * BUCKET_MS + 1);
    fill(2, 8);

    assertThat(estimate(8).getEstimate().getWarningsList())
        .containsExactly(ESTIMATE_WARNING_FUTURE_TIMESTAMPS);
  }

  @Test
  void producerWhoseClockIsAnHourAhead_hasAWarning() throws IOException {
    create(1, Map.of());
    for (long minute = 0; minute < 180; minute++) {
      send(0, fromMs + minute * MINUTE_MS);
      send(0, fromMs + (minute + 60) * MINUTE_MS);
    }
    producer.flush();

    assertThat(estimate(30).getEstimate().getWarningsList())
        .containsExactly(ESTIMATE_WARNING_FUTURE_TIMESTAMPS);
  }

  /** A record is 30 minutes ahead, to a time in the first or a later bucket. */
  @ParameterizedTest
  @ValueSource(ints = {2, 42})
  void earlyRecordInASlowTopic_hasAWarning(int minute) throws IOException {
    create(1, Map.of());
    for (long ms = -60 * MINUTE_MS; ms < 60 * MINUTE_MS; ms += 2500) {
      send(0, fromMs + ms + (ms == (minute - 30) * MINUTE_MS ? 30 * MINUTE_MS : 0));
    }
    producer.flush();

    assertThat(estimate(12).getEstimate().getWarningsList())
        .containsExactly(ESTIMATE_WARNING_FUTURE_TIMESTAMPS);
  }

  @Test
  void realOutage_hasNoWarning() throws IOException {
    create(1, Map.of());
    fill(0, 2);
    fill(5, 8);

    GetHistogramResponse response = estimate(8);

    assertThat(response.getTotalsList()).isEqualTo(bruteForce(response));
    assertThat(response.getEstimate().getWarningsList()).isEmpty();
  }

  @Test
  void commandsWithoutAServer_estimateSampleAndReportSilence() {
    KafkaTopics.create(admin, topic, 2);
    fill(0, 13);
    send(1, fromMs + 1);
    send(1, fromMs);
    producer.flush();

    assertThat(run("histogram " + topic + " --from earliest --to latest")).as("%s", err).isZero();
    assertThat(out.toString()).containsPattern("sum +~15602").contains("~1200 │▒");
    assertThat(run("histogram " + topic + " --from earliest --buckets 1 --format csv")).isZero();
    assertThat(out.toString()).contains("records,exact,estimated\n", ",15600,false,true\n");

    assertThat(run("describe " + topic + " --timestamps")).as("%s", err).isZero();
    assertThat(out.toString())
        .containsPattern("1 +out of order +1 +2 ")
        .contains("timestamps (sample)", "Sampled 1602 records from 2 of 2 partitions");

    assertThat(run("describe " + topic + " --zone UTC")).isZero();
    assertThat(out.toString()).containsPattern("1 +0 +2 +" + TimeDisplay.UTC.text(fromMs + 1));

    assertThat(run("topics")).isZero();
    assertThat(out.toString())
        .containsPattern(topic + " has been silent for 1h 5\\dm, after about 240 records a minute");
    assertThat(run("read x" + topic + ":0")).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean '" + topic + "'?");
  }
}
