package io.whence.service.access;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import java.util.function.Supplier;

/**
 * A call to authorize.
 *
 * @param address supplies the remote address as text; it is lazy because only audit events need it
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
