package io.whence.auth;

import java.util.Locale;

/** An action that a policy can grant. */
public enum Permission {
  LOOKUP,
  READ_RECORDS,
  COMMIT,
  RESET,
  WRITE,
  ADMIN;

  /** Every permission includes {@code lookup}, and {@code reset} includes {@code commit}. */
  boolean includes(Permission other) {
    return other == this || other == LOOKUP || (this == RESET && other == COMMIT);
  }

  /** Returns the name used in policy files and errors. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
