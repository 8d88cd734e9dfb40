package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** The HTTP server of metrics and health, below {@code whence.http.}. */
public interface HttpConfig {
  /** Address for health and metrics. Default: {@code whence.grpc.host}. */
  Optional<String> host();

  /** Port for health and metrics; 0 picks a free port and logs it. */
  @WithDefault("8080")
  int port();

  /**
   * Allow a non-loopback address; HTTP is never encrypted. If {@code whence.http.host} is unset,
   * {@code whence.grpc.allow-plaintext} also allows it.
   */
  @WithDefault("false")
  boolean allowPlaintext();
}
