package io.whence.source.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchEvents;
import io.whence.model.TopicPartition;
import io.whence.source.DownloadPurpose;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts the bytes that a source downloaded from Kafka in the last 24 hours, by purpose.
 * Thread-safe.
 */
final class DownloadLedger {
  private static final long BUCKET_NANOS = TimeUnit.MINUTES.toNanos(15);
  private static final int BUCKETS = 96;

  private final LongSupplier nanoTime;
  private final long originNanos;

  /** A ring buffer of 15-minute buckets. Each bucket holds one byte count per download purpose. */
  @GuardedBy("this")
  private final long[][] buckets = new long[BUCKETS][DownloadPurpose.values().length];

  @GuardedBy("this")
  private long newestBucket;

  DownloadLedger(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  @SuppressWarnings("EnumOrdinal")
  synchronized void add(DownloadPurpose purpose, long bytes) {
    advance();
    buckets[(int) (newestBucket % BUCKETS)][purpose.ordinal()] += bytes;
  }

  @SuppressWarnings("EnumOrdinal")
  synchronized long bytesInLastDay(DownloadPurpose purpose) {
    advance();
    return Arrays.stream(buckets).mapToLong(bucket -> bucket[purpose.ordinal()]).sum();
  }

  Map<DownloadPurpose, Long> bytesInLastDay() {
    Map<DownloadPurpose, Long> bytes = new EnumMap<>(DownloadPurpose.class);
    for (DownloadPurpose purpose : DownloadPurpose.values()) {
      bytes.put(purpose, bytesInLastDay(purpose));
    }
    return bytes;
  }

  @GuardedBy("this")
  private void advance() {
    long current = (nanoTime.getAsLong() - originNanos) / BUCKET_NANOS;
    while (newestBucket < current) {
      newestBucket++;
      Arrays.fill(buckets[(int) (newestBucket % BUCKETS)], 0);
    }
  }

  /**
   * Returns a listener that counts a fetcher's bytes, and forwards all events to {@code events}.
   */
  FetchEvents countingListener(DownloadPurpose purpose, FetchEvents events) {
    return new ByteCountingListener(this, purpose, events);
  }

  private record ByteCountingListener(
      DownloadLedger ledger, DownloadPurpose purpose, FetchEvents events) implements FetchEvents {
    @Override
    public void fetchCompleted(String fetcher, int broker, long records, long bytes, long nanos) {
      ledger.add(purpose, bytes);
      events.fetchCompleted(fetcher, broker, records, bytes, nanos);
    }

    @Override
    public void fetchSent(String fetcher, int broker) {
      events.fetchSent(fetcher, broker);
    }

    @Override
    public void metadataRequested(String fetcher) {
      events.metadataRequested(fetcher);
    }

    @Override
    public void throttled(String fetcher, int broker, long millis) {
      events.throttled(fetcher, broker, millis);
    }

    @Override
    public void brokerFailed(String fetcher, int broker, String failure) {
      events.brokerFailed(fetcher, broker, failure);
    }

    @Override
    public void partitionFailed(String fetcher, TopicPartition partition, KafkaFault fault) {
      events.partitionFailed(fetcher, partition, fault);
    }

    @Override
    public void feedFailed(
        String fetcher,
        TopicPartition partition,
        int consecutiveFailures,
        RuntimeException failure) {
      events.feedFailed(fetcher, partition, consecutiveFailures, failure);
    }

    @Override
    public void fetcherFailed(String fetcher, RuntimeException failure) {
      events.fetcherFailed(fetcher, failure);
    }
  }
}
