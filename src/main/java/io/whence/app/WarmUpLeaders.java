package io.whence.app;

import io.whence.record.CompressionCodec;
import io.whence.record.RecordBatchBuilder;
import io.whence.record.SourceRecord;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import io.whence.service.request.Target;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Stands in for the partition leaders, so that the warm-up can run unindexed lookups without
 * downloading records. Every partition has the same invented batch. The warm-up must therefore send
 * no call that caches what it reads, such as lag or a histogram. Immutable.
 */
record WarmUpLeaders(Limits limits) implements Brokers {
  /** The timestamp of the first record. The others follow one millisecond apart. */
  static final long TIMESTAMP_MS = 1_700_000_000_000L;

  private static final int RECORDS = 100;
  private static final ByteBuffer BATCH =
      RecordBatchBuilder.buildWithCreateTime(
          IntStream.range(0, RECORDS)
              .mapToObj(i -> new SourceRecord(TIMESTAMP_MS + i, null, null, List.of()))
              .toList(),
          CompressionCodec.NONE,
          TIMESTAMP_MS);

  @Override
  public CompletableFuture<ListedOffset> listOffset(
      Target target, long timestampMs, Duration timeout) {
    if (timestampMs == LATEST) {
      return CompletableFuture.completedFuture(new ListedOffset(RECORDS, -1));
    }
    long offset = Math.max(0, timestampMs - TIMESTAMP_MS);
    return CompletableFuture.completedFuture(
        offset < RECORDS ? new ListedOffset(offset, TIMESTAMP_MS + offset) : ListedOffset.NONE);
  }

  @Override
  public CompletableFuture<FetchedBatches> fetch(
      Target target, long offset, int maxBytes, Duration timeout) {
    return CompletableFuture.completedFuture(
        new FetchedBatches(offset, 0, BATCH.duplicate(), List.of(), BATCH.remaining()));
  }

  @Override
  public void flush() {}
}
