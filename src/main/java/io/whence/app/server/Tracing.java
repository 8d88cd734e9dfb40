package io.whence.app.server;

import io.grpc.ServerInterceptor;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.quarkus.arc.Unremovable;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.TracesConfig;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Exports call traces over OTLP. Without an endpoint, it creates no SDK and no interceptor.
 * Thread-safe.
 */
@Singleton
@Unremovable
class Tracing {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final AttributeKey<String> SERVICE_NAME = AttributeKey.stringKey("service.name");
  private static final AttributeKey<String> INSTANCE =
      AttributeKey.stringKey("service.instance.id");
  private static final String NAME = "whence";
  private static final long CLOSE_TIMEOUT_SECONDS = 2;

  private final Optional<SdkTracerProvider> tracers;

  Tracing(CheckedConfig config) {
    TracesConfig traces = config.values().traces();
    boolean enabled =
        traces.endpoint().isPresent()
            || Stream.of("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT")
                .anyMatch(name -> !System.getenv().getOrDefault(name, "").isBlank());
    tracers = enabled ? tracers(traces) : Optional.empty();
  }

  private static Optional<SdkTracerProvider> tracers(TracesConfig traces) {
    try {
      SdkTracerProvider provider =
          AutoConfiguredOpenTelemetrySdk.builder()
              .disableShutdownHook()
              .addPropertiesSupplier(() -> sampler(1))
              .addPropertiesCustomizer(properties -> overrides(traces))
              .addResourceCustomizer((resource, properties) -> withDefaults(resource))
              .build()
              .getOpenTelemetrySdk()
              .getSdkTracerProvider();
      LOG.infof(
          "exporting traces: endpoint=%s",
          traces.endpoint().map(URI::toString).orElse("(from OTEL_* variables)"));
      return Optional.of(provider);
    } catch (ConfigurationException e) {
      // Platforms often set OTEL_* variables automatically, so an invalid one must not prevent
      // startup. The exception message can contain a secret value, so only the text before "=" is
      // logged.
      LOG.warnf(
          "tracing is disabled; check the OTEL_* variables: %s",
          String.valueOf(e.getMessage()).split("=", 2)[0]);
      return Optional.empty();
    }
  }

  private static Map<String, String> sampler(double ratio) {
    return Map.of(
        "otel.traces.sampler",
        "parentbased_traceidratio",
        "otel.traces.sampler.arg",
        String.valueOf(ratio));
  }

  private static Map<String, String> overrides(TracesConfig traces) {
    Map<String, String> settings = new HashMap<>();
    settings.put("otel.metrics.exporter", "none");
    settings.put("otel.logs.exporter", "none");
    settings.put("otel.propagators", "tracecontext");
    traces.ratio().map(Tracing::sampler).ifPresent(settings::putAll);
    traces
        .endpoint()
        .ifPresent(
            endpoint -> {
              settings.put("otel.traces.exporter", "otlp");
              settings.put("otel.exporter.otlp.traces.protocol", "grpc");
              // Strip the URL path. gRPC ignores it, but the SDK rejects an endpoint that has a
              // path.
              settings.put("otel.exporter.otlp.traces.endpoint", endpoint.resolve("/").toString());
            });
    return settings;
  }

  private static Resource withDefaults(Resource resource) {
    var result = resource.toBuilder();
    if (Objects.equals(
        resource.getAttribute(SERVICE_NAME), Resource.getDefault().getAttribute(SERVICE_NAME))) {
      result.put(SERVICE_NAME, NAME);
    }
    if (resource.getAttribute(INSTANCE) == null) {
      result.put(INSTANCE, System.getenv().getOrDefault("HOSTNAME", UUID.randomUUID().toString()));
    }
    return result.build();
  }

  /** Returns the interceptor that creates spans, or empty if tracing is off. */
  Optional<ServerInterceptor> interceptor() {
    return tracers.map(provider -> new TracedCalls(provider.get("io.whence"))::intercept);
  }

  /** Flushes pending spans, with a timeout in case the collector is unreachable. */
  @PreDestroy
  void close() {
    tracers.ifPresent(
        provider -> provider.shutdown().join(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }
}
