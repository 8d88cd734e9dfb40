package io.whence.commit.kafka;

import io.whence.commit.format.OffsetChanges;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.connection.KafkaClients;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.KafkaWait;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads a group's offset history from the offsets topic with a temporary consumer. Like the
 * coordinator, it ignores open and aborted transactions. Thread-safe.
 */
final class OffsetsHistory {
  static final String TOPIC = "__consumer_offsets";
  private static final int MAX_READERS = 2;
  private static final int MAX_POLL_RECORDS = 10_000;
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /** Kafka's clients reject a shorter timeout. */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  /**
   * How long a read waits for an open transaction to finish. The wait is short, because a
   * transaction that has not finished by then may stay open for minutes.
   */
  private static final Duration OPEN_TRANSACTION_WAIT = Duration.ofMillis(250);

  private final ReconnectingAdmin admin;
  private final ClientFactory clients;
  private final KafkaGroupOptions options;
  private final GroupFailures failures;
  private final Semaphore readers = new Semaphore(MAX_READERS);

  OffsetsHistory(
      ReconnectingAdmin admin,
      ClientFactory clients,
      KafkaGroupOptions options,
      GroupFailures failures) {
    this.admin = admin;
    this.clients = clients;
    this.options = options;
    this.failures = failures;
  }

  /**
   * Reads up to the current log end, and fails if no record arrives within the request timeout.
   *
   * @param limit the number of changes to keep per partition
   */
  OffsetChanges read(String group, int limit, Cancellation cancellation) {
    if (!readers.tryAcquire()) {
      throw WhenceException.of(
          ErrorReason.OVERLOADED,
          MAX_READERS + " commit history reads are in progress; retry later");
    }
    try (KafkaWait unused = KafkaWait.begin()) {
      KafkaConsumer<byte[], byte[]> consumer = KafkaClients.consumer(settings());
      try {
        return read(consumer, group, limit, cancellation);
      } finally {
        consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
      }
    } catch (AuthorizationException e) {
      throw WhenceException.of(
          ErrorReason.NOT_AUTHORIZED,
          "not authorized to read the history of group '"
              + group
              + "' from topic "
              + TOPIC
              + "; grant Whence's Kafka principal READ on the topic, or omit the history",
          "source",
          options.source(),
          "group",
          group);
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      throw failures.ofGroup(e, group);
    } finally {
      readers.release();
    }
  }

  /** The consumer joins no group, commits nothing and never resets its position. */
  private Map<String, Object> settings() {
    Map<String, Object> settings = ClientSettings.admin(options, "history");
    int timeoutMs = Math.toIntExact(options.requestTimeout().toMillis());
    settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, MAX_POLL_RECORDS);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    return clients.withKnownBrokers(settings);
  }

  private OffsetChanges read(
      KafkaConsumer<byte[], byte[]> consumer, String group, int limit, Cancellation cancellation) {
    OffsetChanges changes = new OffsetChanges(group, limit);
    int partitionCount = consumer.partitionsFor(TOPIC, timeout(cancellation)).size();
    if (partitionCount == 0) {
      return changes; // No group has committed yet.
    }
    TopicPartition partition = new TopicPartition(TOPIC, partitionOf(group, partitionCount));
    long highWatermark = fetchHighWatermark(partition, Deadline.in(timeout(cancellation)));
    long lastStableOffset =
        Objects.requireNonNull(
            consumer.endOffsets(List.of(partition), timeout(cancellation)).get(partition),
            "the last stable offset");
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    Deadline openTransactionDeadline = Deadline.in(OPEN_TRANSACTION_WAIT);
    Deadline progressDeadline = Deadline.in(options.retries().limit());
    for (long position = 0; position < highWatermark; ) {
      cancellation.check();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL_TIMEOUT).records(partition)) {
        changes.add(KafkaTypes.partition(partition), record.offset(), record.key(), record.value());
      }
      long previousPosition = position;
      position = consumer.position(partition, timeout(cancellation));
      if (position > previousPosition) {
        openTransactionDeadline = Deadline.in(OPEN_TRANSACTION_WAIT);
        progressDeadline = Deadline.in(options.retries().limit());
      } else if (position >= lastStableOffset && openTransactionDeadline.isExpired()) {
        return changes; // An open transaction blocks the remaining records.
      } else if (progressDeadline.isExpired()) {
        throw new TimeoutException("timed out fetching " + partition + " from offset " + position);
      }
    }
    return changes;
  }

  /** Returns how long the consumer may retry one broker request. */
  private Duration timeout(Cancellation cancellation) {
    long remainingNanos = Math.max(MIN_TIMEOUT.toNanos(), cancellation.remainingNanos());
    return Duration.ofNanos(Math.min(remainingNanos, options.retries().limit().toNanos()));
  }

  /**
   * Returns the partition's high watermark. The history is read up to this offset, because the last
   * stable offset can still be below a commit that was already acknowledged.
   */
  private long fetchHighWatermark(TopicPartition partition, Deadline deadline) {
    ListOffsetsOptions listOptions = new ListOffsetsOptions().timeoutMs(deadline.remainingMs());
    return AdminFutures.await(
            admin
                .client()
                .listOffsets(Map.of(partition, OffsetSpec.latest()), listOptions)
                .partitionResult(partition),
            deadline)
        .offset();
  }

  /**
   * Returns the partition of the offsets topic that stores a group, using the same formula as the
   * brokers.
   */
  static int partitionOf(String group, int partitionCount) {
    int hash = group.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount;
  }
}
