package io.whence.kafka.protocol.probe;

import io.whence.kafka.ClientSecurity;
import io.whence.kafka.client.ProtocolVersions;
import io.whence.kafka.connection.KafkaClients;
import io.whence.model.FailureText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Opens one connection to a bootstrap address and reports the step at which it fails. This is
 * needed because Kafka's clients report both a wrong security protocol and an unreachable
 * advertised listener as a timeout. Each instance is used once, by one thread.
 */
public final class BootstrapProbe {
  private static final String CONNECTION_ID = "0";
  private static final int MAX_PROBED_SERVERS = 3;

  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /**
   * The outcome of a probe. Both components are empty if the address did not respond in time.
   *
   * @param brokers the advertised listeners, if the address returned metadata
   * @param problem the failure and its remedy, as a phrase that is printed after the address, such
   *     as "did not accept the connection"
   */
  public record Result(List<Broker> brokers, Optional<String> problem) {
    public boolean isHung() {
      return brokers.isEmpty() && problem.isEmpty();
    }
  }

  /** An advertised listener. */
  public record Broker(int id, String host, int port) {}

  private final Selector selector;
  private final String protocol;
  private final long deadlineNanos;
  private int responseCount;

  private BootstrapProbe(Selector selector, String protocol, Duration timeout) {
    this.selector = selector;
    this.protocol = protocol;
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /** Probes an address. Blocks for at most the timeout, plus the duration of a SASL login. */
  public static Result run(Map<String, Object> settings, String host, int port, Duration timeout) {
    LogContext log = new LogContext();
    try (Metrics metrics = new Metrics();
        Selector selector =
            new Selector(
                MAX_RESPONSE_BYTES,
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "whence-probe",
                Map.of(),
                false,
                KafkaClients.channels(new AdminClientConfig(settings)),
                log)) {
      int buffer = Selectable.USE_DEFAULT_BUFFER_SIZE;
      selector.connect(CONNECTION_ID, new InetSocketAddress(host, port), buffer, buffer);
      return new BootstrapProbe(selector, ClientSecurity.protocol(settings), timeout).probe();
    } catch (IOException | KafkaException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      return new Result(List.of(), Optional.of("cannot be used: " + FailureText.of(cause)));
    }
  }

  /** Probes the first bootstrap servers, and returns the results by address. */
  public static Map<String, Result> runAll(Map<String, Object> settings, Duration timeout) {
    String key = AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG;
    Map<String, Result> results = new LinkedHashMap<>();
    for (Object server :
        (List<?>) ConfigDef.parseType(key, settings.getOrDefault(key, ""), ConfigDef.Type.LIST)) {
      String host = Utils.getHost(server.toString());
      Integer port = Utils.getPort(server.toString());
      if (host != null && port != null && results.size() < MAX_PROBED_SERVERS) {
        results.put(server.toString(), run(settings, host, port, timeout));
      }
    }
    return results;
  }

  private Result probe() throws IOException {
    while (!selector.isChannelReady(CONNECTION_ID)) {
      if (!poll()) {
        return failure();
      }
    }
    Optional<AbstractResponse> versions = call(new ApiVersionsRequest.Builder().build((short) 0));
    if (versions.isEmpty()) {
      return failure();
    }
    ApiVersion supported = ((ApiVersionsResponse) versions.get()).apiVersion(ApiKeys.METADATA.id);
    if (supported == null) {
      return problem("is a controller listener; use the address of a broker listener");
    }
    short version =
        (short) Math.min(supported.maxVersion(), ProtocolVersions.newest(ApiKeys.METADATA));
    return call(new MetadataRequest.Builder(List.of(), true).build(version))
        .map(
            metadata ->
                ((MetadataResponse) metadata)
                    .brokers().stream()
                        .map(node -> new Broker(node.id(), node.host(), node.port()))
                        .toList())
        .map(brokers -> new Result(brokers, Optional.empty()))
        .orElseGet(this::failure);
  }

  private Optional<AbstractResponse> call(AbstractRequest request) throws IOException {
    RequestHeader header =
        new RequestHeader(request.apiKey(), request.version(), "whence-probe", responseCount);
    selector.send(new NetworkSend(CONNECTION_ID, request.toSend(header)));
    do {
      if (!poll()) {
        return Optional.empty();
      }
    } while (selector.completedReceives().isEmpty());
    responseCount++;
    return Optional.of(
        AbstractResponse.parseResponse(
            selector.completedReceives().iterator().next().payload(), header));
  }

  /** Returns false after a disconnect, an interrupt or the deadline. */
  private boolean poll() throws IOException {
    selector.poll(50);
    return selector.disconnected().isEmpty()
        && !Thread.currentThread().isInterrupted()
        && System.nanoTime() - deadlineNanos < 0;
  }

  private Result failure() {
    ChannelState state = selector.disconnected().get(CONNECTION_ID);
    if (state == null) {
      return new Result(List.of(), Optional.empty());
    }
    if (state.exception() != null) {
      return problem("failed the handshake: " + state.exception().getMessage());
    }
    if (state.state() == ChannelState.State.NOT_CONNECTED) {
      return problem("did not accept the connection");
    }
    boolean tls = protocol.endsWith("SSL");
    boolean sasl = protocol.startsWith("SASL_");
    // A SASL listener responds to ApiVersions, then closes the connection if the next request is
    // not a SASL handshake.
    if (responseCount > 0 && !sasl) {
      return problem(
          "requires a SASL login; set security.protocol=%s, sasl.mechanism and sasl.jaas.config"
              .formatted(tls ? "SASL_SSL" : "SASL_PLAINTEXT"));
    }
    return problem(
        tls
            ? "closed the connection during the handshake; if the listener does not use TLS, set"
                + " security.protocol="
                + (sasl ? "SASL_PLAINTEXT" : "PLAINTEXT")
            : "does not speak Kafka's protocol without TLS; check the port, or set"
                + " security.protocol="
                + (sasl ? "SASL_SSL" : "SSL (SASL_SSL with a login)"));
  }

  private static Result problem(String text) {
    return new Result(List.of(), Optional.of(text));
  }
}
