package io.whence.service.call;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import io.whence.service.access.AccessRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client of a call. Thread safety: immutable.
 *
 * @param address the remote address, or null if unknown
 * @param connection holds the client's quotas
 * @param requestId the {@code x-request-id} header for the audit log, or empty
 */
public record Caller(
    @Nullable SocketAddress address,
    Connection connection,
    CallTrace trace,
    Credentials credentials,
    String requestId) {

  public Caller(@Nullable SocketAddress address, Connection connection) {
    this(address, connection, CallTrace.NONE, Credentials.NONE, "");
  }

  AccessRequest accessRequest(String rpc, Permission permission, AccessRequest.Kind kind) {
    return new AccessRequest(rpc, permission, kind, credentials, this::name, requestId);
  }

  /** Returns the remote host and port, or an empty string if unknown. */
  public String name() {
    SocketAddress known = address;
    if (known == null) {
      return "";
    }
    if (known instanceof InetSocketAddress internet) {
      InetAddress host = internet.getAddress();
      return (host == null ? internet.getHostString() : host.getHostAddress())
          + ":"
          + internet.getPort();
    }
    return known.toString();
  }
}
