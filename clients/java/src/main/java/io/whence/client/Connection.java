package io.whence.client;

import com.google.gson.Gson;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A server address and TLS settings. PEM files may be null; any of them enables TLS. Immutable. */
public record Connection(String server, boolean tls, String tlsCa, String tlsCert, String tlsKey) {
  /**
   * gRPC retries lookups on UNAVAILABLE. Commits and watches only wait for a connection; the caller
   * must retry them.
   */
  private static final String SERVICE_CONFIG =
      """
      {
        "loadBalancingConfig": [{"round_robin": {}}],
        "retryThrottling": {"maxTokens": 100, "tokenRatio": 0.1},
        "methodConfig": [{
          "name": [
            {"service": "whence.v1.ResolverService"},
            {"service": "whence.v1.LogService", "method": "Read"},
            {"service": "whence.v1.LogService", "method": "ListTopics"},
            {"service": "whence.v1.LogService", "method": "DescribeTopic"},
            {"service": "whence.v1.GroupOffsetsService", "method": "FetchOffset"},
            {"service": "whence.v1.GroupOffsetsService", "method": "GetGroupLag"},
            {"service": "whence.v1.GroupOffsetsService", "method": "ListGroups"}
          ],
          "waitForReady": true,
          "retryPolicy": {
            "maxAttempts": 4,
            "initialBackoff": "0.2s",
            "maxBackoff": "2s",
            "backoffMultiplier": 2,
            "retryableStatusCodes": ["UNAVAILABLE"]
          }
        }, {
          "name": [
            {"service": "whence.v1.ResolverService", "method": "WatchTimestamp"},
            {"service": "whence.v1.GroupOffsetsService", "method": "CommitOffset"}
          ],
          "waitForReady": true
        }]
      }
      """;

  public Connection {
    if ((tlsCert == null) != (tlsKey == null)) {
      throw new IllegalArgumentException("the TLS certificate and key must be used together");
    }
  }

  /** Returns a channel that sends the bearer token in {@code WHENCE_TOKEN}, if it is set. */
  public ManagedChannel open() throws IOException {
    return open(System.getenv().getOrDefault("WHENCE_TOKEN", ""));
  }

  /** Returns a channel that connects on its first call. An empty token is not sent. */
  public ManagedChannel open(String token) throws IOException {
    Metadata headers = new Metadata();
    if (!token.isBlank()) {
      var key = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
      headers.put(key, "Bearer " + token.strip());
    }
    @SuppressWarnings("unchecked") // An object of JSON is a map.
    Map<String, ?> serviceConfig = new Gson().fromJson(SERVICE_CONFIG, Map.class);
    return Grpc.newChannelBuilder(server, credentials())
        .defaultServiceConfig(serviceConfig)
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .enableRetry()
        .keepAliveTime(30, TimeUnit.SECONDS)
        .maxInboundMessageSize(16 << 20)
        .build();
  }

  private ChannelCredentials credentials() throws IOException {
    if (!tls && tlsCa == null && tlsCert == null) {
      return InsecureChannelCredentials.create();
    }
    var builder = TlsChannelCredentials.newBuilder();
    if (tlsCa != null) {
      builder.trustManager(new File(tlsCa));
    }
    if (tlsCert != null) {
      builder.keyManager(new File(tlsCert), new File(tlsKey));
    }
    return builder.build();
  }
}
