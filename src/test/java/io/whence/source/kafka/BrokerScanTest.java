package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.base.Suppliers;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedPartition;
import io.whence.kafka.protocol.read.FetchRange;
import io.whence.kafka.protocol.read.RangeFetcher;
import io.whence.kafka.protocol.read.ReadConnections;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.RecordScan;
import io.whence.source.RecordScan.Chunk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans scripted brokers through elections, quotas and highly compressed batches. */
class BrokerScanTest {
  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private TopicId topicId = cluster.createTopic("t", 1);
  private final ScriptedPartition log = cluster.partition("t", 0);
  private final Map<String, Object> settings = new HashMap<>();
  private final List<RecordScan> scans = new ArrayList<>();
  private final Supplier<ReadConnections> connections =
      Suppliers.memoize(
          () -> new ReadConnections(this.cluster.clients(this.settings), Duration.ofSeconds(5)));
  private int topicChecks;
  private final Outages<TopicPartition> outages =
      new Outages<>(new RetryPolicy(Duration.ofSeconds(5)));
  private Consumer<RangeFetcher> configure = fetcher -> {};
  private Cancellation cancellation = Cancellation.NONE;

  @AfterEach
  void close() {
    scans.forEach(RecordScan::close);
    connections.get().close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void largeBatch_isReturnedInSmallChunksFromAnyOffset(String codec) {
    Header[] headers = {new RecordHeader("h", new byte[] {7}), new RecordHeader("null", null)};
    log.append(
        MemoryRecords.withRecords(
            Compression.of(codec).build(),
            LongStream.range(0, 40)
                .mapToObj(i -> new SimpleRecord(100 - i, null, new byte[100_000], headers))
                .toArray(SimpleRecord[]::new)));

    List<Chunk> chunks = drain(scan(5, 38, -1));

    assertThat(chunks).allSatisfy(chunk -> assertThat(chunk.records()).hasSizeLessThan(4));
    assertThat(offsets(chunks)).isEqualTo(range(5, 38));
    StoredRecord first = chunks.get(0).records().get(0);
    assertThat(first.stamp().timestampMs()).isEqualTo(95);
    assertThat(first.key()).isNull();
    assertThat(first.value()).hasSize(100_000);
    assertThat(first.headers().get(0).value()).containsExactly(7);
    assertThat(first.headers().get(1).value()).isNull();
  }

  @Test
  void recordWithTooManyHeaders_failsAfterEarlierRecordsAndCanBeSkipped() {
    Header[] headers = new Header[(int) (StoredRecord.MAX_SIZE_BYTES / 128)];
    Arrays.fill(headers, new RecordHeader("", null));
    SimpleRecord small = new SimpleRecord(1, new byte[1]);
    log.append(
        MemoryRecords.withRecords(
            Compression.zstd().build(),
            small,
            new SimpleRecord(1, null, new byte[1], headers),
            small));
    RecordScan scan = scan(0, 3, -1);

    assertThat(offsets(List.of(scan.next()))).containsExactly(0L);
    assertThat(failure(scan, ErrorReason.UNSUPPORTED))
        .hasMessageContainingAll("partition 0 of topic 't'", "offset 1", "headers");
    assertThat(offsets(drain(scan(2, 3, -1)))).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip"})
  void messageSetFromBeforeKafka011_isRead(String codec) {
    SimpleRecord record = new SimpleRecord(5, new byte[] {1}, new byte[] {2});
    MemoryRecords records =
        MemoryRecords.withRecords(
            (byte) 1, 0L, Compression.of(codec).build(), record, record, record);
    respond(1, new PartitionData().setHighWatermark(3).setRecords(records));

    List<Chunk> chunks = drain(scan(1, 3, -1));

    assertThat(offsets(chunks)).containsExactly(1L, 2L);
    assertThat(chunks.get(0).records().get(0).value()).containsExactly(2);
  }

  @Test
  void corruptBatch_failsWithDamagedLog() {
    MemoryRecords records =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[9]));
    records.buffer().put(records.sizeInBytes() - 3, (byte) 1);
    log.append(records);
    assertThat(failure(scan(0, 1, -1), ErrorReason.DAMAGED_LOG)).hasMessageContaining("topic 't'");
  }

