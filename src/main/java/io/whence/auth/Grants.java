package io.whence.auth;

import java.util.stream.Stream;

/**
 * The access policy grants that apply to one principal. Access is denied unless a grant allows it.
 * Immutable.
 */
public final class Grants {
  private final Grant[] grants;

  Grants(Stream<Grant> grants) {
    this.grants = grants.toArray(Grant[]::new);
  }

  public boolean allows(Permission permission, Resource resource) {
    for (Grant grant : grants) {
      if (grant.appliesTo(permission, resource.source())
          && grant.patterns(resource.type()).matches(resource.name())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the permission is granted on at least one resource. */
  public boolean allowsAny(Permission permission) {
    for (Grant grant : grants) {
      if (grant.permissions().contains(permission)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the principal has the {@code lookup} permission on every topic of a source, or
   * on every group, depending on {@code type}.
   */
  public boolean allowsLookupOnAll(Resource.Type type, String source) {
    return Stream.of(grants)
        .anyMatch(
            grant ->
                grant.appliesTo(Permission.LOOKUP, source) && grant.patterns(type).matchesAll());
  }
}
