package io.whence.service.access;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import java.util.function.Supplier;

/**
 * A call to authorize.
 *
 * @param address formats the remote address, which only audit events need
 * @param requestId the {@code x-request-id} header, or empty
 */
public record AccessRequest(
    String rpc,
    Permission permission,
    Kind kind,
    Credentials credentials,
    Supplier<String> address,
    String requestId) {
  /** A read-only server rejects mutations. Streams are authorized again while they run. */
  public enum Kind {
    QUERY,
    MUTATION,
    STREAM
  }
}
