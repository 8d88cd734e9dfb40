package io.whence.ops;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/** Records the {@link AccessMetric}s. Thread-safe. */
@Singleton
public class AccessMetrics {
  private final MeterRegistry registry;
  private final Counter auditWriteFailures;

  public AccessMetrics(MeterRegistry registry) {
    this.registry = registry;
    auditWriteFailures = AccessMetric.AUDIT_WRITE_FAILURES.counter(registry);
  }

  /**
   * Registers the gauges.
   *
   * @param reloadFailing whether the access policy file is currently invalid or unreadable
   * @param failingIssuers the number of OIDC issuers whose signing keys could not be loaded
   */
  public void registerGauges(BooleanSupplier reloadFailing, DoubleSupplier failingIssuers) {
    AccessMetric.POLICY_RELOAD_FAILING.gauge(registry, () -> reloadFailing.getAsBoolean() ? 1 : 0);
    AccessMetric.FAILING_ISSUERS.gauge(registry, failingIssuers);
  }

  public void auditWriteFailed() {
    auditWriteFailures.increment();
  }
}
