package io.whence.service.access;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import java.util.function.Supplier;

/**
 * The details of an RPC call that are needed to authenticate and authorize it.
 *
 * @param address supplies the remote address as text; it is computed lazily because only audit
 *     events need it
 * @param requestId the {@code x-request-id} header, or empty
 */
public record AccessRequest(
    String rpc,
    Permission permission,
    Kind kind,
    Credentials credentials,
    Supplier<String> address,
    String requestId) {
  /**
   * The kind of call. A read-only server rejects mutations, and a stream is reauthorized
   * periodically while it is open.
   */
  public enum Kind {
    QUERY,
    MUTATION,
    STREAM
  }
}
