package io.whence.ops;

import java.util.List;

/** The metrics of the access policy and the audit log. */
enum AccessMetric implements Metric {
  POLICY_RELOAD_FAILING(
      "whence.policy.reload.failing",
      Kind.GAUGE,
      "1 while the policy file is invalid or unreadable and the last valid policy stays in use."),
  FAILING_ISSUERS(
      "whence.oidc.failing.issuers",
      Kind.GAUGE,
      "OIDC issuers whose signing keys could not be loaded at the latest attempt."),
  AUDIT_WRITE_FAILURES(
      "whence.audit.write.failures",
      Kind.COUNTER,
      "Audit events that went to the server log because the audit file could not be written.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  AccessMetric(String name, Kind kind, String description) {
    spec = new Spec(name, kind, description, List.of());
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
