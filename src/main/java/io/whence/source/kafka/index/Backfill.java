package io.whence.source.kafka.index;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchPosition;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.PartitionFeed;
import io.whence.log.file.StorageFailures;
import io.whence.log.follower.BackfillLog;
import io.whence.log.follower.FollowPosition;
import io.whence.log.follower.LeaderOffsets;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.kafka.replica.CompactionStatus;
import io.whence.source.kafka.replica.FollowedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one chunk of a backfill, which extends a replica to older offsets. The chunk is a range
 * of records that ends at the replica's first offset. It is staged in a {@link BackfillLog} until
 * it is complete. Only the fetcher thread modifies the state; any thread may read it.
 */
final class Backfill implements PartitionFeed {
  private final FollowedPartition replica;
  private final BackfillLog log;
  private final FetchSizeEstimator fetchSizes;
  private final Bandwidth bandwidth;

  /** Counts the downloaded bytes toward the topic's {@code max-backfill} limit. */
  private final IndexDemand indexDemand;

  private final Runnable onFinished;
  private final int initialTruncationCount;
  private final long downloadStartNanos;

  /**
   * Whether the chunk is fully downloaded. This flag is set only after a Fetch response, so that
   * the leader checks the chunk for divergence even if the download had finished before a restart.
   */
  private volatile boolean complete;

  /** Whether the leader reported a diverging epoch or an out-of-range offset. */
  private volatile boolean rejected;

  private volatile boolean limitReached;
  private volatile @Nullable String problem;

  Backfill(
      FollowedPartition replica,
      BackfillLog log,
      FetchSizeEstimator fetchSizes,
      Bandwidth bandwidth,
      IndexDemand indexDemand,
      Runnable onFinished) {
    this.indexDemand = indexDemand;
    this.replica = replica;
    this.log = log;
    this.fetchSizes = fetchSizes;
    this.bandwidth = bandwidth;
    this.onFinished = onFinished;
    this.initialTruncationCount = replica.truncationCount();
    this.downloadStartNanos =
        log.nextOffset() > log.startOffset() ? CompactionStatus.BEFORE_STARTUP : System.nanoTime();
  }

  BackfillLog log() {
    return log;
  }

  /**
   * Adds the complete chunk to the replica; returns false if the chunk no longer ends at the
   * replica's first offset.
   */
  boolean prepend() throws IOException {
    return replica.compaction().prepend(log, downloadStartNanos);
  }

  boolean isComplete() {
    return complete;
  }

  /**
   * Returns whether the backfill stopped because its topic reached the {@code max-backfill} byte
   * limit.
   */
  boolean isLimitReached() {
    return limitReached;
  }

  /** Returns whether a truncation or deletion has made the staged records unusable. */
  boolean isObsolete() {
    return rejected
        || initialTruncationCount != replica.truncationCount()
        || log.endOffset() != replica.log().firstOffset();
  }

  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  long stagedOffsetCount() {
    return log.nextOffset() - log.startOffset();
  }

  @Override
  public TopicPartition partition() {
    return replica.partition();
  }

  @Override
  public TopicId topicId() {
    return replica.topicId();
  }

  @Override
  public Bandwidth bandwidth() {
    return bandwidth;
  }

  @Override
  public int maxFetchBytes(long fetchOffset) {
    return fetchSizes.fetchBytes(log.endOffset() - fetchOffset);
  }

  @Override
  public boolean isFinished() {
    return complete || rejected || limitReached;
  }

  @Override
  public FetchPosition position() {
    FollowPosition position = log.position();
    return new FetchPosition(position.nextOffset(), position.lastEpoch());
  }

  @Override
  public void fetched(ByteBuffer batches, FetchedBounds bounds) {
    if (isFinished()) {
      return;
    }
    indexDemand.addBackfilledBytes(topicId(), batches.remaining());
    fetchSizes.observe(batches);
    try {
      log.append(
          replica.withStoredTimestamps(batches),
          new LeaderOffsets(
              bounds.logStartOffset(), bounds.highWatermark(), bounds.lastStableOffset()));
    } catch (IOException e) {
      throw recordProblem(
          StorageFailures.of(e, "backfill " + partition(), replica.log().directory()));
    } catch (WhenceException e) {
      throw recordProblem(e);
    }
    // Clear any earlier problem, and check whether the download is finished.
    unchanged(bounds);
  }

  private WhenceException recordProblem(WhenceException failure) {
    problem = failure.getMessage();
    return failure;
  }

  @Override
  public void unchanged(FetchedBounds bounds) {
    problem = null;
    if (log.isComplete()) {
      complete = true;
      onFinished.run();
    } else if (indexDemand.isBackfillLimitReached(topicId())) {
      limitReached = true;
      onFinished.run();
    }
  }

  @Override
  public void diverged(int leaderEpoch, long endOffset) {
    rejected = true;
  }

  @Override
  public void outOfRange() {
    rejected = true;
  }

  @Override
  public void failed(KafkaFault fault) {
    problem = fault.message();
  }
}
