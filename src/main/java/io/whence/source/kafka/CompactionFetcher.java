package io.whence.source.kafka;

import io.whence.kafka.Bandwidth;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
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

/**
 * Sends the Fetch requests that reread compacted partitions to detect removed records. It uses one
 * connection per leader and respects the source's bandwidth limit. Not thread-safe, except for
 * {@link #stop}.
 */
final class CompactionFetcher {
  private static final int PARTITION_FETCH_BYTES = 1 << 20;
  private static final int BATCH_FETCH_BYTES = 16 << 20;

  /**
   * Limits the partitions that are prefetched together, because they are then processed one at a
   * time, and the wait increases the reported age of each partition's check.
   */
  private static final int BATCH_PARTITIONS = 256;

  /**
   * Compaction checks get at least half of the bandwidth limit, even while backfills of older
   * records compete for it.
   */
  private static final int BANDWIDTH_DIVISOR = 2;

  private final Brokers leaders;
  private final PartitionAdminQueries queries;
  private final Bandwidth bandwidth;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The topics whose ID was verified after the last fetch. */
  private final Set<TopicId> verified = new HashSet<>();

  private long resumeNanos = System.nanoTime();

  CompactionFetcher(Brokers leaders, PartitionAdminQueries queries, Bandwidth bandwidth) {
    this.leaders = leaders;
    this.queries = queries;
    this.bandwidth = bandwidth;
  }

  /**
   * Removes partitions from a queue and fetches the beginning of each, in one request per leader.
   * For a small partition, that is the only fetch.
   */
  List<CompactionPass> begin(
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
        // The CompactionPass then fails without waiting again.
        response.completeExceptionally(e);
      }
    }
    received(bytes);
    return passes;
  }

  FetchedBatches fetch(FollowedPartition replica, long offset) {
    awaitBandwidth();
    CompletableFuture<FetchedBatches> response =
        queue(replica, offset, fetchBytes(PARTITION_FETCH_BYTES));
    leaders.flush();
    FetchedBatches fetched = await(response);
    received(fetched.bytes().remaining());
    return fetched;
  }

  private int fetchBytes(long requestedBytes) {
    return (int)
        Math.min(requestedBytes, Math.min(PARTITION_FETCH_BYTES, bandwidth.bytesPerSecond()));
  }

  CompletableFuture<FetchedBatches> queue(FollowedPartition replica, long offset, int maxBytes) {
    Brokers.Target target =
        new Brokers.Target(replica.partition(), replica.topicId(), IsolationLevel.READ_UNCOMMITTED);
    return leaders.fetch(target, offset, maxBytes, timeout());
  }

  FetchedBatches await(CompletableFuture<FetchedBatches> response) {
    try {
      return response.get(2 * timeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof WhenceException known ? known : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "the fetch timed out");
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private void received(long bytes) {
    verified.clear();
    resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(charge(bandwidth, bytes));
  }

  /**
   * Counts a download against the shared bandwidth, and returns the milliseconds to pause. The
   * pause is capped at the time that the download would take at half of the bandwidth limit. Other
   * downloads absorb any remaining delay, so the total rate stays within the limit.
   */
  static long charge(Bandwidth bandwidth, long bytes) {
    long ownShareMs = TimeUnit.SECONDS.toMillis(BANDWIDTH_DIVISOR * bytes);
    return Math.min(bandwidth.charge(bytes), ownShareMs / bandwidth.bytesPerSecond());
  }

  private void awaitBandwidth() {
    sleep(TimeUnit.NANOSECONDS.toMillis(resumeNanos - System.nanoTime()));
  }

  /**
   * Returns whether all fetches so far came from the replica's topic. Before Kafka 3.1, Fetch
   * addresses topics by name.
   */
  boolean isSameTopic(FollowedPartition replica) throws IOException {
    try {
      if (!verified.contains(replica.topicId())
          && queries.hasId(replica.partition().topic(), replica.topicId())) {
        verified.add(replica.topicId());
      }
      return verified.contains(replica.topicId());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  Duration timeout() {
    return leaders.limits().requestTimeout();
  }

  /** Throws {@link CancellationException} after {@link #stop}. */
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

  void stop() {
    stopped.countDown();
  }
}
