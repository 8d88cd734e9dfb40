package io.whence.kafka.protocol.lookup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.NetworkLoop;
import io.whence.model.ByteBudget;
import io.whence.model.HeapShare;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Sends ListOffsets and Fetch requests to partition leaders to serve offset lookups. This client
 * does not share connections with the replica fetchers, because their long-polling Fetch requests
 * would delay the lookups. Thread-safe.
 */
public final class LeaderClient implements Brokers, AutoCloseable {

  private final Limits limits;
  private final RetryPolicy policy;
  private final Outages<TopicPartition> outages;
  private final NetworkLoop<List<PartitionRequest>> loop;

  @GuardedBy("this")
  private List<PartitionRequest> queuedRequests = new ArrayList<>();

  private volatile @Nullable Throttle lastThrottle;

  private record Throttle(Node broker, long atMs) {}

  /**
   * Creates a client.
   *
   * @param clientIdSuffix the suffix of the client ID
   * @param scanBytes the default number of bytes that one lookup may fetch to scan records
   * @param onBytes receives the number of record bytes in each response
   */
  public LeaderClient(
      String clientIdSuffix,
      ClientFactory clients,
      Duration requestTimeout,
      long scanBytes,
      ThreadFactory threads,
      LongConsumer onBytes) {
    policy = new RetryPolicy(requestTimeout);
    outages = new Outages<>(policy);

    limits =
        new Limits(
            requestTimeout,
            RetryPolicy.MAX_THROTTLED_WAIT,
            scanBytes,
            new ByteBudget(HeapShare.LOOKUP_FETCHES.bytes()));
    loop =
        new NetworkLoop<>(
            clients.connector(clientIdSuffix, requestTimeout),
            requestTimeout,
            threads,
            router -> new LeaderSession(router, onBytes, this::onThrottled),
            (requests, cause) -> requests.forEach(request -> request.fail(cause)));
  }

  @Override
  public Limits limits() {
    return limits;
  }

  /** Starts connecting before the first request. */
  public void connect() {
    loop.start();
  }

  private void onThrottled(Node broker) {
    lastThrottle = new Throttle(broker, loop.nowMs());
  }

  @Override
  public Optional<String> throttling() {
    return Optional.ofNullable(lastThrottle)
        .filter(throttle -> loop.nowMs() - throttle.atMs() < policy.limit().toMillis())
        .map(throttle -> KafkaFault.throttled(BrokerClient.describe(throttle.broker())).message());
  }

  @Override
  public CompletableFuture<ListedOffset> listOffset(
      Brokers.Target target, long timestampMs, Duration timeout) {
    // MAX_TIMESTAMP is the ListOffsets sentinel -3. It and the lower sentinels need newer request
    // versions, so they are sent separately.
    PartitionRequest.Api api =
        timestampMs <= MAX_TIMESTAMP
            ? PartitionRequest.Api.SPECIAL_TIMESTAMP
            : PartitionRequest.Api.LIST_OFFSETS;
    return queue(new PartitionRequest(target, api, timestampMs, 0, timing(timeout)))
        .listOffsetsResult();
  }

  @Override
  public CompletableFuture<FetchedBatches> fetch(
      Brokers.Target target, long offset, int maxBytes, Duration timeout) {
    PartitionRequest.Api api = PartitionRequest.Api.FETCH;
    return queue(new PartitionRequest(target, api, offset, maxBytes, timing(timeout)))
        .fetchResult();
  }

  private PartitionRequest.Timing timing(Duration timeout) {
    long nowMs = loop.nowMs();
    return new PartitionRequest.Timing(nowMs, nowMs + timeout.toMillis(), policy, outages);
  }

  private synchronized PartitionRequest queue(PartitionRequest request) {
    queuedRequests.add(request);
    return request;
  }

  @Override
  public void flush() {
    List<PartitionRequest> requests;
    synchronized (this) {
      requests = queuedRequests;
      queuedRequests = new ArrayList<>();
    }
    if (!requests.isEmpty()) {
      loop.submit(requests);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
