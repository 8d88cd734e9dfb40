package io.whence.kafka.protocol.produce;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.BrokerClient;
import io.whence.kafka.protocol.fetch.FetcherMetadata;
import io.whence.model.ErrorReason;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/**
 * Routes batches to their leaders, with one request in flight per broker. Thread safety: confined
 * to the I/O thread.
 */
final class ProduceSession {
  private static final short ACKS_ALL = -1;
  private static final long BUSY_POLL_MS = 20;
  private static final long IDLE_MS = 120_000;

  private final BrokerClient client;
  private final int requestTimeoutMs;
  private final long deliveryTimeoutMs;
  private final Map<PendingBatch.Target, PartitionQueue> queues = new HashMap<>();
  private final Set<PartitionQueue> active = new LinkedHashSet<>();
  private final Set<Node> busy = new HashSet<>();
  private PartitionQueue.@Nullable Producer producer;
  private long evictedMs = BrokerClient.nowMs();

  ProduceSession(BrokerClient client, int requestTimeoutMs, long deliveryTimeoutMs) {
    this.client = client;
    this.requestTimeoutMs = requestTimeoutMs;
    this.deliveryTimeoutMs = deliveryTimeoutMs;
  }

  void add(List<PendingBatch> batches) {
    int known = queues.size();
    for (PendingBatch batch : batches) {
      PartitionQueue queue = queues.computeIfAbsent(batch.target(), PartitionQueue::new);
      queue.add(batch);
      active.add(queue);
    }
    if (queues.size() > known) {
      followTopics();
    }
  }

  private void followTopics() {
    client
        .metadata()
        .follow(
            queues.keySet().stream().map(target -> target.partition().topic()).distinct().toList());
  }

  /** Sends what it can and handles responses. Throws if authentication fails. */
  void poll() {
    long nowMs = BrokerClient.nowMs();
    Map<Node, Map<TopicPartition, PartitionQueue>> ready = new HashMap<>();
    for (PartitionQueue queue : active) {
      queue.expire(nowMs - deliveryTimeoutMs);
      if (queue.isDue(nowMs)) {
        readyLeader(queue, nowMs)
            .ifPresent(
                node ->
                    ready
                        .computeIfAbsent(node, key -> new HashMap<>())
                        .putIfAbsent(queue.partition(), queue));
      }
    }
    active.removeIf(PartitionQueue::isEmpty);
    ready.forEach(
        (node, due) -> {
          if (due.values().stream().allMatch(queue -> queue.ensureProducer(producer))) {
            produce(node, due);
          } else {
            initProducer(node, due.values());
          }
        });
    evictIdle(nowMs);
    client.poll(active.isEmpty() ? Long.MAX_VALUE : BUSY_POLL_MS);
    throwIfPresent(client.refusal());
  }

  private void evictIdle(long nowMs) {
    if (nowMs - evictedMs > IDLE_MS) {
      evictedMs = nowMs;
      if (queues.values().removeIf(queue -> queue.isIdleSince(nowMs - IDLE_MS))) {
        producer = null; // The evicted sequence numbers are lost.
        followTopics();
      }
    }
  }

  private Optional<Node> readyLeader(PartitionQueue queue, long nowMs) {
    FetcherMetadata.Place place = client.metadata().place(queue.partition(), queue.topicId());
    if (place instanceof FetcherMetadata.Leader leader) {
      Node node = leader.node();
      throwIfPresent(client.refusal(node));
      if (!busy.contains(node) && client.ready(node, nowMs)) {
        return Optional.of(node);
      }
      if (!client.hasFailed(node)) {
        return Optional.empty();
      }
      queue.retry(unavailable(node, "is unreachable"));
    } else if (place instanceof FetcherMetadata.Missing missing) {
      queue.retry(missing.fault());
    }
    client.metadata().requestUpdate(false);
    return Optional.empty();
  }

  private void initProducer(Node node, Collection<PartitionQueue> waiting) {
    var data =
        new InitProducerIdRequestData()
            .setTransactionalId(null)
            .setTransactionTimeoutMs(Integer.MAX_VALUE);
    send(
        node,
        new InitProducerIdRequest.Builder(data),
        response -> {
          if (!(response.responseBody() instanceof InitProducerIdResponse body)) {
            waiting.forEach(queue -> queue.retry(unavailable(node, "did not respond")));
          } else if (body.error() == Errors.NONE) {
            producer =
                new PartitionQueue.Producer(body.data().producerId(), body.data().producerEpoch());
          } else if (body.error() == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            waiting.stream()
                .filter(queue -> !queue.ensureProducer(producer))
                .forEach(queue -> queue.failAll(PartitionQueue.denied(body.error())));
          } else {
            waiting.forEach(
                queue -> queue.retry(unavailable(node, "returned " + body.error().name())));
          }
        });
  }

  private void produce(Node node, Map<TopicPartition, PartitionQueue> due) {
    List<TopicProduceData> topics = takeBatches(due);
    Map<Uuid, String> names = new HashMap<>();
    topics.forEach(topic -> names.put(topic.topicId(), topic.name()));

    ProduceRequestData data =
        new ProduceRequestData().setAcks(ACKS_ALL).setTimeoutMs(requestTimeoutMs);
    data.topicData().addAll(topics);
    send(
        node,
        ProduceRequest.builder(data),
        response -> {
          if (response.responseBody() instanceof ProduceResponse body) {
            for (TopicProduceResponse topic : body.data().responses()) {
              // Responses identify a topic by ID from version 13, and by name before.
              complete(
                  topic.name().isEmpty() ? names.getOrDefault(topic.topicId(), "") : topic.name(),
                  topic,
                  due);
            }
          }
          due.values().forEach(queue -> queue.responseLost(unavailable(node, "did not respond")));
        });
  }

  /** Groups the next batches by name and ID, because topics without IDs all have the zero ID. */
  static List<TopicProduceData> takeBatches(Map<TopicPartition, PartitionQueue> due) {
    Map<Map.Entry<String, Uuid>, TopicProduceData> topics = new HashMap<>();
    due.forEach(
        (partition, queue) -> {
          TopicProduceData topic =
              topics.computeIfAbsent(
                  Map.entry(partition.topic(), queue.topicId()),
                  key -> new TopicProduceData().setName(key.getKey()).setTopicId(key.getValue()));
          topic
              .partitionData()
              .add(
                  new PartitionProduceData()
                      .setIndex(partition.partition())
                      .setRecords(queue.send()));
        });
    return List.copyOf(topics.values());
  }

  private void complete(
      String name, TopicProduceResponse topic, Map<TopicPartition, PartitionQueue> pending) {
    for (var result : topic.partitionResponses()) {
      PartitionQueue queue = pending.remove(new TopicPartition(name, result.index()));
      if (queue != null) {
        queue.complete(result);
      }
      if (Errors.forCode(result.errorCode()).exception() instanceof RetriableException) {
        client.metadata().requestUpdate(false);
      }
    }
  }

  private void send(
      Node node, AbstractRequest.Builder<?> request, Consumer<ClientResponse> handler) {
    busy.add(node);
    client.send(
        node,
        request,
        requestTimeoutMs,
        response -> {
          busy.remove(node);
          handler.accept(response);
        });
  }

  void failAll(KafkaFault fault) {
    active.forEach(queue -> queue.failAll(fault));
  }

  private static void throwIfPresent(Optional<AuthenticationException> failure) {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private static KafkaFault unavailable(Node node, String problem) {
    return new KafkaFault(
        ErrorReason.LEADER_UNAVAILABLE,
        "broker " + node.id() + " at " + node.host() + ":" + node.port() + " " + problem);
  }
}
