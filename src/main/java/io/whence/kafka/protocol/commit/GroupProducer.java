package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;

/**
 * A transactional producer that commits the offsets of one consumer group. Unlike KafkaProducer, it
 * has no thread or connection of its own, only a producer ID and epoch. It uses transaction version
 * 2 (KIP-890) where the cluster has enabled it.
 *
 * <p>Invariant: if a transaction commits, no other producer has used the transactional ID since
 * {@link #init}. Blocking; used by one thread at a time.
 */
public final class GroupProducer {
  /**
   * A member ID that no consumer has. It makes the coordinator reject the commit while the group
   * has members. With an empty member ID, the commit would overwrite the offsets of running
   * consumers.
   */
  private static final String MEMBER_ID = "whence-not-a-member";

  private final ProtocolClient client;
  private final String group;
  private final String transactionalId;
  private final Route coordinator;

  private String memberId = MEMBER_ID;
  private RetryListener retryListener = RetryListener.NONE;
  private boolean initialized;
  private boolean transactionV2;
  private long producerId;
  private short epoch;
  private int sequence;

  /** Whether a request was retried although its first attempt may still take effect. */
  private boolean requestWasRetried;

  public GroupProducer(ProtocolClient client, String transactionalId, String group) {
    this.client = client;
    this.transactionalId = transactionalId;
    this.group = group;
    coordinator = new Route(Route.Kind.TRANSACTION, transactionalId);
  }

  public void setRetryListener(RetryListener listener) {
    retryListener = listener;
  }

  public boolean isInitialized() {
    return initialized;
  }

  /**
   * Sends no member ID from now on. The coordinator then accepts offsets for a group with members,
   * so the caller must check the membership between {@link #sendOffsets} and {@link #commit}.
   */
  public void omitMemberId() {
    memberId = "";
  }

  public boolean omitsMemberId() {
    return memberId.isEmpty();
  }

  /** Marks the producer as needing another {@link #init} before the next transaction. */
  public void invalidate() {
    initialized = false;
  }

  /** Fences all earlier producers and waits until their last transaction has completed. */
  public void init(Deadline deadline) {
    initialized = false;
    var request =
        new InitProducerIdRequest.Builder(
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(client.transactionTimeoutMs()));
    AbstractResponse response =
        client.retry(
            coordinator,
            deadline,
            retryListener,
            endpoint ->
                client.withSession(
                    session -> {
                      var responses =
                          session.exchange(
                              List.of(new BrokerSession.Call(endpoint.node(), request)), deadline);
                      transactionV2 =
                          session.featureLevel(endpoint.node(), "transaction.version") >= 2;
                      return ProtocolClient.throwIfError(responses.get(0));
                    }));
    var responseData = ((InitProducerIdResponse) response).data();
    startEpoch(responseData.producerId(), responseData.producerEpoch());
    initialized = true;
  }

  private void startEpoch(long newProducerId, short newEpoch) {
    producerId = newProducerId;
    epoch = newEpoch;
    sequence = 0;
    requestWasRetried = false;
  }

  /**
   * Adds commits to the transaction in order, so that the last one for a partition wins. Returns
   * partition-level errors and throws all other errors.
   */
  public Map<TopicPartition, KafkaException> sendOffsets(
      List<Map<TopicPartition, OffsetAndMetadata>> commits, Deadline deadline) {
    if (!transactionV2) {
      sendToCoordinator(
          new AddOffsetsToTxnRequest.Builder(
              new AddOffsetsToTxnRequestData()
                  .setTransactionalId(transactionalId)
                  .setProducerId(producerId)
                  .setProducerEpoch(epoch)
                  .setGroupId(group)),
          deadline);
    }
    Map<TopicPartition, KafkaException> rejected = new HashMap<>();
    OffsetBatches.send(
        group,
        commits.stream().flatMap(commit -> commit.entrySet().stream()).toList(),
        batch -> rejected.putAll(sendBatch(batch, deadline)));
    return rejected;
  }

