package io.whence.remote;

import io.whence.model.ByteBudget;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.record.ControlMarker;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.record.SourceRecord;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.BruteForce;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.OracleRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One broker that serves the same log for every partition, with Kafka's ListOffsets and Fetch
 * limitations.
 */
public final class FakeBrokers implements Brokers {
  public final Map<Integer, ErrorReason> failing = new HashMap<>();
  public final Set<Integer> hanging = new HashSet<>();
  public Duration timeout = Duration.ofMinutes(1);
  public boolean hasMaxTimestamp = true;

  /** Limits the bytes of every fetch, so that even a small log needs many fetches. */
  public int fetchLimit = Integer.MAX_VALUE;

  /** Denies Fetch but not ListOffsets, as Kafka does with only the Describe ACL. */
  public boolean deniesFetch;

  /** A log start offset that takes effect just before the next ListOffsets by timestamp. */
  public long startAtNextSearch;

  public int leaderEpoch;
  public long fetchedBytes;
  public int rounds;
  public long unreadableBelow;
  public long scanBytes = ScanLimits.DEFAULT_BYTES;

  private final ByteBudget memory = new ByteBudget(64 << 20);
  private final List<List<RecordBatch>> segments;
  private final List<RecordBatch> batches;
  private final LeaderHistory history;
  private long start;
  private final Map<FetchedBatches.Aborted, Long> abortMarkers = new HashMap<>();
  private int leadingBatchBytes;

  public FakeBrokers(List<List<byte[]>> log, long start) {
    this.start = start;
    segments =
        log.stream()
            .map(
                segment ->
                    segment.stream()
                        .map(bytes -> new RecordBatch().wrap(ByteBuffer.wrap(bytes), 0))
                        .toList())
            .toList();
    batches = segments.stream().flatMap(List::stream).toList();
    history = LeaderHistory.of(log.stream().flatMap(List::stream).toList());
    Map<Long, Long> open = new HashMap<>();
    for (RecordBatch batch : batches) {
      if (batch.isControl()) {
        ControlMarker marker = ControlMarker.of(batch, new RecordCursor(1 << 20));
        Long first = marker == ControlMarker.OTHER ? null : open.remove(batch.producerId());
        if (first != null && marker == ControlMarker.ABORT) {
          abortMarkers.put(
              new FetchedBatches.Aborted(batch.producerId(), first), batch.baseOffset());
        }
      } else if (batch.isTransactional()) {
        open.putIfAbsent(batch.producerId(), batch.baseOffset());
      }
    }
  }

  /** Serves batches of ten 1 kB records whose timestamps are {@code firstMs} plus their offset. */
  public static FakeBrokers ordered(long firstMs, int batchCount) {
    List<byte[]> log = new ArrayList<>();
    for (long base = 0; base < 10L * batchCount; base += 10) {
      BatchBuilder batch = BatchBuilder.batch(base);
      for (int i = 0; i < 10; i++) {
        batch.record(new SourceRecord(firstMs + base + i, null, new byte[1000], List.of()));
      }
      log.add(batch.build());
    }
    return new FakeBrokers(List.of(log), 0);
  }

  public BruteForce oracle() {
    return history.oracle(start, end(IsolationLevel.READ_COMMITTED));
  }

  private long end(IsolationLevel isolation) {
    return Math.max(
        start,
        isolation == IsolationLevel.READ_COMMITTED
            ? history.firstOpenOffset()
            : history.endOffset());
  }

  @Override
  public CompletableFuture<ListedOffset> listOffset(
      Brokers.Target target, long timestampMs, Duration limit) {
    if (timestampMs == EARLIEST) {
      return respond(target, () -> new ListedOffset(start, -1));
    }
    return respond(
        target,
        () ->
            timestampMs == LATEST
                ? new ListedOffset(end(target.isolation()), -1, leaderEpoch)
                : timestampMs == MAX_TIMESTAMP ? largest() : search(timestampMs));
  }

  /**
   * Returns the MAX_TIMESTAMP result. Like Kafka's, it includes deleted records and the headers of
   * empty batches.
   */
  private ListedOffset largest() {
    long maxMs = batches.stream().mapToLong(RecordBatch::maxTimestampMs).max().orElse(-1);
    return first(record -> hasMaxTimestamp && record.timestampMs() == maxMs);
  }

  /**
   * Like Kafka, searches only the first segment that might contain a match. A segment without
   * timestamps always qualifies.
   */
  private ListedOffset search(long timestampMs) {
    start = Math.max(start, startAtNextSearch);
    for (List<RecordBatch> segment : segments) {
      long maxMs = segment.stream().mapToLong(RecordBatch::maxTimestampMs).max().orElse(-1);
      long end = segment.stream().mapToLong(RecordBatch::nextOffset).max().orElse(0);
      if (end > start && (maxMs >= timestampMs || maxMs < 0)) {
        return first(
            record ->
                record.offset() >= start
                    && record.offset() < end
                    && record.timestampMs() >= timestampMs);
      }
    }
    return ListedOffset.NONE;
  }

  private ListedOffset first(Predicate<OracleRecord> match) {
    return history.records().stream()
        .filter(match)
        .findFirst()
        .map(record -> new ListedOffset(record.offset(), record.timestampMs()))
        .orElse(ListedOffset.NONE);
  }

  @Override
  public CompletableFuture<FetchedBatches> fetch(
      Brokers.Target target, long offset, int maxBytes, Duration limit) {
    if (deniesFetch) {
      return CompletableFuture.failedFuture(
          WhenceException.of(ErrorReason.NOT_AUTHORIZED, "denied"));
    }
    if (offset < unreadableBelow) {
      return CompletableFuture.failedFuture(
          WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "timed out"));
    }
    return respond(target, () -> read(target.isolation(), offset, Math.min(maxBytes, fetchLimit)));
  }

  private FetchedBatches read(IsolationLevel isolation, long offset, int maxBytes) {
    List<RecordBatch> remainingBatches =
        batches.stream()
            .filter(batch -> offset < end(isolation) && batch.nextOffset() > offset)
            .toList();
    long size =
        Math.min(maxBytes, remainingBatches.stream().mapToLong(RecordBatch::sizeInBytes).sum());
    if (!remainingBatches.isEmpty() && leadingBatchBytes == 0) {
      size = Math.max(size, remainingBatches.get(0).sizeInBytes());
      leadingBatchBytes = (int) remainingBatches.get(0).sizeInBytes();
    }
    ByteBuffer out = ByteBuffer.allocate((int) size);
    remainingBatches.forEach(
        batch ->
            out.put(batch.bytes().slice(0, (int) Math.min(out.remaining(), batch.sizeInBytes()))));
    fetchedBytes += size;
    List<FetchedBatches.Aborted> aborted =
        abortMarkers.keySet().stream()
            .filter(
                txn ->
                    isolation == IsolationLevel.READ_COMMITTED && abortMarkers.get(txn) >= offset)
            .toList();
    return new FetchedBatches(offset, start, out.flip(), aborted, leadingBatchBytes);
  }

  private <T> CompletableFuture<T> respond(Brokers.Target target, Supplier<T> response) {
    int partition = target.partition().partition();
    if (failing.containsKey(partition)) {
      return CompletableFuture.failedFuture(WhenceException.of(failing.get(partition), "rejected"));
    }
    return hanging.contains(partition)
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(response.get());
  }

  @Override
  public void flush() {
    rounds++;
    leadingBatchBytes = 0;
  }

  @Override
  public Limits limits() {
    return new Limits(timeout, timeout, scanBytes, memory);
  }
}
