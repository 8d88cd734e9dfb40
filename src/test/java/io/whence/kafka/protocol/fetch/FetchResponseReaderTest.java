package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.protocol.fetch.PartitionFetchState.RequestedPartition;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.record.BatchFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FetchResponseReaderTest {
  private static final long NOW_MS = 1_000_000;

  private final FeedWorker worker = new FeedWorker();
  private final Thread thread = new Thread(worker, "worker");
  private final RecordingFeed feed = new RecordingFeed("t", 0, new TopicId(new UUID(0, 1)));
  private final FetcherContext context =
      new FetcherContext(
          "test",
          new ScriptedCluster(1).clients().connector("test", Duration.ofSeconds(5)),
          FetchLimits.DEFAULT,
          partitions -> 0,
          FetchEvents.NOOP,
          worker,
          new FetcherInbox());
  private final Map<TopicPartition, FetchedBounds> sessionBounds = new HashMap<>();
  private final FetchResponseReader reader =
      new FetchResponseReader("broker 1", sessionBounds, 77, NOW_MS);
  private PartitionFetchState state;

  /** Applies feed outcomes immediately, instead of posting them to the fetcher's inbox. */
  private final class ImmediateListener implements FeedHandle.Listener {
    @Override
    public void onPosition(FeedHandle source, int generation, FetchPosition position) {
      state.onPosition(generation, position);
    }

    @Override
    public void failed(
        FeedHandle source, int generation, int consecutiveFailures, RuntimeException failure) {
      state.feedFailed(generation, consecutiveFailures, failure, NOW_MS);
    }
  }

  @BeforeEach
  void follow() {
    state = new PartitionFetchState(new FeedHandle(feed, worker, new ImmediateListener()), context);
    state.feed().positionTask(state.markPositionRequested()).run();
  }

  @AfterEach
  void stop() throws InterruptedException {
    worker.stop();
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
    thread.join();
  }

  private static PartitionData data(Errors error) {
    return new PartitionData()
        .setErrorCode(error.code())
        .setHighWatermark(10)
        .setLastStableOffset(9)
        .setLogStartOffset(1);
  }

  private static MemoryRecords records(int count) {
    SimpleRecord[] records = new SimpleRecord[count];
    for (int i = 0; i < count; i++) {
      records[i] = new SimpleRecord(5, "v".getBytes(StandardCharsets.UTF_8));
    }
    return MemoryRecords.withRecords(0, Compression.NONE, 3, records);
  }

  private boolean isFailing() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    worker.submit(() -> done.complete(null));
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
    done.orTimeout(30, TimeUnit.SECONDS).join();
    return feed.isFailing();
  }

  private void deliver() {
    reader.deliveries().forEach(Runnable::run);
  }

  @Test
  void responseWithRecords_advancesFetchPositionAndReportsLogStartAndEndOffsets() {
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setRecords(records(4)));
    deliver();

    assertThat(state.toRequestedPartition().position()).isEqualTo(new FetchPosition(4, 3));
    assertThat(feed.nextOffset()).isEqualTo(4);
    assertThat(feed.bounds()).isEqualTo(new FetchedBounds(1, 10, 9, -1, 77));
    assertThat(reader.bytes()).isEqualTo(feed.bytes().length);
  }

  private long backoffAfter(RuntimeException failure) {
    state.feed().positionTask(state.markPositionRequested()).run();
    feed.onRecords(
        any -> {
          throw failure;
        });
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setRecords(records(4)));
    deliver();
    reader.deliveries().clear();
    return state.nextFetchInMs(NOW_MS);
  }

  @Test
  void recordCallbackThrowsNonRetriableError_nextFetchWaitsForMaximumBackoff() {
    assertThat(backoffAfter(new IllegalStateException("simulated failure"))).isBetween(90L, 110L);
    assertThat(backoffAfter(WhenceException.of(ErrorReason.OVERLOADED, "simulated failure")))
        .isBetween(180L, 220L);
    assertThat(backoffAfter(WhenceException.of(ErrorReason.UNSUPPORTED, "simulated failure")))
        .isEqualTo(10_000);
    assertThat(backoffAfter(WhenceException.of(ErrorReason.OVERLOADED, "simulated failure")))
        .isLessThan(1_000);
  }

  @Test
  void partitionOmittedFromIncrementalFetch_reportsCachedLogOffsetsIfAvailable() {
    reader.unchanged(state.toRequestedPartition());
    assertThat(reader.deliveries()).isEmpty();
    sessionBounds.put(state.partition(), new FetchedBounds(1, 2, 2, 0, 5));

    reader.unchanged(state.toRequestedPartition());
    deliver();

    assertThat(feed.bounds()).isEqualTo(new FetchedBounds(1, 2, 2, 0, 77));
  }

  @Test
  void responseArrivesAfterPositionReset_dropsRecordsButCachesLogOffsets() {
    RequestedPartition outdatedRequest = state.toRequestedPartition();
    state.invalidatePosition();
    state.feed().positionTask(state.markPositionRequested()).run();

    reader.read(outdatedRequest, data(Errors.NONE).setRecords(records(4)));
    reader.read(outdatedRequest, data(Errors.TOPIC_AUTHORIZATION_FAILED));

    assertThat(reader.deliveries()).isEmpty();
    assertThat(sessionBounds).containsKey(state.partition());
    assertThat(isFailing()).isFalse();
  }

  @Test
  void divergingEpoch_notifiesCallbackAndResumesFromTruncationOffset() {
    feed.moveTo(new FetchPosition(8, 2));
    follow();

    reader.read(
        state.toRequestedPartition(),
        data(Errors.NONE).setDivergingEpoch(new EpochEndOffset().setEpoch(1).setEndOffset(6)));
    assertThat(state.nextFetchInMs(NOW_MS)).isEqualTo(Long.MAX_VALUE);
    deliver();

    assertThat(feed.events()).endsWith("diverged 1 6", "position");
    assertThat(state.toRequestedPartition().position()).isEqualTo(new FetchPosition(6, 1));
    assertThat(state.nextFetchInMs(NOW_MS)).isZero();
  }

  @Test
  void repeatedOffsetOutOfRange_backsOffExponentially() {
    long[] waits = new long[4];
    for (int i = 0; i < waits.length; i++) {
      reader.read(state.toRequestedPartition(), data(Errors.OFFSET_OUT_OF_RANGE));
      deliver();
      reader.deliveries().clear();
      waits[i] = state.nextFetchInMs(NOW_MS);
    }

    assertThat(waits[0]).isZero();
    assertThat(waits[1]).isBetween(90L, 110L);
    assertThat(waits[3]).isBetween(360L, 440L);
    assertThat(feed.events()).contains("outOfRange");
  }

  @Test
  void leaderChange_usesNewLeaderFromResponseOrElseRequestsMetadata() {
    PartitionData moved =
        data(Errors.NOT_LEADER_OR_FOLLOWER)
            .setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(2).setLeaderEpoch(9));
    reader.read(state.toRequestedPartition(), moved);
    assertThat(reader.newLeaders()).containsOnlyKeys(state.partition());
    assertThat(reader.needsMetadata()).isFalse();
    assertThat(state.nextFetchInMs(NOW_MS)).isZero();

    reader.read(state.toRequestedPartition(), data(Errors.FENCED_LEADER_EPOCH));
    assertThat(reader.needsMetadata()).isTrue();
    assertThat(isFailing()).isFalse();
  }

  @Test
  void corruptBatchHeader_deliversEarlierBatchesThenReportsErrorAndBacksOff() {
    byte[] validBatch = bytes(records(2));
    ByteBuffer twoBatches =
        ByteBuffer.allocate(2 * validBatch.length).put(validBatch).put(validBatch).flip();
    // The second batch is invalid, because it starts at offset 0 again.
    reader.read(
        state.toRequestedPartition(),
        data(Errors.NONE).setRecords(MemoryRecords.readableRecords(twoBatches)));
    deliver();
    assertThat(feed.bytes()).isEqualTo(validBatch);
    validBatch[BatchFormat.MAGIC] = 1;

    reader.read(
        state.toRequestedPartition(),
        data(Errors.NONE).setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(validBatch))));

    assertThat(isFailing()).isTrue();
    assertThat(state.nextFetchInMs(NOW_MS)).isEqualTo(10_000);
    assertThat(state.toRequestedPartition().position()).isEqualTo(new FetchPosition(2, 3));
  }

  private static byte[] bytes(MemoryRecords records) {
    byte[] bytes = new byte[records.sizeInBytes()];
    records.buffer().get(bytes);
    return bytes;
  }

  @Test
  void topicAuthorizationFailed_isReportedImmediately() {
    reader.read(state.toRequestedPartition(), data(Errors.TOPIC_AUTHORIZATION_FAILED));

    assertThat(isFailing()).isTrue();
    assertThat(state.nextFetchInMs(NOW_MS)).isEqualTo(60_000);
  }

  @Test
  void emptyFetchBelowHighWatermark_marksPartitionStalledUntilItCatchesUp() {
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setRecords(records(2)));
    assertThat(state.isStalled()).isFalse();
    reader.unchanged(state.toRequestedPartition());
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setRecords(records(4)));
    assertThat(state.isStalled()).isTrue();
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setRecords(records(10)));
    assertThat(state.isStalled()).isFalse();
  }

  private BrokerFetchSession redirectToFollower() {
    BrokerFetchSession follower =
        new BrokerFetchSession(context, null, new Node(2, "127.0.0.1", 1), null, List.of());
    reader.read(state.toRequestedPartition(), data(Errors.NONE).setPreferredReadReplica(2));
    assertThat(reader.deliveries()).as("deliveries after a redirect").isEmpty();
    state.redirect(follower, reader.redirects().get(0).bounds(), NOW_MS);
    return follower;
  }

  @Test
  void recordsFetchedFromFollower_areDeliveredWithLeadersHighWatermark() {
    BrokerFetchSession follower = redirectToFollower();
    FetchResponseReader followerReader =
        new FetchResponseReader("broker 2", new HashMap<>(), 99, NOW_MS);
    followerReader.read(
        state.toRequestedPartition(follower),
        data(Errors.NONE).setHighWatermark(4).setRecords(records(4)));
    followerReader.deliveries().forEach(Runnable::run);
    assertThat(feed.nextOffset()).isEqualTo(4);
    assertThat(feed.bounds()).isEqualTo(new FetchedBounds(1, 10, 9, -1, 77));
  }

  @Test
  void followerReturnsError_switchesToLeaderWithoutResettingPosition() {
    RequestedPartition requested = state.toRequestedPartition(redirectToFollower());
    reader.read(requested, data(Errors.OFFSET_OUT_OF_RANGE));
    assertThat(reader.deliveries()).isEmpty();
    assertThat(requested.isCurrent()).isFalse();
  }

  @Test
  void unresponsiveFollower_isAbandonedAfterFetchTimeout() {
    BrokerFetchSession follower = redirectToFollower();
    RequestedPartition requested = state.toRequestedPartition(follower);
    state.redirect(follower, reader.redirects().get(0).bounds(), NOW_MS + 5_000);
    assertThat(requested.isCurrent()).isTrue();
    state.redirect(follower, reader.redirects().get(0).bounds(), NOW_MS + 6_000);
    assertThat(requested.isCurrent()).isFalse();
  }
}