  @Test
  void uncleanElectionDuringAScan_failsInsteadOfJoiningTheHistories() {
    log.append(10);
    // The first response holds only the first ten records.
    respond(
        1,
        new PartitionData()
            .setHighWatermark(20)
            .setRecords(MemoryRecords.readableRecords(log.read(0))));
    RecordScan scan = scan(0, 20, -1);
    assertThat(scan.next().nextOffset()).isEqualTo(10);

    respond(1, new PartitionData().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()));
    log.electUnclean(2, 4);
    log.append(16);

    assertThat(failure(scan, ErrorReason.OFFSET_OUT_OF_RANGE))
        .hasMessageContainingAll("partition 0 of topic 't'", "unclean", "from offset 4 on");
  }

  @Test
  void resumedScan_failsOnlyIfRecordsBeforeItsStartWereReplaced() {
    log.append(20);
    Chunk first = scan(0, 10, -1).next();

    log.electUnclean(2, 10);
    log.append(10);
    assertThat(offsets(drain(scan(10, 20, first.lastEpoch())))).isEqualTo(range(10, 20));

    log.electUnclean(1, 9);
    log.append(11);
    failure(scan(10, 20, first.lastEpoch()), ErrorReason.OFFSET_OUT_OF_RANGE);
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 11})
  void brokerThatCannotReportDivergence_isReadAndResumedWithoutTheEpoch(int fetchVersion) {
    log.append(3);
    cluster.broker(1).limitVersion(ApiKeys.FETCH, fetchVersion);
    cluster
        .broker(1)
        .on(
            ApiKeys.FETCH,
            request -> {
              FetchRequestData fetch = (FetchRequestData) request.body();
              ByteBuffer bytes = log.read(fetch.topics().get(0).partitions().get(0).fetchOffset());
              bytes.limit(MemoryRecords.readableRecords(bytes).firstBatchSize());
              return response(
                  fetch,
                  new PartitionData()
                      .setHighWatermark(3)
                      .setRecords(MemoryRecords.readableRecords(bytes)));
            });

    assertThat(offsets(drain(scan(0, 3, -1)))).isEqualTo(range(0, 3));
    assertThat(cluster.broker(1).requests(ApiKeys.FETCH))
        .hasSize(3)
        .allMatch(request -> request.version() == fetchVersion);
    assertThat(offsets(drain(scan(1, 3, 0)))).isEqualTo(range(1, 3));
  }

  @Test
  void rangeBeyondTheLogEnd_failsBeforeReturningRecords() {
    log.append(5);
    WhenceException error = catchThrowableOfType(WhenceException.class, scan(0, 6, -1)::next);
    assertThat(error.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE);
    assertThat(error.metadata()).containsEntry("offset", "5");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stoppedOrHungLeader_isWaitedOutUntilAnotherIsElected(boolean hung) {
    log.append(5);
    log.elect(2);
    if (hung) {
      cluster.broker(2).silence();
    } else {
      cluster.broker(2).stop();
    }
    long electionMs = cluster.nowMs() + 9_000;
    cancellation =
        () -> {
          if (cluster.nowMs() >= electionMs) {
            cancellation = Cancellation.NONE;
            log.elect(1);
          }
        };

    assertThat(offsets(drain(scan(0, 5, -1)))).isEqualTo(range(0, 5));
    assertThat(cluster.nowMs()).isGreaterThanOrEqualTo(electionMs);
  }

  @Test
  void partitionThatStaysOffline_isNamed() {
    log.append(5);
    log.elect(-1);
    assertThat(failure(scan(0, 5, -1), ErrorReason.LEADER_UNAVAILABLE))
        .hasMessageContainingAll("partition 0 of topic 't'", "no leader");
  }

  @Test
  void partitionOfflineForLongerThanAnElection_laterScansFailPromptlyUntilItRecovers() {
    log.append(5);
    log.elect(-1);
    assertThat(msUntilUnavailable()).isGreaterThanOrEqualTo(25_000);

    assertThat(msUntilUnavailable()).isLessThan(1_000);

    log.elect(1);
    assertThat(offsets(drain(scan(0, 5, -1)))).isEqualTo(range(0, 5));
    log.elect(-1);
    assertThat(msUntilUnavailable()).isGreaterThanOrEqualTo(25_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failFast_doesNotWaitForAnElection(boolean hung) {
    configure = RangeFetcher::failFast;
    log.append(5);
    log.elect(hung ? 2 : -1);
    cluster.broker(2).silence();
    assertThat(msUntilUnavailable()).isLessThan(1_500);
  }

  @Test
  void slowResponse_isAwaitedDespiteFailFastAndIsNoThrottling() {
    configure = RangeFetcher::failFast;
    log.append(5);
    var records = MemoryRecords.readableRecords(log.read(0));
    cluster
        .broker(1)
        .on(
            ApiKeys.FETCH,
            request -> {
              cluster.broker(1).delayResponses(Duration.ofSeconds(3));
              return response(
                  (FetchRequestData) request.body(),
                  new PartitionData().setHighWatermark(5).setRecords(records));
            });
    RecordScan scan = scan(0, 5, -1);
    long startMs = cluster.nowMs();

    assertThat(offsets(drain(scan))).isEqualTo(range(0, 5));
    assertThat(cluster.nowMs() - startMs).isGreaterThanOrEqualTo(3_000);
    assertThat(scan.throttledMs()).isZero();
  }

  private long msUntilUnavailable() {
    long startMs = cluster.nowMs();
    failure(scan(0, 5, -1), ErrorReason.LEADER_UNAVAILABLE);
    return cluster.nowMs() - startMs;
  }

  @Test
  void shortRead_startsWithASmallFetchThatGrowsToTheLimit() {
    configure = fetcher -> fetcher.expectAtMost(10);
    log.append(5);
    respond(1, new PartitionData().setHighWatermark(1_000));

    failure(scan(0, 1_000, -1), ErrorReason.LEADER_UNAVAILABLE);

    assertThat(cluster.broker(1).requests(ApiKeys.FETCH))
        .map(request -> ((FetchRequestData) request.body()).topics().get(0).partitions().get(0))
        .map(partition -> partition.partitionMaxBytes() >> 10)
        .startsWith(20, 80, 320, 1_024, 1_024);
  }

  @Test
  void quota_isNoTimeoutAndYieldsEmptyChunks() {
    log.append(5);
    cluster.broker(1).throttleFetches(Duration.ofSeconds(40));
    RecordScan scan = scan(0, 5, -1);
    while (scan.throttledMs() < 120_000) {
      assertThat(scan.next()).isEqualTo(new Chunk(0, List.of(), 0, -1));
    }
    cluster.broker(1).recover();
    assertThat(offsets(drain(scan))).isEqualTo(range(0, 5));
  }

  @Test
  void clientRack_fetchesFromTheFollowerThatTheLeaderChooses() {
    log.append(5);
    settings.put("client.rack", "b");
    respond(1, new PartitionData().setHighWatermark(5).setPreferredReadReplica(2));
    respond(
        2,
        new PartitionData()
            .setHighWatermark(5)
            .setRecords(MemoryRecords.readableRecords(log.read(0))));

    assertThat(offsets(drain(scan(0, 5, -1)))).isEqualTo(range(0, 5));
    assertThat(racks(1)).containsExactly("b");
  }

  @Test
  void laggingFollower_isLeftForTheLeader() {
    log.append(5);
    settings.put("client.rack", "b");
    PartitionData redirect = new PartitionData().setHighWatermark(5).setPreferredReadReplica(2);
    PartitionData records =
        new PartitionData()
            .setHighWatermark(5)
            .setRecords(MemoryRecords.readableRecords(log.read(0)));
    cluster
        .broker(1)
        .on(
            ApiKeys.FETCH,
            request -> {
              FetchRequestData fetch = (FetchRequestData) request.body();
              return response(fetch, fetch.rackId().isEmpty() ? records : redirect);
            });
    respond(2, new PartitionData().setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code()));

    assertThat(offsets(drain(scan(0, 5, -1)))).isEqualTo(range(0, 5));
    assertThat(racks(1)).containsExactly("b", "");
  }

  @Test
  void laterScans_reuseTheConnectionsAndSendOnlyAFetch() {
    log.append(5);
    readAndClose();
    int logins = logins();
    int metadataRequests = requestCount(ApiKeys.METADATA);

    readAndClose();
    readAndClose();

    assertThat(logins()).isEqualTo(logins);
    assertThat(requestCount(ApiKeys.METADATA)).isEqualTo(metadataRequests);
    assertThat(requestCount(ApiKeys.FETCH)).isEqualTo(3);
    assertThat(topicChecks).isZero();
  }

  @Test
  void brokerThatFetchesByName_getsATopicCheck() {
    log.append(5);
    cluster.broker(1).limitVersion(ApiKeys.FETCH, 12);
    respond(
        1,
        new PartitionData()
            .setHighWatermark(5)
            .setRecords(MemoryRecords.readableRecords(log.read(0))));

    readAndClose();

    assertThat(topicChecks).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dropped", "moved", "stopped"})
  void outdatedConnections_areReplacedWithoutAFailureOrARequestTimeout(String change) {
    configure = RangeFetcher::failFast;
    log.append(5);
    readAndClose();
    if (change.equals("dropped")) {
      cluster.dropConnectionsSilently();
    } else {
      log.elect(2);
    }
    if (change.equals("stopped")) {
      cluster.broker(1).stop();
    }
    long startMs = cluster.nowMs();

    readAndClose();

    assertThat(cluster.nowMs() - startMs).isLessThan(2_000);
  }

  @Test
  void topicRecreatedBetweenScans_onlyTheNewIdIsServed() {
    log.append(5);
    readAndClose();
    TopicId oldId = topicId;
    topicId = cluster.createTopic("t", 1);
    cluster.partition("t", 0).append(5);

    readAndClose();

    topicId = oldId;
    failure(scan(0, 5, -1), ErrorReason.STALE_TOPIC);
  }

  @Test
  void manyRanges_shareAFetchUpToAByteLimit() {
    settings.put("max.partition.fetch.bytes", 200 << 10);
    TopicId wide = cluster.createTopic("wide", 200);
    List<FetchRange> ranges = new ArrayList<>();
    for (int partition = 0; partition < 200; partition++) {
      cluster.partition("wide", partition).append(2);
      ranges.add(new FetchRange(new TopicPartition("wide", partition), wide, 0, 2, -1));
    }

    assertThat(offsets(drain(scan(ranges)))).hasSize(400);
    assertThat(cluster.broker(1).requests(ApiKeys.FETCH))
        .map(request -> ((FetchRequestData) request.body()).topics().get(0).partitions().size())
        .containsExactly(100, 100);
  }

  private void readAndClose() {
    try (RecordScan scan = scan(0, 5, -1)) {
      assertThat(offsets(drain(scan))).isEqualTo(range(0, 5));
      scan.verifyTopics();
    }
  }

  private int logins() {
    return cluster.broker(1).logins() + cluster.broker(2).logins();
  }

  private int requestCount(ApiKeys api) {
    return cluster.broker(1).requests(api).size() + cluster.broker(2).requests(api).size();
  }

  private Stream<String> racks(int broker) {
    return cluster.broker(broker).requests(ApiKeys.FETCH).stream()
        .map(request -> ((FetchRequestData) request.body()).rackId());
  }

  private void respond(int broker, PartitionData data) {
    cluster
        .broker(broker)
        .on(ApiKeys.FETCH, request -> response((FetchRequestData) request.body(), data));
  }

  private static FetchResponseData response(FetchRequestData request, PartitionData data) {
    if (data.records() == null) {
      data.setRecords(MemoryRecords.EMPTY);
    }
    var topic =
        new FetchableTopicResponse().setTopic("t").setTopicId(request.topics().get(0).topicId());
    return new FetchResponseData().setResponses(List.of(topic.setPartitions(List.of(data))));
  }

  private RecordScan scan(long start, long end, int lastEpoch) {
    return scan(
        List.of(new FetchRange(new TopicPartition("t", 0), topicId, start, end, lastEpoch)));
  }

  private RecordScan scan(List<FetchRange> ranges) {
    RangeFetcher fetcher =
        new RangeFetcher(
            connections.get(), outages, ranges, IsolationLevel.READ_UNCOMMITTED, bytes -> {});
    configure.accept(fetcher);
    RecordScan scan = new BrokerScan(fetcher, () -> topicChecks++, () -> cancellation.check());
    scans.add(scan);
    return scan;
  }

  private static List<Chunk> drain(RecordScan scan) {
    List<Chunk> chunks = new ArrayList<>();
    while (scan.hasNext()) {
      chunks.add(scan.next());
    }
    return chunks;
  }

  private static WhenceException failure(RecordScan scan, ErrorReason reason) {
    WhenceException error = catchThrowableOfType(WhenceException.class, () -> drain(scan));
    assertThat(error).isNotNull();
    assertThat(error.reason()).as(error.getMessage()).isEqualTo(reason);
    assertThat(error.metadata()).containsEntry("topic", "t").containsEntry("partition", "0");
    return error;
  }

  private static List<Long> offsets(List<Chunk> chunks) {
    return chunks.stream()
        .flatMap(chunk -> chunk.records().stream())
        .map(record -> record.stamp().offset())
        .toList();
  }

  private static List<Long> range(long start, long end) {
    return LongStream.range(start, end).boxed().toList();
  }
}
