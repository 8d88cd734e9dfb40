package io.whence.kafka.protocol.produce;

import com.google.common.primitives.Longs;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.NetworkLoop;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.RecordBatchBuilder;
import io.whence.record.SourceRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * An idempotent acks=all producer that writes each append as one record batch. {@code
 * KafkaProducer} splits and merges batches, so it cannot guarantee that an append is atomic or that
 * its offsets are contiguous. Thread-safe.
 */
public final class BatchProducer implements AutoCloseable {
  private static final long MAX_BUFFERED_BYTES = 32 << 20;

  /** The default of {@code max.request.size} in Kafka's producer. */
  private static final int DEFAULT_REQUEST_BYTES = 1 << 20;

  /** The approximate heap overhead of a pending batch, in addition to its encoded size. */
  private static final int BATCH_OVERHEAD_BYTES = 512;

  /**
   * Lets the operating system size the socket send buffer, because Kafka's default of 128 KiB
   * limits throughput.
   */
  private static final Map<String, Integer> DEFAULTS =
      Map.of(ProducerConfig.SEND_BUFFER_CONFIG, -1);

  private static final KafkaFault BUFFER_FULL =
      new KafkaFault(ErrorReason.OVERLOADED, "too many appends are waiting for Kafka; retry later");

  private final String source;
  private final NetworkLoop<PendingBatch> loop;
  private final AtomicLong bufferedBytes = new AtomicLong();
  private final AtomicLong throttleTimeMs = new AtomicLong();

  /** Creates a producer that retries batches according to the {@link RetryPolicy}. */
  public BatchProducer(
      String source, ClientFactory clients, Duration requestTimeout, ThreadFactory threads) {

    this.source = source;
    int maxRequestBytes = maxRequestBytes(clients.settings());
    loop =
        new NetworkLoop<>(
            clients.connector(source + "-appends", requestTimeout, DEFAULTS),
            requestTimeout,
            threads,
            router ->
                new ProduceSession(
                    router,
                    new RetryPolicy(requestTimeout),
                    maxRequestBytes,
                    throttleTimeMs::addAndGet),
            PendingBatch::fail);
  }

  private static int maxRequestBytes(Map<String, Object> settings) {
    String key = ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
    try {
      return (int)
          ConfigDef.parseType(
              key, settings.getOrDefault(key, DEFAULT_REQUEST_BYTES), ConfigDef.Type.INT);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "invalid Kafka client configuration: " + e.getMessage(), e);
    }
  }

  /**
   * Encodes and queues a batch. Records without a timestamp get {@code nowMs}. The result completes
   * before the deadline of {@code cancellation}.
   */
  public CompletableFuture<OffsetRange> send(
      TopicId topicId,
      TopicPartition partition,
      List<SourceRecord> records,
      CompressionCodec codec,
      long nowMs,
      Cancellation cancellation) {
    long[] timestampsMs = new long[records.size()];
    for (int i = 0; i < timestampsMs.length; i++) {
      long timestampMs = records.get(i).timestampMs();
      timestampsMs[i] = timestampMs >= 0 ? timestampMs : nowMs;
    }
    PendingBatch batch =
        new PendingBatch(
            new PendingBatch.Target(source, topicId, partition),
            Longs.asList(timestampsMs),
            RecordBatchBuilder.buildWithCreateTime(records, codec, nowMs),
            loop.nowMs(),
            deadlineMs(cancellation),
            new CompletableFuture<>());
    long size = (long) batch.bytes().capacity() + BATCH_OVERHEAD_BYTES;
    if (bufferedBytes.getAndAdd(size) > MAX_BUFFERED_BYTES) {
      batch.fail(BUFFER_FULL);
    } else {
      loop.submit(batch);
    }
    return batch.result().whenComplete((range, failure) -> bufferedBytes.addAndGet(-size));
  }

  /** Starts connecting before the first append. */
  public void connect() {
    loop.start();
  }

  private long deadlineMs(Cancellation cancellation) {
    long remainingNanos = cancellation.remainingNanos();
    return remainingNanos == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : loop.nowMs()
            + RetryPolicy.beforeDeadline(Duration.ofNanos(remainingNanos), cancellation).toMillis();
  }

  /** Returns the total throttle time of all Produce responses so far. */
  public long throttleTimeMs() {
    return throttleTimeMs.get();
  }

  @Override
  public void close() {
    loop.close();
  }
}
