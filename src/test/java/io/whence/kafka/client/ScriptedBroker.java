package io.whence.kafka.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** A simulated broker in a {@link ScriptedCluster}, with methods to inject faults. */
public final class ScriptedBroker {
  private final Node node;
  private final Map<ApiKeys, Function<ScriptedRequest, @Nullable ApiMessage>> handlers =
      new ConcurrentHashMap<>();
  private final Map<ApiKeys, Short> newestVersions = new ConcurrentHashMap<>();
  private final List<ScriptedRequest> requests = new CopyOnWriteArrayList<>();
  private final AtomicInteger logins = new AtomicInteger();
  private volatile boolean stopped;
  private volatile boolean silent;
  private volatile boolean rejectsLogins;
  private volatile long latencyMs;
  private volatile int throttleMs;
  private volatile int produceThrottleMs;
  private volatile int maxRequestBytes = Integer.MAX_VALUE;

  ScriptedBroker(Node node) {
    this.node = node;
    on(ApiKeys.API_VERSIONS, request -> apiVersions());
  }

  public Node node() {
    return node;
  }

  /**
   * Sets the handler of an API. The handler returns the response data, or null to leave the request
   * pending.
   */
  public void on(ApiKeys api, Function<ScriptedRequest, @Nullable ApiMessage> handler) {
    handlers.put(api, handler);
  }

  /** Closes the broker's connections and rejects new ones. */
  public void stop() {
    stopped = true;
  }

  /** Makes the broker accept connections but never respond, like a paused process. */
  public void silence() {
    silent = true;
  }

  public void rejectLogins() {
    rejectsLogins = true;
  }

  /** Handles requests immediately, but delays each response. */
  public void delayResponses(Duration latency) {
    latencyMs = latency.toMillis();
  }

  /** Returns empty Fetch responses with a throttle time, as Kafka does when a quota is exceeded. */
  public void throttleFetches(Duration time) {
    throttleMs = Math.toIntExact(time.toMillis());
  }

  /** Accepts Produce requests, but returns a throttle time with each response. */
  public void throttleProduces(Duration time) {
    produceThrottleMs = Math.toIntExact(time.toMillis());
  }

  /** Makes the broker close any connection that sends a request larger than {@code bytes}. */
  public void limitRequests(int bytes) {
    maxRequestBytes = bytes;
  }

  /** Lowers the maximum API version that the broker advertises to new connections. */
  public void limitVersion(ApiKeys api, int newest) {
    newestVersions.put(api, (short) newest);
  }

  /** Clears an injected stop, unresponsiveness, login rejection, delay or throttling. */
  public void recover() {
    stopped = false;
    silent = false;
    rejectsLogins = false;
    latencyMs = 0;
    throttleMs = 0;
    produceThrottleMs = 0;
  }

  public List<ScriptedRequest> requests(ApiKeys api) {
    return requests.stream().filter(request -> request.header().apiKey() == api).toList();
  }

  /** Returns the number of connections that tried to log in. */
  public int logins() {
    return logins.get();
  }

  boolean isStopped() {
    return stopped;
  }

  boolean logIn() {
    logins.incrementAndGet();
    return !rejectsLogins;
  }

  long latencyMs() {
    return latencyMs;
  }

  int throttleMs() {
    return throttleMs;
  }

  int produceThrottleMs() {
    return produceThrottleMs;
  }

  void record(ScriptedRequest request) {
    requests.add(request);
  }

  boolean rejectsSize(ScriptedRequest request) {
    return request.bytes() > maxRequestBytes;
  }

  @Nullable ApiMessage handle(ScriptedRequest request) {
    ApiKeys api = request.header().apiKey();
    return silent
        ? null
        : Objects.requireNonNull(handlers.get(api), "no handler for " + api).apply(request);
  }

  private ApiMessage apiVersions() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    for (ApiKeys api : handlers.keySet()) {
      response
          .apiKeys()
          .add(
              new ApiVersion()
                  .setApiKey(api.id)
                  .setMinVersion(api.oldestVersion())
                  .setMaxVersion(newestVersions.getOrDefault(api, api.latestVersion(true))));
    }
    return response;
  }
}
