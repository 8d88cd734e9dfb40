package io.whence.source.kafka.compaction;

import io.whence.log.follower.LeaderRecords;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.RecordStamp;
import io.whence.record.RecordCursor;
import io.whence.remote.FetchedBatches;
import io.whence.remote.FetchedRecords;
import io.whence.source.kafka.replica.FollowedPartition;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Rereads one partition from its leader in offset order, to determine which of the replica's
 * records have survived compaction. Not thread-safe.
 */
final class CompactionPass implements LeaderRecords {
  private static final long EMPTY_FETCH_BACKOFF_MS = 50;

  private final FollowedPartition replica;
  private final CompactionFetcher fetcher;
  private final RecordCursor cursor = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private final long startNanos = System.nanoTime();
  private final long firstOffset;

  /** The number of times that the replica had been truncated when this pass started. */
  private final int initialTruncationCount;

  private @Nullable CompletableFuture<FetchedBatches> prefetched;
  private @Nullable FetchedRecords records;

  CompactionPass(FollowedPartition replica, CompactionFetcher fetcher) {
    this.replica = replica;
    this.fetcher = fetcher;
    this.initialTruncationCount = replica.truncationCount();
    this.firstOffset = replica.log().firstOffset();
  }

  FollowedPartition replica() {
    return replica;
  }

  /**
   * Returns the time at which this pass was created, which precedes its first fetch. The pass
   * detects every record that compaction removed before that time.
   */
  long startNanos() {
    return startNanos;
  }

  long firstOffset() {
    return firstOffset;
  }

  /**
   * Queues the first fetch without sending it, so that several partitions can share one Fetch
   * request.
   */
  CompletableFuture<FetchedBatches> prefetch(int maxBytes) {
    CompletableFuture<FetchedBatches> response =
        fetcher.enqueueFetch(replica, firstOffset, maxBytes);
    prefetched = response;
    return response;
  }

  @Override
  public boolean containsRecord(long offset, long timestampMs) {
    Optional<RecordStamp> record =
        recordsAt(offset).recordAt(offset, cursor, fetcher.cancellation());
    if (record.isPresent()
        && replica.hasRecordTimestamps()
        && record.get().timestampMs() != timestampMs) {
      throw new CancellationException(
          "the timestamp at offset " + offset + " changed: the log diverged from the leader");
    }
    return record.isPresent();
  }

  private FetchedRecords recordsAt(long offset) {
    if (prefetched != null) {
      records = new FetchedRecords(fetcher.await(prefetched));
      prefetched = null;
    }
    if (records == null || !records.covers(offset)) {
      records = fetch(offset);
    }
    return records;
  }

  /**
   * Fetches from an offset, and retries while the response is empty. A response can be empty if the
   * broker is throttling the client, or if the high watermark of a new leader has not caught up
   * yet.
   */
  private FetchedRecords fetch(long offset) {
    long sinceNanos = System.nanoTime();
    while (true) {
      FetchedRecords fetched = new FetchedRecords(fetcher.fetch(replica, offset));
      if (fetched.covers(offset)) {
        return fetched;
      }
      if (System.nanoTime() - sinceNanos > fetcher.timeout().toNanos()) {
        throw replica.failure(
            ErrorReason.LEADER_UNAVAILABLE,
            "fetch from offset "
                + offset
                + " timed out after "
                + Durations.format(fetcher.timeout()));
      }
      fetcher.sleep(EMPTY_FETCH_BACKOFF_MS);
    }
  }

  /** Returns false if the replica was truncated or the topic was recreated during this pass. */
  @Override
  public boolean isStillValid() throws IOException {
    return initialTruncationCount == replica.truncationCount() && fetcher.isSameTopic(replica);
  }
}
