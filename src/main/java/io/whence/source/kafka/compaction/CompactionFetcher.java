package io.whence.source.kafka.compaction;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFailureText;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Sends the Fetch requests that reread compacted partitions to detect removed records. It uses one
 * connection per leader and respects the source's bandwidth limit. Not thread-safe, except for
 * {@link #stop}.
 */
public final class CompactionFetcher {
  private static final int PARTITION_FETCH_BYTES = 1 << 20;
  private static final long BATCH_FETCH_BYTES =
      Math.max(PARTITION_FETCH_BYTES, Math.min(16 << 20, HeapShare.REPLICA_FETCHES.bytes() / 4));

  /**
   * The maximum number of partitions that are prefetched together. Prefetched partitions are
   * processed one at a time, so in a larger batch the last responses would be old by the time they
   * are used.
   */
  private static final int BATCH_PARTITIONS = 256;

  /**
   * Compaction checks can always download at the bandwidth limit divided by this number, even while
   * other downloads compete for bandwidth.
   */
  private static final int BANDWIDTH_DIVISOR = 2;

  private final Brokers leaders;
  private final KafkaAdmin admin;
  private final Bandwidth bandwidth;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The topics whose ID was verified after the last fetch. */
  private final Set<TopicId> verifiedTopicIds = new HashSet<>();

  private long resumeNanos = System.nanoTime();

  public CompactionFetcher(Brokers leaders, KafkaAdmin admin, Bandwidth bandwidth) {
    this.leaders = leaders;
    this.admin = admin;
    this.bandwidth = bandwidth;
  }

  /**
   * Starts rereading the next batch of partitions, and removes them from the queue. The first
   * records of all partitions in the batch are fetched with one request per leader. A small
   * partition needs no further fetch.
   */
  List<CompactionPass> startNextBatch(
      Queue<FollowedPartition> queue, ToLongFunction<FollowedPartition> expectedBytes) {
    awaitBandwidth();
    List<CompactionPass> passes = new ArrayList<>();
    List<CompletableFuture<FetchedBatches>> responses = new ArrayList<>();
    long remainingBytes = Math.min(BATCH_FETCH_BYTES, bandwidth.bytesPerSecond());
    while (!queue.isEmpty() && remainingBytes > 0 && passes.size() < BATCH_PARTITIONS) {
      CompactionPass pass = new CompactionPass(queue.remove(), this);
      int maxBytes = Math.max(1, fetchBytes(expectedBytes.applyAsLong(pass.replica())));
      responses.add(pass.prefetch(maxBytes));
      passes.add(pass);
      remainingBytes -= maxBytes;
    }
    leaders.flush();
    long bytes = 0;
    for (CompletableFuture<FetchedBatches> response : responses) {
      try {
        bytes += await(response).bytes().remaining();
      } catch (WhenceException e) {
        // Fail the future, so that the CompactionPass that uses it does not wait for the same
        // response and time out again.
        response.completeExceptionally(e);
      }
    }
    recordDownload(bytes);
    return passes;
  }

  FetchedBatches fetch(FollowedPartition replica, long offset) {
    awaitBandwidth();
    CompletableFuture<FetchedBatches> response =
        enqueueFetch(replica, offset, fetchBytes(PARTITION_FETCH_BYTES));
    leaders.flush();
    FetchedBatches fetched = await(response);
    recordDownload(fetched.bytes().remaining());
    return fetched;
  }

  private int fetchBytes(long requestedBytes) {
    return (int)
        Math.min(requestedBytes, Math.min(PARTITION_FETCH_BYTES, bandwidth.bytesPerSecond()));
  }

  CompletableFuture<FetchedBatches> enqueueFetch(
      FollowedPartition replica, long offset, int maxBytes) {
    Brokers.Target target =
        new Brokers.Target(replica.partition(), replica.topicId(), IsolationLevel.READ_UNCOMMITTED);
    return leaders.fetch(target, offset, maxBytes, timeout());
  }

  FetchedBatches await(CompletableFuture<FetchedBatches> response) {
    try {
      return response.get(2 * timeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof WhenceException failure
          ? failure
          : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "the fetch timed out");
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private void recordDownload(long bytes) {
    verifiedTopicIds.clear();
    resumeNanos =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(recordDownloadAndGetPauseMs(bandwidth, bytes));
  }

  /**
   * Counts a download against the shared bandwidth, and returns the milliseconds to pause. The
   * pause is capped at the time that the download would take at half of the bandwidth limit. If the
   * limit requires a longer pause, the other downloads wait longer instead, so the total rate stays
   * within the limit.
   */
  static long recordDownloadAndGetPauseMs(Bandwidth bandwidth, long bytes) {
    long maxPauseMs =
        TimeUnit.SECONDS.toMillis(BANDWIDTH_DIVISOR * bytes) / bandwidth.bytesPerSecond();
    return Math.min(bandwidth.recordDownload(bytes), maxPauseMs);
  }

  private void awaitBandwidth() {
    sleep(TimeUnit.NANOSECONDS.toMillis(resumeNanos - System.nanoTime()));
  }

  /**
   * Returns whether the topic still has the replica's topic ID. Before Kafka 3.1, Fetch identifies
   * topics only by name, so the fetched records could otherwise belong to a recreated topic.
   */
  boolean isSameTopic(FollowedPartition replica) throws IOException {
    try {
      if (!verifiedTopicIds.contains(replica.topicId())
          && hasId(replica.partition().topic(), replica.topicId())) {
        verifiedTopicIds.add(replica.topicId());
      }
      return verifiedTopicIds.contains(replica.topicId());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private boolean hasId(String topic, TopicId id) throws IOException, InterruptedException {
    var ids = admin.await(admin.topicIds(Set.of(topic)));
    Throwable failure = ids.failures().get(topic);
    if (failure != null && !(failure instanceof UnknownTopicOrPartitionException)) {
      throw new IOException(
          "cannot fetch the ID of topic '" + topic + "': " + KafkaFailureText.of(failure), failure);
    }
    return id.equals(ids.values().get(topic));
  }

  Duration timeout() {
    return leaders.limits().requestTimeout();
  }

  /**
   * Returns a cancellation whose check throws {@link CancellationException} once {@link #stop} has
   * been called.
   */
  Cancellation cancellation() {
    return () -> sleep(0);
  }

  void sleep(long millis) {
    try {
      if (millis > 0 ? stopped.await(millis, TimeUnit.MILLISECONDS) : stopped.getCount() == 0) {
        throw new CancellationException("the server is shutting down");
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("interrupted");
  }

  public void stop() {
    stopped.countDown();
  }
}
