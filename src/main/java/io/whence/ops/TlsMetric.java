package io.whence.ops;

import java.util.List;

/** The metrics of the certificates of the gRPC server. Immutable. */
enum TlsMetric implements Metric {
  CERTIFICATE_EXPIRES_SECONDS(
      "whence.tls.certificate.expires.seconds",
      Kind.GAUGE,
      "Time to the earliest expiry in the served certificate chain; negative once"
          + " expired, `NaN` without TLS."),
  CLIENT_CA_EXPIRES_SECONDS(
      "whence.tls.client.ca.expires.seconds",
      Kind.GAUGE,
      "Time until the last client CA certificate expires; negative once expired, `NaN`"
          + " without mutual TLS."),
  RELOAD_FAILURES(
      "whence.tls.reload.failures",
      Kind.COUNTER,
      "Reloads that found changed but unusable TLS files. Logged at WARN when the cause"
          + " changes.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  TlsMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
