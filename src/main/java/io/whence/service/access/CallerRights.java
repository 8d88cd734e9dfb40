package io.whence.service.access;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import java.util.List;
import java.util.Optional;

/**
 * Reports which permissions a caller has, so that the web console can disable the controls for
 * actions that would be denied. These queries are not audited, and every actual call is still
 * authorized separately. Thread-safe.
 */
public final class CallerRights {
  private final CallAccess access;
  private final boolean readOnly;

  CallerRights(CallAccess access, boolean readOnly) {
    this.access = access;
    this.readOnly = readOnly;
  }

  public String principal() {
    return access.principalName();
  }

  /** Returns whether the server rejects every change, whatever the policy grants. */
  public boolean isReadOnly() {
    return readOnly;
  }

  /**
   * Returns the denial message for the first resource on which the caller lacks the permission, or
   * empty if there is none.
   */
  public Optional<String> denial(Permission permission, List<Resource> resources) {
    return resources.stream()
        .filter(resource -> !access.allows(permission, resource))
        .findFirst()
        .map(resource -> access.denialMessage(permission, CallAccess.describe(resource)));
  }
}
