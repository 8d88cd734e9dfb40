package io.whence.source.kafka;

import io.whence.kafka.protocol.read.FetchRange;
import io.whence.kafka.protocol.read.FetchedSlice;
import io.whence.kafka.protocol.read.RangeFetcher;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.ReadErrors;
import io.whence.model.WhenceException;
import io.whence.source.RecordScan;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads offset ranges from the brokers, because Whence's replicas store no keys or values. The scan
 * fails if retention or truncation removes unread records, or replaces records that it has read.
 * Not thread-safe.
 */
final class BrokerScan implements RecordScan {
  /** The heap that the records of one chunk occupy, plus at most one record. */
  private static final int CHUNK_BYTES = 256 << 10;

  /** How long before the deadline a failing broker is reported, so that the client learns why. */
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long THROTTLE_REPORT_MS = 1_000;
  private static final long TOPIC_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<FetchRange> ranges;
  private final RangeFetcher fetcher;

  /** Throws if one of the scanned topics has been deleted and recreated. */
  private final Runnable topicCheck;

  private final Cancellation cancellation;
  private @Nullable FetchedSlice slice;

  /** Where the last chunk ended, without its records. */
  private Chunk progress;

  private long lastTopicCheckNanos = System.nanoTime();

  BrokerScan(RangeFetcher fetcher, Runnable topicCheck, Cancellation cancellation) {
    this.fetcher = fetcher;
    this.ranges = fetcher.ranges();
    this.topicCheck = topicCheck;
    this.cancellation = cancellation;
    progress = new Chunk(0, List.of(), ranges.get(0).startOffset(), ranges.get(0).lastEpoch());
  }

  @Override
  public boolean hasNext() {
    return slice != null || fetcher.hasNext();
  }

  /** Under a broker quota, returns an empty chunk every second, to show that the scan is alive. */
  @Override
  public Chunk next() {
    FetchedSlice current = slice == null ? awaitSlice().orElse(null) : slice;
    if (current == null) {
      return progress;
    }
    slice = current;
    List<StoredRecord> records;
    try {
      records = current.read(CHUNK_BYTES, cancellation);
    } catch (WhenceException e) {
      throw ReadErrors.in(ranges.get(current.rangeIndex()).partition(), e);
    }
    if (!current.hasRemaining()) {
      current.close();
      slice = null;
    }
    progress = new Chunk(current.rangeIndex(), List.of(), current.position(), current.lastEpoch());
    return progress.withRecords(records);
  }

  private Optional<FetchedSlice> awaitSlice() {
    // KafkaWait lets the worker pool run other tasks while this thread blocks on the brokers.
    try (KafkaWait unused = KafkaWait.begin()) {
      long throttleLimitMs = fetcher.throttledMs() + THROTTLE_REPORT_MS;
      Optional<FetchedSlice> fetched = Optional.empty();
      while (fetched.isEmpty() && fetcher.throttledMs() < throttleLimitMs) {
        checkBeforeWaiting();
        fetched = poll();
      }
      return fetched;
    }
  }

  private void checkBeforeWaiting() {
    if (Thread.currentThread().isInterrupted()) {
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    }
    if (cancellation.remainingNanos() < REPORT_NANOS) {
      Optional<WhenceException> fault = fetcher.currentFault();
      if (fault.isPresent()) {
        throw fault.get();
      }
    }
    cancellation.check();
    if (System.nanoTime() - lastTopicCheckNanos > TOPIC_CHECK_NANOS
        && (fetcher.fetchedByName() || fetcher.currentFault().isPresent())) {
      checkTopicsIfPossible();
    }
  }

  private Optional<FetchedSlice> poll() {
    try {
      return fetcher.poll();
    } catch (WhenceException e) {
      if (e.reason() == ErrorReason.OFFSET_OUT_OF_RANGE || e.reason() == ErrorReason.STALE_TOPIC) {
        checkTopicsIfPossible();
      }
      throw e;
    }
  }

  /**
   * Detects a recreated topic early. A broker that is restarting must not fail the scan here, and
   * the check after the last chunk is conclusive.
   */
  private void checkTopicsIfPossible() {
    try {
      checkTopics();
    } catch (WhenceException e) {
      lastTopicCheckNanos = System.nanoTime();
      if (!e.reason().isRetriable()) {
        throw e;
      }
    }
  }

  @Override
  public long throttledMs() {
    return fetcher.throttledMs();
  }

  @Override
  public void verifyTopics() {
    if (fetcher.fetchedByName()) {
      checkTopics();
    }
  }

  private void checkTopics() {
    try (KafkaWait unused = KafkaWait.begin()) {
      topicCheck.run();
    }
    lastTopicCheckNanos = System.nanoTime();
  }

  @Override
  public void close() {
    if (slice != null) {
      slice.close();
    }
    fetcher.close();
  }
}
