package io.whence.kafka.protocol.commit;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderRouter;
import io.whence.kafka.client.NetworkLoop;
import io.whence.kafka.protocol.commit.GroupRead.Kind;
import io.whence.kafka.protocol.commit.GroupRead.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Combines the reads of different groups. When a broker has no request in flight, everything queued
 * for it is sent as one <i>round</i>, with one request per {@link Kind}. A read that fails falls
 * back without affecting the others. Confined to the I/O thread.
 *
 * <p>Invariant: a read never joins a round that has started, so it is as fresh as an unshared read.
 */
final class SharedReadSession implements NetworkLoop.Session<GroupRead> {
  /** How long a read waits before it falls back. */
  static final Duration MAX_WAIT = Duration.ofMillis(250);

  private final LeaderRouter router;
  private final Map<Integer, Broker> brokers = new HashMap<>();

  SharedReadSession(LeaderRouter router) {
    this.router = router;
  }

  @Override
  public void add(GroupRead read) {
    for (Part part : read.parts()) {
      brokers.computeIfAbsent(part.broker().id(), id -> new Broker()).add(part);
    }
  }

  @Override
  public long send(long nowMs) {
    brokers.values().forEach(broker -> broker.send(nowMs));
    return Long.MAX_VALUE; // The callers time out by themselves.
  }

  @Override
  public void failAll(KafkaFault cause) {
    for (Broker broker : brokers.values()) {
      fallBack(broker.queued);
      broker.unsent.values().forEach(SharedReadSession::fallBack);
      broker.inFlight.values().forEach(SharedReadSession::fallBack);
    }
  }

  private static void fallBack(List<Part> parts) {
    parts.forEach(part -> part.read().fallBack());
  }

  private static AbstractRequest.Builder<?> request(Kind kind, List<Part> parts) {
    if (kind == Kind.LOG_STARTS || kind == Kind.LOG_ENDS) {
      return OffsetRequests.listOffsets(
          parts.stream().flatMap(part -> part.partitions().stream()).toList(),
          kind == Kind.LOG_STARTS
              ? ListOffsetsRequest.EARLIEST_TIMESTAMP
              : ListOffsetsRequest.LATEST_TIMESTAMP);
    }
    Map<String, List<TopicPartition>> groups = new HashMap<>();
    for (Part part : parts) {
      if (groups.putIfAbsent(part.read().group(), part.partitions()) != null) {
        part.read().fallBack(); // A request can name a group only once.
      }
    }
    return OffsetRequests.offsetFetch(groups, kind == Kind.STABLE_OFFSETS);
  }

  private static void completeOffsets(GroupRead read, OffsetFetchResponse response) {
    try {
      read.snapshot().committed().putAll(OffsetRequests.committed(read.group(), response));
      read.completePart();
    } catch (KafkaException e) {
      read.fallBack();
    }
  }

  private static void completeBounds(List<Part> parts, ListOffsetsResponse response) {
    Map<TopicPartition, Long> offsets = OffsetRequests.parseListOffsets(response, error -> {});
    for (Part part : parts) {
      var snapshot = part.read().snapshot();
      var bounds = part.kind() == Kind.LOG_STARTS ? snapshot.startOffsets() : snapshot.endOffsets();
      for (TopicPartition partition : part.partitions()) {
        Long offset = offsets.get(partition);
        if (offset == null) {
          part.read().fallBack();
        } else {
          bounds.put(partition, offset);
        }
      }
      part.read().completePart();
    }
  }

  private final class Broker {
    private final List<Part> queued = new ArrayList<>();
    private final Map<Kind, List<Part>> unsent = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Part>> inFlight = new EnumMap<>(Kind.class);
    private long roundStartMs;

    /** Before Kafka 3.0, an OffsetFetch can name only one group. */
    private boolean unsupported;

    void add(Part part) {
      boolean slow = !inFlight.isEmpty() && router.nowMs() - roundStartMs > MAX_WAIT.toMillis();
      if (slow || unsupported) {
        part.read().fallBack();
      } else {
        queued.add(part);
      }
    }

    void send(long nowMs) {
      if (inFlight.isEmpty() && unsent.isEmpty()) {
        queued.removeIf(part -> part.read().isDone());
        queued.forEach(
            part -> unsent.computeIfAbsent(part.kind(), kind -> new ArrayList<>()).add(part));
        queued.clear();
        roundStartMs = nowMs;
      }
      if (unsent.isEmpty()) {
        return;
      }
      // A connection accepts one request per poll, which returns once it is written.
      List<Part> parts = unsent.values().iterator().next();
      Kind kind = parts.get(0).kind();
      Node node = parts.get(0).broker();
      if (router.canPipeline(node)) {
        unsent.remove(kind);
        inFlight.put(kind, parts);
        router.send(node, request(kind, parts), response -> received(kind, parts, response));
      } else if (inFlight.isEmpty()) {
        // The broker is connecting, throttling or unreachable.
        unsent.values().forEach(SharedReadSession::fallBack);
        unsent.clear();
        fallBack(queued);
      }
    }

    private void received(Kind kind, List<Part> parts, ClientResponse response) {
      if (response.responseBody() instanceof OffsetFetchResponse offsets) {
        parts.forEach(part -> completeOffsets(part.read(), offsets));
      } else if (response.responseBody() instanceof ListOffsetsResponse bounds) {
        completeBounds(parts, bounds);
      } else {
        unsupported |= response.versionMismatch() != null;
        fallBack(parts);
      }
      inFlight.remove(kind);
    }
  }
}
