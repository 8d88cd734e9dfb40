package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.util.function.DoubleSupplier;

/** Metrics of the certificates of the gRPC server; docs/metrics.md lists them. Thread-safe. */
@Singleton
public class TlsMetrics {
  private final MeterRegistry registry;
  private final Counter failures;

  public TlsMetrics(MeterRegistry registry) {
    this.registry = registry;
    failures = TlsMetric.RELOAD_FAILURES.counter(registry);
  }

  /**
   * Registers the expiry gauges of the server's certificate chain and of the client CA
   * certificates.
   */
  public void registerGauges(
      DoubleSupplier secondsUntilExpiry, DoubleSupplier clientCaSecondsUntilExpiry) {
    TlsMetric.CERTIFICATE_EXPIRES_SECONDS.gauge(registry, secondsUntilExpiry);
    TlsMetric.CLIENT_CA_EXPIRES_SECONDS.gauge(registry, clientCaSecondsUntilExpiry);
  }

  public void reloadFailed() {
    failures.increment();
  }
}
