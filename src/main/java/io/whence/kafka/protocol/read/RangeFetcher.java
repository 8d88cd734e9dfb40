package io.whence.kafka.protocol.read;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.Connector;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.client.ProtocolVersions;
import io.whence.kafka.protocol.read.RangeCursor.End;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.ReadErrors;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Fetches offset ranges over borrowed connections, on the caller's thread. From version 12, a Fetch
 * request carries the epoch of the last fetched batch, so the broker reports if its log has
 * diverged from the batches already returned (KIP-595). The fetcher holds at most two responses per
 * broker. Not thread-safe.
 */
public final class RangeFetcher implements AutoCloseable {
  /** Limits the responses in flight, each of which can exceed its limit by one batch. */
  private static final int MAX_BUSY_BROKERS = 8;

  /** How long reused connections may stay silent before they count as lost. */
  private static final long REUSE_CHECK_MS = 1_000;

  private static final long POLL_MS = 50;
  private static final long FAIL_FAST_MS = 1_000;

  private final List<FetchRange> ranges;
  private final boolean readCommitted;
  private final LongConsumer onBytes;
  private final Outages<TopicPartition> outages;
  private final long patienceMs;
  private final int requestTimeoutMs;
  private final Connector connector;
  private final ReadConnections connections;
  private final RangeQueue queue;
  private final List<RangeCursor> active;
  private final Set<Node> busyBrokers = new HashSet<>();
  private final Queue<FetchedSlice> slices = new ArrayDeque<>();
  private final BufferSupplier buffers = BufferSupplier.create();
  private @Nullable Connection connection;
  private boolean failsFast;
  private long maxRecords = Long.MAX_VALUE;
  private boolean fetchedByName;
  private boolean receivedResponse;

  /** Pages from tiered storage would make reused connections seem lost, and be fetched twice. */
  private boolean hadSlowPage;

  private boolean returnedSlice;

  /** The time spent in {@link #poll} since the last slice, except under a quota. */
  private long waitedMs;

  private long throttledUntilMs;
  private long throttledMs;

  /** A failure that is thrown once the slices before it have been returned. */
  private @Nullable WhenceException failure;

  private record Connection(
      ReadConnections.Lease lease, RangeRequests requests, long initialBytes) {
    BrokerClient client() {
      return lease.client();
    }
  }

  /**
   * Creates a fetcher, which connects on the first {@link #poll}.
   *
   * @param outages shared by the reads of a source, on the clock of {@code Retries.nowMs}
   * @param onBytes receives the number of record bytes in each response
   */
  public RangeFetcher(
      ReadConnections connections,
      Outages<TopicPartition> outages,
      List<FetchRange> ranges,
      IsolationLevel isolation,
      LongConsumer onBytes) {
    this.outages = outages;
    this.ranges = ranges;
    this.readCommitted = isolation == IsolationLevel.READ_COMMITTED;
    this.onBytes = onBytes;
    this.connections = connections;
    patienceMs = new RetryPolicy(connections.requestTimeout()).limit().toMillis();
    connector = connections.connector();
    requestTimeoutMs = connector.config().getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG);
    queue =
        new RangeQueue(
            ranges, connector.config().getInt(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG));
    queue.update(maxRecords);
    active = queue.active();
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

  /**
   * Returns whether a broker before Kafka 3.1 has served a Fetch, without checking the topic ID.
   */
  public boolean fetchedByName() {
    return fetchedByName;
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
    // Fetch ahead while the caller decompresses, unless it may need no more.
    if (returnedSlice
        && maxRecords == Long.MAX_VALUE
        && slices.isEmpty()
        && failure == null
        && !active.isEmpty()) {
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

  /**
   * Returns whether reused connections are failing before their first slice. A broker may have
   * restarted, a leader may have moved, or a firewall may have dropped them silently.
   */
  private boolean hasOutdatedConnection() {
    Connection current = connection();
    boolean silent =
        waitedMs >= REUSE_CHECK_MS
            && !receivedResponse
            && current.client().receivedBytes() == current.initialBytes();
    return current.lease().reused()
        && !returnedSlice
        && slices.isEmpty()
        && (silent || active.stream().anyMatch(cursor -> cursor.retries > 0));
  }

  private void startOver() {
    connection().client().close();
    connection = null;
    busyBrokers.clear();
    active.forEach(RangeCursor::forgetAttempts);
    failure = null;
    waitedMs = 0;
    connection = attach(connections.open());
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
      if (hasOutdatedConnection()) {
        startOver();
      }
      queue.update(maxRecords);
    } catch (KafkaException e) {
      failure = first.error(KafkaFault.of(e));
    }
  }

  private Connection connection() {
    if (connection == null) {
      connection = attach(connections.borrow());
    }
    return connection;
  }

  private Connection attach(ReadConnections.Lease lease) {
    LeaderMetadata metadata = lease.client().metadata();
    if (!ranges.stream().allMatch(range -> hasLeader(metadata, range))) {
      metadata.track(ranges.stream().map(range -> range.partition().topic()).toList());
      metadata.refreshNow();
    }
    var isolation =
        readCommitted
            ? org.apache.kafka.common.IsolationLevel.READ_COMMITTED
            : org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
    return new Connection(
        lease,
        new RangeRequests(metadata, connector.config(), isolation),
        lease.client().receivedBytes());
  }

  private static boolean hasLeader(LeaderMetadata metadata, FetchRange range) {
    var partition =
        new org.apache.kafka.common.TopicPartition(
            range.partition().topic(), range.partition().partition());
    return metadata.tracks(partition.topic())
        && metadata.locate(partition, TopicIds.toKafka(range.topicId()))
            instanceof LeaderMetadata.Leader;
  }

  private void sendRequests(BrokerClient client) {
    Map<Node, List<RangeCursor>> byBroker = new HashMap<>();
    for (RangeCursor cursor : active) {
      if (!cursor.inFlight && client.nowMs() >= cursor.notBeforeMs) {
        route(client, cursor)
            .filter(
                broker ->
                    byBroker.containsKey(broker)
                        || busyBrokers.size() + byBroker.size() < MAX_BUSY_BROKERS)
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
    } else if (client.metadata().isOutdated()) {
      return Optional.empty();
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
            receivedResponse = true;
            hadSlowPage |=
                maxRecords != Long.MAX_VALUE && response.requestLatencyMs() >= REUSE_CHECK_MS;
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
    fetchedByName |= response.requestHeader().apiVersion() <= ProtocolVersions.FETCH_BY_NAME;
    long nowMs = connection().client().nowMs();
    if (fetch.throttleTimeMs() > 0) {
      throttledUntilMs = Math.max(throttledUntilMs, nowMs + fetch.throttleTimeMs());
    }
    String name = BrokerClient.describe(broker);
    for (RangeCursor cursor : cursors) {
      PartitionData data = partitions.get(cursor.partition);
      cursor.fetches++;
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
    Connection last = connection;
    connection = null;
    if (last == null) {
      return;
    }
    boolean healthy = returnedSlice && failure == null && throttledUntilMs == 0 && !hadSlowPage;
    if (healthy && busyBrokers.isEmpty()) {
      connections.release(last.lease());
    } else {
      last.client().close();
    }
  }
}