  private Map<TopicPartition, KafkaException> sendBatch(
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets, Deadline deadline) {
    var request =
        TxnOffsetCommitRequest.Builder.forTopicNames(
            new TxnOffsetCommitRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId(group)
                .setMemberId(memberId)
                .setTopics(topics(offsets)),
            transactionV2);
    return retry(
        Route.group(group),
        deadline,
        endpoint -> {
          var response = (TxnOffsetCommitResponse) client.send(endpoint, request, deadline);
          Map<TopicPartition, KafkaException> rejected = new HashMap<>();
          for (var topic : response.data().topics()) {
            for (var partition : topic.partitions()) {
              OffsetRequests.collectError(
                  topic.name(), partition.partitionIndex(), partition.errorCode(), rejected);
            }
          }
          return rejected;
        });
  }

  private static List<TxnOffsetCommitRequestTopic> topics(
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets) {
    Map<String, TxnOffsetCommitRequestTopic> topics = new HashMap<>();
    for (var entry : offsets) {
      OffsetAndMetadata offset = entry.getValue();
      topics
          .computeIfAbsent(
              entry.getKey().topic(), name -> new TxnOffsetCommitRequestTopic().setName(name))
          .partitions()
          .add(
              new TxnOffsetCommitRequestPartition()
                  .setPartitionIndex(entry.getKey().partition())
                  .setCommittedOffset(offset.offset())
                  .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(-1))
                  .setCommittedMetadata(offset.metadata()));
    }

    return List.copyOf(topics.values());
  }

  /**
   * Adds records to the transaction. Every call must use the same partition. The Produce request is
   * not retried after a leader change. A successful call therefore proves that {@code leader} was
   * still the partition's leader when the caller read from it earlier.
   */
  public void send(
      PartitionClient partition, Endpoint leader, List<KeyValue> records, Deadline deadline) {
    if (!transactionV2) {
      sendToCoordinator(
          AddPartitionsToTxnRequest.Builder.forClient(
              transactionalId, producerId, epoch, List.of(partition.partition())),
          deadline);
    }
    for (SimpleRecord[] batch : PartitionClient.batches(records)) {
      partition.produce(
          leader,
          MemoryRecords.withTransactionalRecords(
              Compression.NONE, producerId, epoch, sequence, batch),
          transactionalId,
          transactionV2,
          deadline);
      sequence = (sequence + batch.length) & Integer.MAX_VALUE;
    }
  }

  /**
   * Commits the transaction. A fencing error proves that the transaction was aborted; any other
   * error leaves the outcome unknown.
   */
  public void commit(Deadline deadline) {
    try {
      endTransaction(true, deadline);
    } catch (KafkaException e) {
      throw requestWasRetried ? new TimeoutException("the response was lost") : e;
    }
  }

  /**
   * Aborts the transaction and invalidates the producer. The producer epoch in the EndTxn response
   * is never used, because a successful response does not prove that this producer still owns the
   * transactional ID: the coordinator can mistake a fenced producer's abort request for a retry and
   * accept it.
   */
  public void abort(Deadline deadline) {
    try {
      endTransaction(false, deadline);
    } catch (KafkaException e) {
      // The next init() or the transaction timeout aborts the transaction instead.
    }
    invalidate();
  }

  private void endTransaction(boolean commit, Deadline deadline) {
    initialized = false;
    var request =
        new EndTxnRequestData()
            .setTransactionalId(transactionalId)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setCommitted(commit);
    var response =
        ((EndTxnResponse)
                sendToCoordinator(new EndTxnRequest.Builder(request, transactionV2), deadline))
            .data();
    if (response.producerId() >= 0) {
      startEpoch(response.producerId(), response.producerEpoch());
    }
    // If a request was retried, its first attempt may still reach the broker. Require another
    // init(), which bumps the epoch, so that the delayed request cannot join the next transaction.
    initialized = !requestWasRetried;
  }

  private AbstractResponse sendToCoordinator(
      AbstractRequest.Builder<?> request, Deadline deadline) {
    return retry(
        coordinator,
        deadline,
        endpoint -> ProtocolClient.throwIfError(client.send(endpoint, request, deadline)));
  }

  private <T> T retry(Route route, Deadline deadline, Function<Endpoint, T> operation) {
    return client.retry(
        route,
        deadline,
        retryListener,
        endpoint -> {
          try {
            return operation.apply(endpoint);
          } catch (RetriableException e) {
            requestWasRetried |= !(e instanceof ConcurrentTransactionsException);
            throw e;
          }
        });
  }
}
