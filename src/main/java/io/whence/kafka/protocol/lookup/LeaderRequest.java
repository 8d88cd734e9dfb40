package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.client.LeaderRouter;
import io.whence.kafka.client.ProtocolVersions;
import io.whence.model.ErrorReason;
import io.whence.model.ReadErrors;
import io.whence.record.BatchFormat;
import io.whence.record.RecordBatch;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * A Fetch or ListOffsets request that batches compatible partition requests for one leader.
 * Confined to the I/O thread.
 */
final class LeaderRequest {
  static final int MAX_FETCH_BYTES = 8 << 20;

  /** The fetched bytes that take a broker about as long as one entry of a request. */
  private static final int ENTRY_WEIGHT = 8 << 10;

  private final Node leader;
  private final String broker;
  private final LeaderRouter router;
  private final LeaderMetadata metadata;
  private final PartitionRequest firstRequest;
  private final Map<TopicPartition, PartitionRequest> requests = new LinkedHashMap<>();
  private final Map<Uuid, String> topicNames = new HashMap<>();
  private final long byteLimit;
  private int maxBytes;

  LeaderRequest(LeaderRouter router, Node leader, PartitionRequest firstRequest, long byteLimit) {
    this.byteLimit = byteLimit;
    this.leader = leader;
    this.broker = BrokerClient.describe(leader);
    this.router = router;
    this.metadata = router.metadata();
    this.firstRequest = firstRequest;
  }

  /**
   * Adds a partition request if it is compatible and within the size limit. Returns whether it was
   * added.
   */
  boolean add(PartitionRequest request) {
    boolean fits =
        request.api() == firstRequest.api()
            && (firstRequest.api() != PartitionRequest.Api.SPECIAL_TIMESTAMP
                || request.timestampOrOffset() == firstRequest.timestampOrOffset())
            && request.isReadCommitted() == firstRequest.isReadCommitted()
            && maxBytes < byteLimit
            && requests.putIfAbsent(request.partition(), request) == null;
    maxBytes += fits ? request.maxBytes() : 0;
    return fits;
  }

  /** Estimates in bytes how long this request delays those behind it. */
  long weight() {
    return maxBytes + (long) ENTRY_WEIGHT * requests.size();
  }

  Collection<PartitionRequest> requests() {
    return requests.values();
  }

  AbstractRequest.Builder<?> build() {
    IsolationLevel isolation =
        firstRequest.isReadCommitted()
            ? IsolationLevel.READ_COMMITTED
            : IsolationLevel.READ_UNCOMMITTED;
    return firstRequest.api() == PartitionRequest.Api.FETCH
        ? fetch(isolation)
        : listOffsets(isolation);
  }

