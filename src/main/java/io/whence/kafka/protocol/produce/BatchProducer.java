package io.whence.kafka.protocol.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.KafkaText;
import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.ClientSettings;
import io.whence.kafka.protocol.fetch.FetchLimits;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.record.RecordBatchBuilder;
import io.whence.record.SourceRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent acks=all producer of whole batches. {@code KafkaProducer} splits and merges
 * batches, so it cannot make an append atomic or its offsets contiguous. The I/O thread starts with
 * the first batch. Thread safety: thread-safe.
 */
public final class BatchProducer implements AutoCloseable {
  private static final long MAX_BUFFERED_BYTES = 32 << 20;

  /** Approximates the heap that a pending batch needs beyond its bytes. */
  private static final int BATCH_OVERHEAD_BYTES = 512;

  private static final long CLOSE_WAIT_MS = 1_000;

  /** Repeated login attempts can lock an account. */
  private static final long FAILURE_BACKOFF_MS = 5_000;

  private static final KafkaFault CLOSED =
      new KafkaFault(ErrorReason.DRAINING, "the server is shutting down");
  private static final KafkaFault FULL =
      new KafkaFault(ErrorReason.OVERLOADED, "too many appends are waiting for Kafka; retry later");

  private final String source;
  private final AbstractConfig config;
  private final FetchLimits limits;
  private final int requestTimeoutMs;
  private final Duration deliveryTimeout;
  private final ThreadFactory threads;
  private final AtomicLong bufferedBytes = new AtomicLong();

  @GuardedBy("this")
  private final List<PendingBatch> queued = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable Thread thread;

  @GuardedBy("this")
  private KafkaFault rejection = CLOSED;

  @GuardedBy("this")
  private long rejectUntilMs;

  private volatile @Nullable BrokerClient client;
  private volatile boolean closed;

  /** A batch is retried until its partition has made no progress for {@code deliveryTimeout}. */
  public BatchProducer(
      String source,
      Map<String, ?> settings,
      Duration requestTimeout,
      Duration deliveryTimeout,
      ThreadFactory threads) {
    this.source = source;
    this.limits = FetchLimits.configured(settings, requestTimeout);
    this.config = ClientSettings.of(source + "-appends", settings, limits);
    this.requestTimeoutMs = Math.toIntExact(requestTimeout.toMillis());
    this.deliveryTimeout = deliveryTimeout;
    this.threads = threads;
  }

  /** Encodes and queues a batch. Records without a timestamp get {@code nowMs}. */
  public CompletableFuture<OffsetRange> send(
      TopicId topicId,
      TopicPartition partition,
      List<SourceRecord> records,
      CompressionCodec codec,
      long nowMs) {
    PendingBatch batch =
        new PendingBatch(
            new PendingBatch.Target(source, topicId, partition),
            records.stream().map(record -> record.timestamp().orElse(nowMs)).toList(),
            RecordBatchBuilder.createTime(records, codec, nowMs),
            BrokerClient.nowMs(),
            new CompletableFuture<>());
    long size = (long) batch.bytes().capacity() + BATCH_OVERHEAD_BYTES;
    if (bufferedBytes.getAndAdd(size) > MAX_BUFFERED_BYTES) {
      batch.fail(FULL);
    } else {
      queue(batch);
    }
    return batch.result().whenComplete((range, failure) -> bufferedBytes.addAndGet(-size));
  }

  private synchronized void queue(PendingBatch batch) {
    if (closed || BrokerClient.nowMs() < rejectUntilMs) {
      batch.fail(closed ? CLOSED : rejection);
      return;
    }
    queued.add(batch);
    if (thread == null) {
      thread = threads.newThread(this::run);
      thread.start();
    }
    wakeup();
  }

  private void wakeup() {
    BrokerClient current = client;
    if (current != null) {
      current.wakeup();
    }
  }

  private synchronized List<PendingBatch> take() {
    List<PendingBatch> taken = List.copyOf(queued);
    queued.clear();
    return taken;
  }

  private void run() {
    ProduceSession session = null;
    KafkaFault fault = CLOSED;
    try (BrokerClient opened = BrokerClient.open(config, limits, () -> {})) {
      client = opened;
      session = new ProduceSession(opened, requestTimeoutMs, deliveryTimeout.toMillis());
      while (!closed) {
        session.add(take());
        session.poll();
      }
    } catch (RuntimeException e) {
      fault =
          new KafkaFault(
              e instanceof AuthenticationException
                  ? ErrorReason.NOT_AUTHORIZED
                  : ErrorReason.LEADER_UNAVAILABLE,
              "the connection failed: " + KafkaText.of(e));
    }
    for (PendingBatch batch : ended(fault)) {
      batch.fail(fault);
    }
    if (session != null) {
      session.failAll(fault);
    }
  }

  private synchronized List<PendingBatch> ended(KafkaFault fault) {
    client = null;
    thread = null;
    rejection = fault;
    rejectUntilMs = BrokerClient.nowMs() + FAILURE_BACKOFF_MS;
    return take();
  }

  @Override
  public void close() {
    Thread running;
    synchronized (this) {
      closed = true;
      running = thread;
    }
    wakeup();
    if (running != null) {
      try {
        running.join(CLOSE_WAIT_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
