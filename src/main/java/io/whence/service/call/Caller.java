package io.whence.service.call;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import io.whence.service.access.AccessRequest;
import io.whence.service.access.PeerIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client of a call. Immutable.
 *
 * @param address the remote address, or null if unknown
 * @param connection the client's connection, which tracks its quota usage
 * @param requestId the {@code x-request-id} header for the audit log, or empty
 * @param peer the identity of the calling Whence node, or null for an ordinary client; set only by
 *     {@link Dispatcher#authenticatePeer}
 */
public record Caller(
    @Nullable SocketAddress address,
    Connection connection,
    CallTrace trace,
    Credentials credentials,
    String requestId,
    @Nullable PeerIdentity peer) {
  public Caller(
      @Nullable SocketAddress address,
      Connection connection,
      CallTrace trace,
      Credentials credentials,
      String requestId) {
    this(address, connection, trace, credentials, requestId, null);
  }

  public Caller(@Nullable SocketAddress address, Connection connection) {
    this(address, connection, CallTrace.NONE, Credentials.NONE, "");
  }

  /** Returns whether another node forwarded the call. */
  public boolean isPeer() {
    return peer != null;
  }

  /**
   * Returns a copy of this caller that is identified as another Whence node. A connection from
   * another node carries the calls of many clients, so each call gets its own quotas.
   */
  Caller asPeer(PeerIdentity identity) {
    return new Caller(
        address, connection.newWithSameServerCounters(), trace, credentials, requestId, identity);
  }

  public AccessRequest accessRequest(String rpc, Permission permission, AccessRequest.Kind kind) {
    return new AccessRequest(rpc, permission, kind, credentials, this::name, requestId);
  }

  /** Returns the remote host and port, or an empty string if unknown. */
  public String name() {
    SocketAddress remote = address;
    if (remote == null) {
      return "";
    }
    if (remote instanceof InetSocketAddress inetAddress) {
      InetAddress host = inetAddress.getAddress();
      return (host == null ? inetAddress.getHostString() : host.getHostAddress())
          + ":"
          + inetAddress.getPort();
    }
    return remote.toString();
  }
}
