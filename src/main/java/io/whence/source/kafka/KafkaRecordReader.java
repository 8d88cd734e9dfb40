package io.whence.source.kafka;

import io.whence.kafka.GrouplessConsumer;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.ClientFactory;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import io.whence.source.ReadRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads a few records from the brokers, because Whence's local replicas store no keys or values.
 * Each read uses a new consumer without a group. Thread-safe.
 */
final class KafkaRecordReader {
  /**
   * The maximum number of concurrent reads. This limits memory use, because each consumer
   * decompresses a whole batch, and the uncompressed size of a batch depends only on the producer.
   */
  private static final int MAX_READERS =
      (int) Math.max(1, Math.min(4, Runtime.getRuntime().maxMemory() >> 28));

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final String source;
  private final ClientFactory clients;
  private final Duration timeout;
  private final LongConsumer onBytes;
  private final Semaphore readPermits = new Semaphore(MAX_READERS, true);

  KafkaRecordReader(String source, ClientFactory clients, Duration timeout, LongConsumer onBytes) {
    this.onBytes = onBytes;
    this.source = source;
    this.clients = clients;
    this.timeout = timeout;
  }

  /**
   * Reads records below {@code endOffset}.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE}, {@code NOT_AUTHORIZED} or {@code
   *     OVERLOADED}; {@code OFFSET_OUT_OF_RANGE} if the records were deleted, {@code UNSUPPORTED}
   *     if the first record is too large, or {@code DRAINING} during shutdown
   */
  List<StoredRecord> read(ReadRange range, long endOffset, Cancellation cancellation) {
    acquirePermit(cancellation);
    try {
      KafkaConsumer<byte[], byte[]> consumer = consumer(range);
      try {
        return read(consumer, range, endOffset, cancellation);
      } finally {
        new ConsumerBytes(onBytes).report(consumer);
        consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT)); // The default is 30 s.
      }
    } catch (InterruptException e) {
      throw failure(ErrorReason.DRAINING, range, "the server is shutting down");
    } catch (OffsetOutOfRangeException e) {
      throw failure(ErrorReason.OFFSET_OUT_OF_RANGE, range, "the records have been deleted");
    } catch (KafkaException e) {
      KafkaFault fault = KafkaFault.of(e);
      throw failure(fault.reason(), range, fault.message());
    } finally {
      readPermits.release();
    }
  }

  private void acquirePermit(Cancellation cancellation) {
    long waitNanos = Math.min(timeout.toNanos(), cancellation.remainingNanos());
    try {
      if (!readPermits.tryAcquire(waitNanos, TimeUnit.NANOSECONDS)) {
        throw WhenceException.of(
            ErrorReason.OVERLOADED,
            MAX_READERS + " cluster reads are already in progress; retry later");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    }
  }

  private KafkaConsumer<byte[], byte[]> consumer(ReadRange range) {
    Map<String, Object> config =
        GrouplessConsumer.settings(
            clients.settings(), range.isolation(), range.maxRecords(), timeout);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private List<StoredRecord> read(
      KafkaConsumer<byte[], byte[]> consumer,
      ReadRange range,
      long endOffset,
      Cancellation cancellation) {
    TopicPartition partition =
        new TopicPartition(range.partition().topic(), range.partition().partition());
    consumer.assign(List.of(partition));
    consumer.seek(partition, range.offset());
    List<StoredRecord> records = new ArrayList<>();
    long bytes = 0;
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (isPositionBelow(consumer, partition, endOffset)) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT).records(partition)) {
        long size = sizeOf(record);
        if (size > StoredRecord.MAX_SIZE_BYTES) {
          if (records.isEmpty()) {
            throw StoredRecord.tooLarge(record.offset(), size, StoredRecord.MAX_SIZE_BYTES);
          }
          return records;
        }
        bytes += size;
        boolean exceedsLimit = !records.isEmpty() && bytes > range.maxBytes();
        if (exceedsLimit || records.size() == range.maxRecords() || record.offset() >= endOffset) {
          return records;
        }
        records.add(toStoredRecord(record));
      }
      cancellation.check();
      if (System.nanoTime() - deadlineNanos > 0) {
        throw failure(
            ErrorReason.LEADER_UNAVAILABLE,
            range,
            "timed out after " + Durations.format(timeout) + "; retry later");
      }
    }
    return records;
  }

  /**
   * Returns whether the consumer's position is below the end offset. Also returns true if the
   * position is not available yet because the consumer is still validating it with the leader.
   */
  private static boolean isPositionBelow(
      KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, long endOffset) {
    try {
      return consumer.position(partition, POLL_TIMEOUT) < endOffset;
    } catch (TimeoutException e) {
      return true;
    }
  }

  private WhenceException failure(ErrorReason reason, ReadRange range, String problem) {
    return WhenceException.of(
        reason,
        "partition "
            + range.partition().partition()
            + " of topic '"
            + range.partition().topic()
            + "' could not be read from the cluster: "
            + problem,
        "source",
        source,
        "topic",
        range.partition().topic(),
        "partition",
        range.partition().partition(),
        "offset",
        range.offset());
  }

  static StoredRecord toStoredRecord(ConsumerRecord<byte[], byte[]> record) {
    TimestampType type =
        record.timestampType() == org.apache.kafka.common.record.TimestampType.LOG_APPEND_TIME
            ? TimestampType.LOG_APPEND_TIME
            : TimestampType.CREATE_TIME;
    Header[] kafkaHeaders = record.headers().toArray();
    SourceRecord.Header[] headers = new SourceRecord.Header[kafkaHeaders.length];
    for (int i = 0; i < headers.length; i++) {
      headers[i] = new SourceRecord.Header(kafkaHeaders[i].key(), kafkaHeaders[i].value());
    }
    return new StoredRecord(
        new RecordStamp(record.offset(), record.timestamp(), type, record.leaderEpoch().orElse(-1)),
        record.key(),
        record.value(),
        List.of(headers));
  }

  static long sizeOf(ConsumerRecord<byte[], byte[]> record) {
    long bytes = sizeOf(record.key()) + sizeOf(record.value());
    for (Header header : record.headers().toArray()) {
      bytes += header.key().length() + sizeOf(header.value());
    }
    return bytes;
  }

  private static long sizeOf(byte[] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
