package io.whence.kafka.protocol.logend;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.client.LeaderRouter;
import io.whence.kafka.client.NetworkLoop;
import io.whence.model.TopicId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Looks up high watermarks by sending ListOffsets requests to the partition leaders, with one
 * request in flight per broker. An <i>entry</i> is the lookup of one partition in a {@link
 * LogEndBatch}. A new entry always waits for the next request, because a request that is already in
 * flight may return an offset that the broker read before the lookup started. An entry that cannot
 * be resolved quickly is passed to the batch's slower fallback lookup. Confined to the I/O thread.
 */
final class LogEndSession implements NetworkLoop.Session<List<LogEndBatch>> {
  /**
   * A broker that takes longer than this to respond may have lost its leadership, so its entries
   * are passed to the fallback.
   */
  private static final long SLOW_RESPONSE_MS = 250;

  private final LeaderRouter router;
  private final Map<String, Topic> topics = new HashMap<>();
  private final Map<Node, Broker> brokers = new HashMap<>();
  private int metadataVersion;

  /**
   * The leaders of a topic's partitions. Arrays avoid an allocation per partition during routing.
   */
  private static final class Topic {
    private @Nullable TopicId id;
    private @Nullable Broker[] leaders = new Broker[0];
    private int[] epochs = new int[0];
  }

  LogEndSession(LeaderRouter router) {
    this.router = router;
  }

  @Override
  public void add(List<LogEndBatch> batches) {
    batches.forEach(this::route);
  }

  private void route(LogEndBatch batch) {
    if (metadataVersion != router.metadata().updateVersion()) {
      metadataVersion = router.metadata().updateVersion();
      topics.clear();
    }
    boolean isNewTopic = router.track(batch.topic());
    Topic topic = topics.computeIfAbsent(batch.topic(), name -> new Topic());
    if (!batch.topicId().equals(topic.id)) {
      topic.id = batch.topicId();
      Arrays.fill(topic.leaders, null);
    }
    IntStream.Builder unrouted = IntStream.builder();
    for (int entry = 0; entry < batch.size(); entry++) {
      int partition = batch.partition(entry);
      Broker leader = leader(topic, batch, partition);
      if (leader == null || topic.epochs[partition] < batch.knownEpoch(entry)) {
        unrouted.add(entry);
      } else {
        leader.nextRequest().add(batch, entry, topic.epochs[partition]);
      }
    }
    int[] fallbackEntries = unrouted.build().toArray();

    if (fallbackEntries.length > 0) {
      if (!isNewTopic) {
        router.refreshMetadata();
      }
      batch.passToFallback(fallbackEntries);
    }
  }

  private @Nullable Broker leader(Topic topic, LogEndBatch batch, int partition) {
    if (partition >= topic.leaders.length) {
      topic.leaders = Arrays.copyOf(topic.leaders, 2 * partition + 1);
      topic.epochs = Arrays.copyOf(topic.epochs, topic.leaders.length);
    }
    if (topic.leaders[partition] == null
        && router
                .metadata()
                .locate(
                    new TopicPartition(batch.topic(), partition), TopicIds.toKafka(batch.topicId()))
            instanceof LeaderMetadata.Leader leader) {
      topic.leaders[partition] = brokers.computeIfAbsent(leader.node(), Broker::new);
      topic.epochs[partition] = leader.epoch().orElse(-1);
    }
    return topic.leaders[partition];
  }

  @Override
  public long send(long nowMs) {
    brokers.values().forEach(broker -> broker.send(nowMs));
    return SLOW_RESPONSE_MS / 2;
  }

  @Override
  public void failAll(KafkaFault cause) {
    brokers.values().forEach(Broker::passAllToFallback);
  }

  private final class Broker {
    private final Node node;

    private @Nullable LogEndRequest nextRequest;
    private @Nullable LogEndRequest inFlight;
    private long sentMs;

    Broker(Node node) {
      this.node = node;
    }

    LogEndRequest nextRequest() {
      if (nextRequest == null) {
        nextRequest = new LogEndRequest();
      }
      return nextRequest;
    }

    void send(long nowMs) {
      LogEndRequest request = nextRequest;
      if (inFlight != null) {
        if (nowMs - sentMs > SLOW_RESPONSE_MS) {
          passAllToFallback();
        }
      } else if (request != null) {
        if (router.isReady(node)) {
          nextRequest = null;
          inFlight = request;
          sentMs = nowMs;
          router.send(
              node, request.build(router.timeoutMs()), response -> received(request, response));
        } else {
          passAllToFallback();
        }
      }
    }

    private void received(LogEndRequest request, ClientResponse response) {
      inFlight = null;
      if (response.responseBody() instanceof ListOffsetsResponse offsets) {
        request.complete(offsets);
      }
      if (request.passUnresolvedToFallback()) {
        router.refreshMetadata();
      }
    }

    void passAllToFallback() {
      if (inFlight != null) {
        inFlight.passUnresolvedToFallback();
      }
      if (nextRequest != null) {
        nextRequest.passUnresolvedToFallback();
        nextRequest = null;
      }
    }
  }
}
