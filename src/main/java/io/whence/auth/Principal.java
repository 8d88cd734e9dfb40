package io.whence.auth;

import java.util.List;

/**
 * An authenticated caller. Each kind of credential has its own name prefix, such as {@code token:}
 * or {@code oidc:}, so that names from different kinds cannot collide.
 *
 * @param aliases other names that grants can match: OIDC roles, or a certificate's subject
 * @param expiresAtMs when the credential expires, in epoch milliseconds
 * @param denialHint text added to permission-denied errors to explain why the credential has no
 *     roles; empty if there is nothing to explain
 */
public record Principal(String name, List<String> aliases, long expiresAtMs, String denialHint) {
  static final long NEVER_EXPIRES = Long.MAX_VALUE;
  public static final Principal ANONYMOUS = new Principal("anonymous", List.of(), NEVER_EXPIRES);

  public Principal {
    aliases = List.copyOf(aliases);
  }

  public Principal(String name, List<String> aliases, long expiresAtMs) {
    this(name, aliases, expiresAtMs, "");
  }

  boolean matches(NamePatterns patterns) {
    return patterns.matches(name) || aliases.stream().anyMatch(patterns::matches);
  }

  /** Estimates the heap of a cache entry for this principal. */
  int heapBytes() {
    return 300
        + name.length()
        + denialHint.length()
        + aliases.stream().mapToInt(alias -> 48 + alias.length()).sum();
  }
}
