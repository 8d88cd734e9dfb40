package io.whence.app.config;

import java.net.URI;
import java.util.Optional;

/** Tracing ({@code whence.traces.*}). */
public interface TracesConfig {
  /** OTLP/gRPC receiver, such as {@code http://localhost:4317}. Enables tracing. */
  Optional<URI> endpoint();

  /**
   * Sampling ratio, 0 to 1. Default: as configured by {@code OTEL_TRACES_SAMPLER}, or 1 if that
   * variable is unset. A client's {@code traceparent} header overrides the ratio.
   */
  Optional<Double> ratio();
}
