package io.whence.app.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/**
 * Where the HTTP API and the console are served. By default, they are served only on loopback and
 * only if gRPC requires no client certificate, so that they cannot be used to bypass TLS.
 */
public enum HttpExposure {
  NONE,
  HTTP_PORT,
  TLS_PORT,
  /** The API was enabled on an address that requires encryption, so the server must not start. */
  NEEDS_TLS;

  /**
   * Determines where the HTTP API and the console are served. {@code httpHost} is the address that
   * the HTTP port actually listens on, which can differ from {@code http.host()} if {@code
   * quarkus.http.host} is set.
   */
  public static HttpExposure of(GrpcConfig grpc, HttpConfig http, String httpHost) {
    return switch (http.api()) {
      case OFF -> NONE;
      case AUTO ->
          isLoopback(grpc.host()) && isLoopback(httpHost) && grpc.tls().clientCa().isEmpty()
              ? HTTP_PORT
              : NONE;
      case ON -> {
        if (grpc.tls().certificate().isPresent()) {
          yield TLS_PORT;
        }
        if (isLoopback(httpHost) || grpc.allowPlaintext()) {
          yield HTTP_PORT;
        }
        yield NEEDS_TLS;
      }
    };
  }

  private static boolean isLoopback(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
