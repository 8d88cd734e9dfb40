package io.whence.auth;

import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The unverified credentials of a request. If a header is repeated, its values are joined with
 * commas.
 *
 * @param authorization the {@code authorization} header, or empty
 * @param forwardedCertificate the {@code x-forwarded-client-cert} header, or empty
 * @param tls the TLS session, or null on a plaintext connection
 * @param address the remote address, or null if unknown
 */
public record Credentials(
    String authorization,
    String forwardedCertificate,
    @Nullable SSLSession tls,
    @Nullable SocketAddress address) {
  public static final Credentials NONE = new Credentials("", "", null, null);

  /** Keeps the token out of logs. */
  @Override
  public String toString() {
    return "Credentials[redacted]";
  }
}