  private ListOffsetsRequest.Builder listOffsets(IsolationLevel isolation) {
    Map<TopicPartition, ListOffsetsPartition> partitions = new HashMap<>();
    requests.forEach(
        (topicPartition, request) ->
            partitions.put(
                topicPartition,
                new ListOffsetsPartition()
                    .setPartitionIndex(topicPartition.partition())
                    .setTimestamp(request.timestampOrOffset())
                    .setCurrentLeaderEpoch(
                        metadata.currentLeader(topicPartition).epoch.orElse(-1))));
    return ListOffsetsRequest.Builder.forConsumer(
            true,
            isolation,
            firstRequest.timestampOrOffset() == Brokers.MAX_TIMESTAMP,
            firstRequest.timestampOrOffset() == Brokers.EARLIEST_LOCAL,
            firstRequest.timestampOrOffset() == Brokers.LATEST_TIERED,
            firstRequest.timestampOrOffset() == Brokers.EARLIEST_PENDING_UPLOAD)
        .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions))
        .setTimeoutMs(router.timeoutMs());
  }

  private FetchRequest.Builder fetch(IsolationLevel isolation) {
    Map<TopicPartition, FetchRequest.PartitionData> partitions = new LinkedHashMap<>();
    requests.forEach(
        (topicPartition, request) -> {
          Uuid id = metadata.topicIds().getOrDefault(topicPartition.topic(), Uuid.ZERO_UUID);
          topicNames.put(id, topicPartition.topic());
          partitions.put(
              topicPartition,
              new FetchRequest.PartitionData(
                  id,
                  request.timestampOrOffset(),
                  FetchRequest.INVALID_LOG_START_OFFSET,
                  request.maxBytes(),
                  metadata.currentLeader(topicPartition).epoch));
        });
    short version =
        topicNames.containsKey(Uuid.ZERO_UUID)
            ? ProtocolVersions.FETCH_BY_NAME
            : ProtocolVersions.newest(ApiKeys.FETCH);
    // minBytes is 0, so the broker normally responds immediately. maxWaitMs is still set, because
    // Kafka 3.6 and 3.7 use it as the timeout for reads from tiered storage.
    return FetchRequest.Builder.forConsumer(version, router.timeoutMs() / 2, 0, partitions)
        .isolationLevel(isolation)
        .setMaxBytes(maxBytes);
  }

  /**
   * Completes the partition requests or schedules their retry. Returns the number of record bytes
   * in the response.
   */
  long complete(ClientResponse response) {
    if (response.versionMismatch() != null) {
      for (PartitionRequest request : requests()) {
        if (request.timestampOrOffset() == Brokers.MAX_TIMESTAMP) {
          request.listOffsetsResult().complete(Brokers.ListedOffset.NONE);
        } else {
          request.fail(
              new KafkaFault(
                  ErrorReason.UNSUPPORTED,
                  broker + " is too old: " + response.versionMismatch().getMessage()));
        }
      }
    } else if (response.responseBody() instanceof ListOffsetsResponse offsets) {
      handleListOffsets(offsets);
    } else if (response.responseBody() instanceof FetchResponse records) {
      return handleFetch(records, response.requestHeader().apiVersion());
    } else {
      KafkaFault fault =
          response.wasTimedOut()
              ? KafkaFault.unresponsive(broker)
              : KafkaFault.unavailable(broker + " disconnected");
      requests().forEach(request -> request.retry(fault, router.nowMs()));
    }
    return 0;
  }

  private void handleListOffsets(ListOffsetsResponse response) {
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        PartitionRequest request =
            requests.get(new TopicPartition(topic.name(), partition.partitionIndex()));
        if (request != null
            && succeededOrHandleError(request, Errors.forCode(partition.errorCode()))) {
          request
              .listOffsetsResult()
              .complete(
                  new Brokers.ListedOffset(
                      partition.offset(), partition.timestamp(), partition.leaderEpoch()));
        }
      }
    }
  }

  private long handleFetch(FetchResponse response, short version) {
    Map<TopicPartition, FetchResponseData.PartitionData> partitions =
        response.responseData(topicNames, version);
    long bytes = partitions.values().stream().mapToLong(FetchResponse::recordsSize).sum();
    int largestFirstBatchBytes =
        partitions.values().stream()
            .map(LeaderRequest::records)
            .filter(buffer -> buffer.remaining() >= BatchFormat.LOG_OVERHEAD)
            .mapToInt(buffer -> (int) new RecordBatch().wrap(buffer, 0).sizeInBytes())
            .max()
            .orElse(0);
    requests.forEach(
        (topicPartition, request) -> {
          FetchResponseData.PartitionData data = partitions.get(topicPartition);
          if (data == null && response.throttleTimeMs() > 0) {
            // The request stays pending, and is sent again after the throttle time.
            request.waitFor(leader, true, router.nowMs());
          } else if (data == null) {
            request.retry(
                KafkaFault.unavailable(
                    broker + " omitted the partition (" + response.error() + ")"),
                router.nowMs());
          } else if (succeededOrHandleError(request, Errors.forCode(data.errorCode()))) {
            request
                .fetchResult()
                .complete(batches(request.timestampOrOffset(), data, largestFirstBatchBytes));
          }
        });
    return bytes;
  }

  private static FetchedBatches batches(
      long offset, FetchResponseData.PartitionData data, int largestFirstBatchBytes) {
    List<FetchedBatches.Aborted> aborted =
        data.abortedTransactions() == null
            ? List.of()
            : data.abortedTransactions().stream()
                .map(txn -> new FetchedBatches.Aborted(txn.producerId(), txn.firstOffset()))
                .toList();
    return new FetchedBatches(
        offset, data.logStartOffset(), records(data), aborted, largestFirstBatchBytes);
  }

  private static ByteBuffer records(FetchResponseData.PartitionData data) {
    return ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer().slice();
  }

  /** Returns true if there is no error. Otherwise fails the request or schedules its retry. */
  private boolean succeededOrHandleError(PartitionRequest request, Errors error) {
    if (error == Errors.NONE) {
      request.recordSuccess();
      return true;
    }
    KafkaFault fault = LeaderMetadata.fault(broker, error);
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      request.fail(
          KafkaFault.unavailable(
              "offset %s %s; retry"
                  .formatted(request.timestampOrOffset(), ReadErrors.DELETED_DURING_REQUEST)));
    } else if (fault.reason().isRetriable()) {
      router.refreshMetadata();
      request.retry(fault, router.nowMs());
    } else {
      request.fail(fault);
    }
    return false;
  }
}
