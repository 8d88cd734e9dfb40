package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import io.whence.kafka.client.ProtocolVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes partition 0 of a topic. Reads include transaction markers, which KafkaConsumer
 * hides. Blocking and thread-safe.
 */
public final class PartitionClient {
  /** Half of the brokers' default message size limit. */
  public static final int MAX_BATCH_BYTES = 512 << 10;

  private static final short LAST_VERSION_WITH_TOPIC_NAMES = 12;

  private final ProtocolClient client;
  private final TopicPartition partition;
  private final Route route;

  /** Receives log entries in offset order. */
  public interface Listener {
    /** Receives a data record. {@code producerId} is negative outside a transaction. */
    void onRecord(long offset, long producerId, KeyValue record);

    default void onMarker(long producerId, boolean committed) {}
  }

  public PartitionClient(ProtocolClient client, String topic) {
    this.client = client;
    partition = new TopicPartition(topic, 0);
    route = new Route(Route.Kind.TOPIC, topic);
  }

  TopicPartition partition() {
    return partition;
  }

  /** Runs an operation against the leader, and repeats it after retriable errors. */
  public <T> T withLeader(Deadline deadline, Function<Endpoint, T> operation) {
    return client.retry(route, deadline, operation);
  }

  public long startOffset(Endpoint leader, Deadline deadline) {
    return listOffset(leader, ListOffsetsRequest.EARLIEST_TIMESTAMP, deadline);
  }

  /**
   * Returns the end offset from ListOffsets. Unlike the high watermark in a Fetch response, this
   * offset never moves backwards after a clean leader election.
   */
  public long endOffset(Endpoint leader, Deadline deadline) {
    return listOffset(leader, ListOffsetsRequest.LATEST_TIMESTAMP, deadline);
  }

  /** Returns the first offset at or after a timestamp, or -1. */
  public long listOffset(Endpoint leader, long timestamp, Deadline deadline) {
    var response =
        client.send(
            leader,
            OffsetRequests.listOffsets(List.of(partition), timestamp),
            client.attemptDeadline(deadline));
    return Objects.requireNonNull(OffsetRequests.parseListOffsets(response).get(partition));
  }

  /**
   * Fetches with read_uncommitted isolation, and returns the next offset to read. The first batch
   * is returned even if it exceeds {@code maxBytes}.
   */
  public long fetch(
      Endpoint leader, long offset, int maxBytes, Listener listener, Deadline deadline) {
    short version =
        leader.topicId().equals(Uuid.ZERO_UUID)
            ? LAST_VERSION_WITH_TOPIC_NAMES
            : ProtocolVersions.newest(ApiKeys.FETCH);
    var partitionData =
        new FetchRequest.PartitionData(
            leader.topicId(),
            offset,
            FetchRequest.INVALID_LOG_START_OFFSET,
            maxBytes,
            Optional.empty());
    var request = FetchRequest.Builder.forConsumer(version, 0, 0, Map.of(partition, partitionData));
    var response =
        (FetchResponse) ProtocolClient.throwIfError(client.send(leader, request, deadline));
    long next = offset;
    for (var topic : response.data().responses()) {
      for (RecordBatch batch : FetchResponse.recordsOrFail(topic.partitions().get(0)).batches()) {
        batch.ensureValid();
        read(batch, listener);
        next = batch.nextOffset();
      }
    }
    return next;
  }

  private static void read(RecordBatch batch, Listener listener) {
    for (Record record : batch) {
      if (batch.isControlBatch()) {
        listener.onMarker(
            batch.producerId(), ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT);
      } else if (record.hasKey() && record.hasValue()) {
        listener.onRecord(
            record.offset(),
            batch.isTransactional() ? batch.producerId() : -1,
            new KeyValue(
                Utils.utf8(record.key()), Utils.toArray(record.value()), record.timestamp()));
      }
    }
  }

  /** Appends with {@code acks=all} outside a transaction. A retry can duplicate records. */
  public void append(List<KeyValue> records, Deadline deadline) {
    for (SimpleRecord[] batch : batches(records)) {
      withLeader(
          deadline,
          leader ->
              produce(
                  leader,
                  MemoryRecords.withRecords(Compression.NONE, batch),
                  null,
                  false,
                  deadline));
    }
  }

  AbstractResponse produce(
      Endpoint leader,
      MemoryRecords batch,
      @Nullable String transactionalId,
      boolean transactionV2,
      Deadline deadline) {
    var data =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(deadline.remainingMs())
            .setTransactionalId(transactionalId);
    data.topicData()
        .add(
            new TopicProduceData()
                .setName(partition.topic())
                .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
    var request =
        new ProduceRequest.Builder(
            ApiKeys.PRODUCE.oldestVersion(),
            transactionV2
                ? LAST_VERSION_WITH_TOPIC_NAMES
                : ProduceRequest.LAST_STABLE_VERSION_BEFORE_TRANSACTION_V2,
            data);
    try {
      return ProtocolClient.throwIfError(client.send(leader, request, deadline));
    } catch (RetriableException e) {
      client.invalidate(route);
      throw e;
    }
  }

  static List<SimpleRecord[]> batches(List<KeyValue> records) {
    List<List<SimpleRecord>> batches = new ArrayList<>();
    int bytes = 0;
    for (KeyValue record : records) {
      if (batches.isEmpty() || bytes + record.value().length > MAX_BATCH_BYTES) {
        batches.add(new ArrayList<>());
        bytes = 0;
      }
      bytes += record.value().length;
      batches
          .get(batches.size() - 1)
          .add(new SimpleRecord(record.timestampMs(), Utils.utf8(record.key()), record.value()));
    }
    return batches.stream().map(batch -> batch.toArray(SimpleRecord[]::new)).toList();
  }
}
