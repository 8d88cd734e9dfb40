package io.whence.auth;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One issuer in the {@code oidc} section of an access policy.
 *
 * @param qualifier {@code @NAME} for a named issuer, or empty. It appears in the issuer's principal
 *     names, as in {@code oidc@NAME:alice}, so one issuer cannot impersonate the users or roles of
 *     another.
 * @param keysFile a JWK set that replaces OIDC discovery, or null
 */
record OidcSettings(
    String qualifier,
    String issuer,
    List<String> audiences,
    String nameClaim,
    List<String> rolesClaims,
    @Nullable Path keysFile) {
  /**
   * Returns the URL, or throws {@link IllegalArgumentException} unless it uses HTTPS (or HTTP on
   * loopback) and contains no credentials.
   */
  static String requireSecureUrl(String url) {
    URI uri = URI.create(url);
    String host = uri.getHost();
    boolean loopback = host != null && host.matches("localhost|127(\\.\\d+){3}|\\[::1]");
    boolean secure =
        "https".equals(uri.getScheme()) || (loopback && "http".equals(uri.getScheme()));
    if (host == null || uri.getUserInfo() != null || !secure) {
      throw new IllegalArgumentException("the URL must use https and contain no password");
    }
    return url;
  }
}
