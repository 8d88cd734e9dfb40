package io.whence.http;

import io.netty.util.NetUtil;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.access.AccessControl;
import java.util.List;

/**
 * Prevents other websites from calling the API through a visitor's browser, which may have access
 * to an internal network or hold a client certificate. Checking the Host header blocks DNS
 * rebinding. IP addresses are always accepted as the host, because DNS rebinding requires a host
 * name. Checking the Origin header blocks cross-site requests. Immutable.
 */
record BrowserGuard(List<String> allowedHosts, AccessControl access) {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; connect-src 'self'";

  void check(RoutingContext route) {
    route
        .response()
        .putHeader("Content-Security-Policy", contentSecurityPolicy())
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Cross-Origin-Resource-Policy", "same-origin")
        .putHeader("Referrer-Policy", "same-origin")
        .putHeader("Cache-Control", "no-store");
    HostAndPort authority = route.request().authority();
    if (authority == null || !isAllowed(authority.host())) {
      reject(route, "this host name is not allowed; add it to whence.http.allowed-hosts");
    } else if (!isSameOrigin(route.request(), authority)) {
      reject(route, "cross-origin requests are not allowed; a proxy must preserve the Host header");
    } else {
      route.next();
    }
  }

  /** Returns a policy that lets the web console contact only this server and its OAuth issuer. */
  private String contentSecurityPolicy() {
    return access
        .consoleClient()
        .map(client -> POLICY + " " + String.join(" ", client.origins()))
        .orElse(POLICY);
  }

  private boolean isAllowed(String host) {
    return host.equalsIgnoreCase("localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || allowedHosts.stream().map(String::strip).anyMatch(host::equalsIgnoreCase);
  }

  /**
   * Returns whether every Origin header matches the requested host and port. A plaintext request
   * may have an HTTPS origin, because a proxy may have terminated TLS.
   */
  private static boolean isSameOrigin(HttpServerRequest request, HostAndPort authority) {
    String hostAndPort = authority.host() + (authority.port() < 0 ? "" : ":" + authority.port());
    return request.headers().getAll("Origin").stream()
        .allMatch(
            origin ->
                origin.equalsIgnoreCase("https://" + hostAndPort)
                    || (!request.isSSL() && origin.equalsIgnoreCase("http://" + hostAndPort)));
  }

  private static void reject(RoutingContext route, String message) {
    route.request().resume();
    ConnectErrors.send(route.response(), WhenceException.of(ErrorReason.ACCESS_DENIED, message));
  }
}
