package io.whence.auth;

import java.util.Set;

/**
 * One entry of a policy's {@code grants}. {@code permissions} contains the listed permissions and
 * those that they imply, such as {@code commit} for {@code reset}.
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
