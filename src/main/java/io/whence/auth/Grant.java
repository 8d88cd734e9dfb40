package io.whence.auth;

import java.util.Set;

/**
 * One entry in the {@code grants} section of an access policy. {@code permissions} contains both
 * the explicitly granted and the implied permissions. For example, {@code reset} implies {@code
 * commit}.
 */
record Grant(
    NamePatterns principals,
    Set<Permission> permissions,
    NamePatterns sources,
    NamePatterns topics,
    NamePatterns groups) {
  boolean appliesTo(Permission permission, String source) {
    return permissions.contains(permission) && sources.matches(source);
  }

  NamePatterns patterns(Resource.Type type) {
    return switch (type) {
      case SOURCE -> sources;
      case TOPIC -> topics;
      case GROUP -> groups;
    };
  }
}
