package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** The gRPC server ({@code whence.grpc.*}). */
public interface GrpcConfig {
  /** Listen address. A non-loopback address requires TLS or {@code allow-plaintext}. */
  @WithDefault("127.0.0.1")
  String host();

  /** Listen port; 0 picks a free port and logs it. */
  @WithDefault("9000")
  int port();

  /** Allow a non-loopback address without TLS. */
  @WithDefault("false")
  boolean allowPlaintext();

  TlsConfig tls();

  /** Maximum request size. */
  @WithDefault("4M")
  MemorySize maxInboundMessageSize();

  /** Maximum size of request headers. Also applies to the HTTP API. */
  @WithDefault("32K")
  MemorySize maxInboundMetadataSize();

  /** HTTP/2 receive window per call and per connection. */
  @WithDefault("8M")
  MemorySize flowControlWindow();

  /** Idle time before the server sends a keepalive ping. */
  @WithDefault("30s")
  Duration keepAliveTime();

  /** Time to wait for the ping acknowledgement. */
  @WithDefault("20s")
  Duration keepAliveTimeout();

  /**
   * Minimum interval between a client's keepalive pings. Clients that ping more often are
   * disconnected. Pings are also allowed on idle connections.
   */
  @WithDefault("5s")
  Duration permitKeepAliveTime();

  /** Connection age at which the client must reconnect, so that load is rebalanced. */
  @WithDefault("5m")
  Duration maxConnectionAge();

  /** Time for calls to finish after their connection reaches {@code max-connection-age}. */
  @WithDefault("30s")
  Duration maxConnectionAgeGrace();

  /** Concurrent calls per connection; further calls queue in the client. */
  @WithDefault("1000")
  int maxConcurrentCallsPerConnection();

  /**
   * Call cancellations (HTTP/2 stream resets) allowed per 30 seconds before the connection is
   * closed.
   */
  @WithDefault("10000")
  int maxResetsPerConnection();
}
