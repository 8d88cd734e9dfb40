package io.whence.auth;

import java.net.URI;

/** The {@code oidc} section of a policy. */
record OidcSettings(String issuer, String audience, String nameClaim, String rolesClaim) {
  /** Returns the URL if signing keys can safely be fetched from it. */
  static String secureUrl(String url) {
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
