package io.whence.ops;

import java.util.List;

/** The metrics of the access policy and the audit log. */
enum AccessMetric implements Metric {
  POLICY_RELOAD_FAILING(
      "whence.policy.reload.failing",
      Kind.GAUGE,
      "1 while the policy file is invalid or unreadable, so that an earlier version is in force."),
  FAILING_ISSUERS(
      "whence.oidc.failing.issuers",
      Kind.GAUGE,
      "OIDC issuers whose signing keys could not be loaded at the latest attempt."),
  AUDIT_WRITE_FAILURES(
      "whence.audit.write.failures",
      Kind.COUNTER,
      "Audit events that went to the server log because the audit file could not be written.");

  @SuppressWarnings("ImmutableEnumChecker") // A record of strings whose list never changes.
  private final Spec spec;

  AccessMetric(String name, Kind kind, String meaning) {
    spec = new Spec(name, kind, meaning, List.of());
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
