package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.util.List;
import java.util.Optional;

/** Health, metrics, the HTTP API and the console ({@code whence.http.*}). */
public interface HttpConfig {
  /** Address for health and metrics. Default: {@code whence.grpc.host}. */
  Optional<String> host();

  /** Port for health and metrics; 0 picks a free port and logs it. */
  @WithDefault("8080")
  int port();

  /**
   * Allow a non-loopback address; this port is never encrypted. If {@code whence.http.host} is
   * unset, {@code whence.grpc.allow-plaintext} has the same effect.
   */
  @WithDefault("false")
  boolean allowPlaintext();

  /**
   * Whether to serve the HTTP API and the console: {@code on}, {@code off} or {@code auto}. With
   * {@code auto}, they are served only if the HTTP and gRPC ports are both on loopback and gRPC
   * requires no client certificate.
   */
  @WithDefault("auto")
  ApiMode api();

  /**
   * HTTPS port on {@code whence.grpc.host}, used if {@code api} is {@code on} and gRPC has TLS; 0
   * picks a free port and logs it.
   */
  @WithDefault("8443")
  int tlsPort();

  /**
   * Host names, without ports, that the HTTP API and the console accept besides localhost and IP
   * addresses.
   */
  Optional<List<String>> allowedHosts();

  /** The values of {@code whence.http.api}. */
  enum ApiMode {
    AUTO,
    ON,
    OFF
  }
}
