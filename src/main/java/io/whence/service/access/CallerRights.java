package io.whence.service.access;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import java.util.List;
import java.util.Optional;

/**
 * Predicts access checks for one caller, so that the console can disable a control before it is
 * used. A prediction is not audited and grants nothing. Thread safety: thread-safe.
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

  /** Returns the reason unless the policy grants the permission on all of the resources. */
  public Optional<String> denial(Permission permission, List<Resource> resources) {
    return resources.stream()
        .filter(resource -> !access.allows(permission, resource))
        .findFirst()
        .map(resource -> access.denialMessage(permission, CallAccess.describe(resource)));
  }
}
