package io.whence.kafka.protocol.read;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.Connector;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.protocol.read.RangeCursor.End;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.IsolationLevel;
import io.whence.model.ReadErrors;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches offset ranges over its own connections, on the caller's thread. From version 12, a Fetch
 * request carries the epoch of the last fetched batch, so the broker reports if its log has
 * diverged from the batches already returned (KIP-595). The fetcher holds at most two responses per
 * broker. Not thread-safe.
 */
public final class RangeFetcher implements AutoCloseable {
  /** Limits the number of brokers, and therefore responses, that are in use at a time. */
  private static final int MAX_ACTIVE_RANGES = 8;

  /** Long enough for a whole response on a slow link, or for a fetch from tiered storage. */
  private static final Duration MIN_REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_MS = 50;
  private static final long FAIL_FAST_MS = 1_000;

  private final List<FetchRange> ranges;
  private final boolean readCommitted;
  private final LongConsumer onBytes;
  private final Outages<TopicPartition> outages;
  private final long patienceMs;
  private final int requestTimeoutMs;
  private final Connector connector;
  private final List<RangeCursor> active = new ArrayList<>();
  private final Set<Node> busyBrokers = new HashSet<>();
  private final Queue<FetchedSlice> slices = new ArrayDeque<>();
  private final BufferSupplier buffers = BufferSupplier.create();
  private @Nullable Connection connection;
  private boolean failsFast;
  private long maxRecords = Long.MAX_VALUE;
  private int startedRanges;
  private boolean returnedSlice;

  /** The time spent in {@link #poll} since the last slice, except under a quota. */
  private long waitedMs;

  private long throttledUntilMs;
  private long throttledMs;

  /** A failure that is thrown once the slices before it have been returned. */
  private @Nullable WhenceException failure;

  private record Connection(BrokerClient client, RangeRequests requests) {}

