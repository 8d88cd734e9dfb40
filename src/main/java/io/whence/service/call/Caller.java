package io.whence.service.call;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client of a call. Thread safety: immutable.
 *
 * @param address the remote address, or null if unknown
 * @param connection holds the client's quotas
 */
public record Caller(@Nullable SocketAddress address, Connection connection, CallTrace trace) {

  public Caller(@Nullable SocketAddress address, Connection connection) {
    this(address, connection, CallTrace.NONE);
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
