package io.whence.app.config;

import java.net.URI;
import java.util.Optional;

/** Tracing ({@code whence.traces.*}). */
public interface TracesConfig {
  /** OTLP/gRPC receiver, such as {@code http://localhost:4317}. Enables tracing. */
  Optional<URI> endpoint();

  /**
   * Sampling ratio, 0 to 1. Defaults to {@code OTEL_TRACES_SAMPLER}, or else 1. A client's {@code
   * traceparent} overrides it.
   */
  Optional<Double> ratio();
}