  /**
   * Creates a fetcher, which connects on the first {@link #poll}.
   *
   * @param outages shared by the reads of a source, on the clock of {@code Retries.nowMs}
   * @param onBytes receives the number of record bytes in each response
   */
  public RangeFetcher(
      ClientFactory clients,
      Duration configuredTimeout,
      Outages<TopicPartition> outages,
      List<FetchRange> ranges,
      IsolationLevel isolation,
      LongConsumer onBytes) {
    this.outages = outages;
    this.ranges = ranges;
    this.readCommitted = isolation == IsolationLevel.READ_COMMITTED;
    this.onBytes = onBytes;
    Duration requestTimeout = Collections.max(List.of(MIN_REQUEST_TIMEOUT, configuredTimeout));
    patienceMs = new RetryPolicy(requestTimeout).limit().toMillis();
    connector = connector(clients, requestTimeout);
    requestTimeoutMs = connector.config().getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG);
    activateRanges();
  }

  private static Connector connector(ClientFactory clients, Duration requestTimeout) {
    // A receive buffer of -1 lets the operating system size it.
    Map<String, Object> defaults =
        Map.of(
            ConsumerConfig.FETCH_MAX_BYTES_CONFIG,
            4 << 20,
            ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG,
            HeapShare.scanBytes() / 2 / MAX_ACTIVE_RANGES,
            ConsumerConfig.RECEIVE_BUFFER_CONFIG,
            -1);
    Map<String, Object> settings =
        new HashMap<>(clients.connector("reads", requestTimeout, defaults).config().originals());
    // Keep a configured client ID unchanged, because a quota may refer to it.
    settings.compute(ConsumerConfig.CLIENT_ID_CONFIG, clients.settings()::getOrDefault);
    return clients.connector(settings);
  }

  public List<FetchRange> ranges() {
    return ranges;
  }

  /** Makes the first requests smaller, for a caller that stops after this many records. */
  public void expectAtMost(int records) {
    maxRecords = records;
  }

  /**
   * Gives up after one error, or if the leader does not accept a request within a second, so that
   * the caller can wait elsewhere.
   */
  public void failFast() {
    failsFast = true;
  }

  public boolean hasNext() {
    return !active.isEmpty() || !slices.isEmpty() || failure != null;
  }

  /** Returns the total time that {@link #poll} has waited because of a broker quota. */
  public long throttledMs() {
    return throttledMs;
  }

  /**
   * Waits briefly for the next slice of any range. The slices of a range are consecutive.
   *
   * @throws WhenceException if a range cannot be read, or if nothing has arrived for too long
   */
  public Optional<FetchedSlice> poll() {
    if (slices.isEmpty() && failure == null) {
      exchange(POLL_MS);
    }
    FetchedSlice slice = slices.poll();
    if (slice == null) {
      if (failure == null && !isWorthWaiting()) {
        failure = stalled();
      }
      if (failure != null) {
        throw failure;
      }
      return Optional.empty();
    }
    // Fetch ahead while the caller decompresses, unless the first slice may be all that it needs.
    if (returnedSlice && slices.isEmpty() && failure == null && !active.isEmpty()) {
      exchange(0);
    }
    returnedSlice = true;
    waitedMs = 0;
    return Optional.of(slice);
  }

  /** Returns the error for a caller that cannot wait any longer, if a broker is the cause. */
  public Optional<WhenceException> currentFault() {
    return active.stream()
        .filter(cursor -> cursor.fault != null)
        .findFirst()
        .map(cursor -> cursor.error(Objects.requireNonNull(cursor.fault)));
  }

  /** Records the outages of the failing ranges, and returns whether any range may still recover. */
  private boolean isWorthWaiting() {
    long nowMs = connector.time().hiResClockMs();
    boolean throttled = connector.time().milliseconds() < throttledUntilMs;
    boolean mayRecover = active.isEmpty() || throttled;
    for (RangeCursor cursor : active) {
      boolean overdue =
          waitedMs >= (failsFast && !cursor.inFlight ? FAIL_FAST_MS : requestTimeoutMs);
      boolean failing = !throttled && (overdue || (cursor.retries > 0 && !cursor.inFlight));
      mayRecover |=
          !failing
              || (outages.recordFailure(cursor.range.partition(), nowMs - waitedMs, nowMs)
                  && !failsFast);
    }
    return mayRecover && waitedMs < patienceMs;
  }

  private WhenceException stalled() {
    String problem =
        "received no records within %s; check the brokers and retry"
            .formatted(Durations.format(Duration.ofSeconds(waitedMs / 1_000)));
    return currentFault().orElseGet(() -> active.get(0).error(KafkaFault.unavailable(problem)));
  }

  private void activateRanges() {
    active.removeIf(cursor -> cursor.offset >= cursor.range.endOffset());
    for (; startedRanges < ranges.size() && active.size() < MAX_ACTIVE_RANGES; startedRanges++) {
      active.add(new RangeCursor(startedRanges, ranges.get(startedRanges)));
    }
  }

  private void exchange(long waitMs) {
    RangeCursor first = active.get(0);
    try {
      BrokerClient client = connection().client();
      long startMs = client.nowMs();
      sendRequests(client);
      client.poll(waitMs);
      client.throwIfLoginRejected();
      long elapsedMs = client.nowMs() - startMs;
      if (startMs < throttledUntilMs) {
        throttledMs += elapsedMs;
      } else {
        waitedMs += elapsedMs;
      }
      activateRanges();
    } catch (KafkaException e) {
      failure = first.error(KafkaFault.of(e));
    }
  }

  private Connection connection() {
    if (connection == null) {
      BrokerClient client = connector.open();
      var isolation =
          readCommitted
              ? org.apache.kafka.common.IsolationLevel.READ_COMMITTED
              : org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
      connection =
          new Connection(
              client, new RangeRequests(client.metadata(), connector.config(), isolation));
      client.metadata().track(ranges.stream().map(range -> range.partition().topic()).toList());
    }
    return connection;
  }

  private void sendRequests(BrokerClient client) {
    Map<Node, List<RangeCursor>> byBroker = new HashMap<>();
    for (RangeCursor cursor : active) {
      if (!cursor.inFlight && client.nowMs() >= cursor.notBeforeMs) {
        route(client, cursor)
            .ifPresent(
                broker -> byBroker.computeIfAbsent(broker, key -> new ArrayList<>()).add(cursor));
      }
    }
    RangeRequests requests = connection().requests();
    byBroker.forEach(
        (broker, cursors) -> {
          List<RangeCursor> doubted =
              cursors.stream().filter(each -> each.end == End.DOUBTED).toList();
          if (doubted.isEmpty()) {
            Map<Uuid, String> names = new HashMap<>();
            send(
                broker,
                cursors,
                requests.fetch(cursors, names, newestFetchVersion(client, broker), maxRecords),
                response -> onFetch(broker, cursors, names, response));
          } else {
            send(
                broker,
                doubted,
                requests.listEnds(doubted),
                response -> onListOffsets(broker, doubted, response));
          }
        });
  }

  private static short newestFetchVersion(BrokerClient client, Node broker) {
    return client
        .versions(broker)
        .map(versions -> versions.apiVersion(ApiKeys.FETCH))
        .map(ApiVersion::maxVersion)
        .orElse((short) 0);
  }

  /** Returns the broker to fetch from, if it is ready for a request. */
  private Optional<Node> route(BrokerClient client, RangeCursor cursor) {
    LeaderMetadata.Location location = client.metadata().locate(cursor.partition, cursor.topicId);
    if (location instanceof LeaderMetadata.Leader leader) {
      Node broker = Objects.requireNonNullElse(cursor.follower, leader.node());
      client.throwIfLoginRejected(broker);
      if (busyBrokers.contains(broker)) {
        return Optional.empty();
      } else if (client.ready(broker)) {
        return Optional.of(broker);
      } else if (client.hasFailed(broker)) {
        retry(cursor, KafkaFault.unavailable(BrokerClient.describe(broker) + " is unreachable"));
      }
    } else if (location instanceof LeaderMetadata.Missing missing) {
      retry(cursor, missing.fault());
    } else {
      client.metadata().requestUpdate(false);
    }
    return Optional.empty();
  }

  private void send(
      Node broker,
      List<RangeCursor> cursors,
      AbstractRequest.Builder<?> request,
      Consumer<ClientResponse> handler) {
    busyBrokers.add(broker);
    cursors.forEach(cursor -> cursor.inFlight = true);
    Consumer<ClientResponse> onCompletion =
        response -> {
          busyBrokers.remove(broker);
          cursors.forEach(cursor -> cursor.inFlight = false);
          if (response.hasResponse()) {
            handler.accept(response);
          } else {
            cursors.forEach(cursor -> retry(cursor, noResponse(broker, response)));
          }
        };
    connection().client().send(broker, request, requestTimeoutMs, onCompletion);
  }

  private static KafkaFault noResponse(Node broker, ClientResponse response) {
    String name = BrokerClient.describe(broker);
    if (response.versionMismatch() != null) {
      return new KafkaFault(
          ErrorReason.UNSUPPORTED,
          name + " is too old: " + response.versionMismatch().getMessage());
    }
    return response.wasTimedOut()
        ? KafkaFault.unresponsive(name)
        : KafkaFault.unavailable(name + " disconnected");
  }

  private void onFetch(
      Node broker, List<RangeCursor> cursors, Map<Uuid, String> names, ClientResponse response) {
    FetchResponse fetch = (FetchResponse) response.responseBody();
    var partitions = fetch.responseData(names, response.requestHeader().apiVersion());
    long bytes = partitions.values().stream().mapToLong(FetchResponse::recordsSize).sum();
    onBytes.accept(bytes);
    long nowMs = connection().client().nowMs();
    if (fetch.throttleTimeMs() > 0) {
      throttledUntilMs = Math.max(throttledUntilMs, nowMs + fetch.throttleTimeMs());
    }
    String name = BrokerClient.describe(broker);
    for (RangeCursor cursor : cursors) {
      PartitionData data = partitions.get(cursor.partition);
      cursor.notBeforeMs = bytes == 0 ? nowMs + POLL_MS : 0;
      cursor.fault = null;
      if (data != null) {
        onPartition(name, cursor, data);
      } else if (fetch.throttleTimeMs() > 0) {
        cursor.fault = KafkaFault.throttled(name);
      } else {
        retry(
            cursor,
            KafkaFault.unavailable(name + " omitted the partition (" + fetch.error() + ")"));
      }
    }
  }

  private void onPartition(String broker, RangeCursor cursor, PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    long visibleEnd = readCommitted ? data.lastStableOffset() : data.highWatermark();
    boolean diverged = FetchResponse.isDivergingEpoch(data);
    if (cursor.follower != null
        && (error != Errors.NONE || diverged || visibleEnd <= cursor.offset)) {
      leaveFollower(cursor); // Only the leader can tell a lost record from a lagging follower.
    } else if (error == Errors.OFFSET_OUT_OF_RANGE) {
      failure = cursor.outOfRange(cursor.offset);
    } else if (error != Errors.NONE) {
      retry(cursor, LeaderMetadata.fault(broker, error));
    } else if (diverged) {
      failure = cursor.diverged(Math.min(cursor.offset, data.divergingEpoch().endOffset()));
    } else if (cursor.end == End.UNKNOWN && visibleEnd < cursor.range.endOffset()) {
      cursor.end = End.DOUBTED;
    } else if (FetchResponse.isPreferredReplica(data)) {
      cursor.end = End.CONFIRMED;
      cursor.follower =
          connection().client().metadata().fetch().nodeById(data.preferredReadReplica());
      if (cursor.follower == null) {
        leaveFollower(cursor);
      }
    } else {
      cursor.end = End.CONFIRMED;
      addSlice(cursor, data);
    }
  }

  private void addSlice(RangeCursor cursor, PartitionData data) {
    List<RecordBatch> batches = new ArrayList<>();
    try {
      for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
        if (batch.nextOffset() > cursor.offset) {
          batches.add(batch);
        }
      }
    } catch (KafkaException e) {
      if (batches.isEmpty()) {
        failure = ReadErrors.in(cursor.range.partition(), FetchedSlice.corrupt(cursor.offset, e));
      }
    }
    if (batches.isEmpty()) {
      // The log may have been truncated since its end was confirmed.
      cursor.end = cursor.follower == null ? End.UNKNOWN : cursor.end;
      return;
    }
    slices.add(
        new FetchedSlice(
            cursor,
            batches,
            Objects.requireNonNullElse(data.abortedTransactions(), List.of()),
            buffers));
    RecordBatch last = batches.get(batches.size() - 1);
    cursor.offset = last.nextOffset();
    cursor.retries = 0;
    outages.recordSuccess(cursor.range.partition());
    cursor.lastEpoch = last.partitionLeaderEpoch();
  }

  private void onListOffsets(Node broker, List<RangeCursor> cursors, ClientResponse response) {
    for (var topic : ((ListOffsetsResponse) response.responseBody()).topics()) {
      for (var result : topic.partitions()) {
        for (RangeCursor cursor : cursors) {
          if (cursor.partition.topic().equals(topic.name())
              && cursor.partition.partition() == result.partitionIndex()) {
            onLogEnd(broker, cursor, Errors.forCode(result.errorCode()), result.offset());
          }
        }
      }
    }
  }

  private void onLogEnd(Node broker, RangeCursor cursor, Errors error, long endOffset) {
    if (error != Errors.NONE) {
      retry(cursor, LeaderMetadata.fault(BrokerClient.describe(broker), error));
    } else if (endOffset < cursor.range.endOffset()) {
      failure = cursor.outOfRange(Math.max(endOffset, cursor.offset));
    } else {
      cursor.end = End.CONFIRMED;
    }
  }

  /** Schedules another attempt with fresh metadata, or fails if the fault is permanent. */
  private void retry(RangeCursor cursor, KafkaFault fault) {
    BrokerClient client = connection().client();
    if (cursor.follower != null) {
      leaveFollower(cursor);
    } else if (!fault.reason().isRetriable()) {
      failure = cursor.error(fault);
    }
    cursor.fault = fault;
    cursor.notBeforeMs = client.nowMs() + RetryPolicy.backoffMs(cursor.retries++);
    client.metadata().requestUpdate(false);
  }

  private void leaveFollower(RangeCursor cursor) {
    cursor.follower = null;
    connection().requests().preferLeaders();
  }

  @Override
  public void close() {
    buffers.close();
    if (connection != null) {
      connection.client().close();
    }
  }
}
