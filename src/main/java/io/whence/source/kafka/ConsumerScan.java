package io.whence.source.kafka;

import io.whence.kafka.GrouplessConsumer;
import io.whence.kafka.KafkaFault;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.KafkaWait;
import io.whence.model.WhenceException;
import io.whence.source.RecordScan;
import io.whence.source.RecordScan.Chunk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads offset ranges with one KafkaConsumer that does not join a consumer group. The consumer
 * never resets an offset, so the scan fails if retention or truncation removes unread records. Not
 * thread-safe.
 */
final class ConsumerScan implements RecordScan {
  /**
   * The maximum number of partitions that are assigned to the consumer at a time. This limits the
   * memory used for fetch buffers.
   */
  private static final int MAX_ASSIGNED_PARTITIONS = 8;

  /**
   * The value of {@code max.poll.records}. A poll decompresses all records that it returns, so the
   * value is chosen such that records of 1 MiB each fill at most a quarter of the heap.
   */
  private static final int MAX_POLL_RECORDS =
      (int) Math.min(250, Runtime.getRuntime().maxMemory() >> 22);

  /** Long enough for a leader election or a fetch from tiered storage. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
  private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final Map<String, Object> settings;
  private final Duration timeout;
  private final List<Range> ranges;

  /** Throws if one of the scanned topics has been deleted and recreated. */
  private final Runnable topicCheck;

  private final ConsumerBytes receivedBytes;
  private final Cancellation cancellation;
  private final Map<TopicPartition, Cursor> assigned = new LinkedHashMap<>();
  private final Queue<Chunk> chunks = new ArrayDeque<>();
  private @Nullable KafkaConsumer<byte[], byte[]> consumer;
  private int startedRanges;
  private long lastTopicCheckNanos;

  private record Cursor(int rangeIndex, long offset) {}

  ConsumerScan(
      Map<String, Object> clientSettings,
      Duration requestTimeout,
      List<Range> ranges,
      IsolationLevel isolation,
      Runnable topicCheck,
      LongConsumer onBytes,
      Cancellation cancellation) {
    this.receivedBytes = new ConsumerBytes(onBytes);
    this.ranges = ranges;
    this.topicCheck = topicCheck;
    this.cancellation = cancellation;
    timeout = Collections.max(List.of(MIN_TIMEOUT, requestTimeout));
    settings = GrouplessConsumer.settings(clientSettings, isolation, MAX_POLL_RECORDS, timeout);
    // Keep the wait short. The consumer fetches ahead, and a fetch that waits at the end of one log
    // would delay the first fetch of the next partition.
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 10);
    settings.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 4 << 20);
    // Lets the operating system size the socket buffer. Kafka's default of 64 KiB limits
    // throughput.
    settings.putIfAbsent(ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1);
  }

  @Override
  public boolean hasNext() {
    return startedRanges < ranges.size() || !assigned.isEmpty() || !chunks.isEmpty();
  }

  @Override
  public Chunk next() {
    // KafkaWait lets the worker pool run other tasks while this thread blocks on the consumer.
    try (KafkaWait unused = KafkaWait.begin()) {
      long deadline = System.nanoTime() + timeout.toNanos();
      while (chunks.isEmpty()) {
        cancellation.check();
        if (System.nanoTime() - deadline > 0) {
          throw WhenceException.of(
              ErrorReason.LEADER_UNAVAILABLE,
              "received no records from %s within %s; check the brokers and retry"
                  .formatted(assigned.keySet(), Durations.format(timeout)));
        }
        poll(consumer == null ? open() : consumer);
      }
      return chunks.remove();
    } catch (InterruptException e) {
      throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
    } catch (OffsetOutOfRangeException e) {
      verifyTopics();
      Cursor cursor = Objects.requireNonNull(assigned.get(e.partitions().iterator().next()));
      throw ranges.get(cursor.rangeIndex()).offsetOutOfRangeError(cursor.offset());
    } catch (KafkaException e) {
      KafkaFault fault = KafkaFault.of(e);
      throw WhenceException.of(fault.reason(), "cannot read from the cluster: " + fault.message());
    }
  }

  private KafkaConsumer<byte[], byte[]> open() {
    verifyTopics();
    var newConsumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer = newConsumer;
    Map<TopicPartition, Long> endOffsets =
        newConsumer.endOffsets(ranges.stream().map(ConsumerScan::partition).toList());
    for (Range range : ranges) {
      long end = Objects.requireNonNull(endOffsets.get(partition(range)));
      if (end < range.endOffset()) {
        throw range.offsetOutOfRangeError(Math.max(end, range.startOffset()));
      }
    }
    assign(newConsumer);
    return newConsumer;
  }

  private void assign(KafkaConsumer<byte[], byte[]> activeConsumer) {
    int first = startedRanges;
    for (;
        startedRanges < ranges.size() && assigned.size() < MAX_ASSIGNED_PARTITIONS;
        startedRanges++) {
      Range range = ranges.get(startedRanges);
      assigned.put(partition(range), new Cursor(startedRanges, range.startOffset()));
    }
    activeConsumer.assign(assigned.keySet());
    ranges
        .subList(first, startedRanges)
        .forEach(range -> activeConsumer.seek(partition(range), range.startOffset()));
  }

  private void poll(KafkaConsumer<byte[], byte[]> activeConsumer) {
    ConsumerRecords<byte[], byte[]> polled = activeConsumer.poll(POLL_TIMEOUT);
    int assignedBefore = assigned.size();
    // Use nextOffsets() to track progress, because it also advances past transaction markers,
    // aborted transactions and compacted batches, for which no records are returned.
    polled
        .nextOffsets()
        .forEach((partition, next) -> advance(partition, polled.records(partition), next.offset()));
    if (assigned.size() < assignedBefore) {
      assign(activeConsumer);
    }
    if (System.nanoTime() - lastTopicCheckNanos > TOPIC_CHECK_INTERVAL.toNanos()) {
      receivedBytes.report(activeConsumer);
      verifyTopics();
    }
  }

  private void advance(
      TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> polled, long position) {
    Cursor cursor = Objects.requireNonNull(assigned.get(partition));
    if (position <= cursor.offset()) {
      return;
    }
    long end = ranges.get(cursor.rangeIndex()).endOffset();
    List<StoredRecord> records = new ArrayList<>(polled.size());
    for (ConsumerRecord<byte[], byte[]> record : polled) {
      if (record.offset() >= end) {
        break;
      }
      long size = KafkaRecordReader.sizeOf(record);
      if (size > StoredRecord.MAX_SIZE_BYTES) {
        throw StoredRecord.tooLarge(record.offset(), size, StoredRecord.MAX_SIZE_BYTES);
      }
      records.add(KafkaRecordReader.toStoredRecord(record));
    }
    chunks.add(new Chunk(cursor.rangeIndex(), records, Math.min(position, end)));
    if (position < end) {
      assigned.put(partition, new Cursor(cursor.rangeIndex(), position));
    } else {
      assigned.remove(partition);
    }
  }

  private static TopicPartition partition(Range range) {
    return new TopicPartition(range.partition().topic(), range.partition().partition());
  }

  @Override
  public void verifyTopics() {
    try (KafkaWait unused = KafkaWait.begin()) {
      topicCheck.run();
    }
    lastTopicCheckNanos = System.nanoTime();
  }

  @Override
  public void close() {
    if (consumer != null) {
      receivedBytes.report(consumer);
      consumer.close(CloseOptions.timeout(POLL_TIMEOUT));
    }
  }
}
