package io.whence.source.kafka;

import io.whence.kafka.RetryPolicy;
import io.whence.log.RecordPage;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Serves the Read RPC from the start of a scan. Thread-safe. */
final class KafkaRecordReader {
  /** The maximum number of concurrent reads, each of which holds a fetch and a page of records. */
  static final int MAX_READERS = HeapShare.CALLS.capacity(48 << 20, 4);

  private final String source;
  private final Duration timeout;
  private final Semaphore readPermits = new Semaphore(MAX_READERS, true);

  /** Grows while a quota delays any read. */
  private final AtomicLong throttledMs = new AtomicLong();

  KafkaRecordReader(String source, Duration timeout) {
    this.source = source;
    this.timeout = timeout;
  }

  /**
   * Reads the first records of a scan, up to the range's limits, and closes the scan.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE}, {@code NOT_AUTHORIZED} or {@code
   *     OVERLOADED}; {@code OFFSET_OUT_OF_RANGE} if the records were deleted, {@code UNSUPPORTED}
   *     if the first record is too large, or {@code DRAINING} during shutdown
   */
  List<StoredRecord> read(RecordScan scan, ReadRange range, Cancellation cancellation) {
    try (scan) {
      acquirePermit(cancellation);
      try {
        return firstPage(scan, new RecordPage(range.maxRecords(), range.maxBytes()));
      } finally {
        readPermits.release();
      }
    } catch (WhenceException e) {
      Map<String, String> metadata = new HashMap<>(e.metadata());
      metadata.put("source", source);
      metadata.putIfAbsent("offset", Long.toString(range.offset()));
      throw e.reworded(e.getMessage(), metadata);
    }
  }

  private List<StoredRecord> firstPage(RecordScan scan, RecordPage page) {
    try {
      while (scan.hasNext() && !page.isFull()) {
        long throttledBeforeMs = scan.throttledMs();
        scan.next().records().forEach(page::add);
        throttledMs.addAndGet(scan.throttledMs() - throttledBeforeMs);
        if (scan.throttledMs() > RetryPolicy.MAX_THROTTLED_WAIT.toMillis()) {
          throw WhenceException.of(
              ErrorReason.LEADER_UNAVAILABLE,
              "the brokers are throttling fetches; raise this client's quota");
        }
      }
    } catch (WhenceException e) {
      // A record that is too large only ends the page, unless it is the first.
      if (e.reason() != ErrorReason.UNSUPPORTED || page.records().isEmpty()) {
        throw e;
      }
    }
    return page.records();
  }

  private void acquirePermit(Cancellation cancellation) {
    long waitNanos = RetryPolicy.beforeDeadline(timeout, cancellation).toNanos();
    long throttledBeforeMs = throttledMs.get();
    try {
      if (!readPermits.tryAcquire(waitNanos, TimeUnit.NANOSECONDS)) {
        throw WhenceException.of(
            ErrorReason.OVERLOADED,
            MAX_READERS
                + " cluster reads are already in progress"
                + (throttledMs.get() > throttledBeforeMs
                    ? ", and the brokers are throttling them; raise this client's quota"
                    : "; retry later"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    }
  }
}
