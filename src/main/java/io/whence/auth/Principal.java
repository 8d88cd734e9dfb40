package io.whence.auth;

import java.util.List;

/**
 * An authenticated caller. Each kind of credential has its own name prefix, so that one kind cannot
 * impersonate another.
 *
 * @param aliases other names that grants can match: OIDC roles, or a SPIFFE certificate's subject
 * @param expiresAtMs when the credential expires, in epoch milliseconds
 */
public record Principal(String name, List<String> aliases, long expiresAtMs) {
  static final long NEVER = Long.MAX_VALUE;
  public static final Principal ANONYMOUS = new Principal("anonymous", List.of(), NEVER);

  public Principal {
    aliases = List.copyOf(aliases);
  }

  boolean matches(NamePatterns patterns) {
    return patterns.matches(name) || aliases.stream().anyMatch(patterns::matches);
  }
}
