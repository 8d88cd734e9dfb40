package io.whence.app.server;

import io.netty.handler.codec.http2.Http2Exception;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Replaces the stack trace that gRPC logs for a client's protocol error with one line. Immutable.
 */
final class ConnectionLogFilter implements Filter {
  /** Held here, because an unreferenced logger can be collected along with its filter. */
  private static final Logger CONNECTIONS =
      Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

  static void install() {
    CONNECTIONS.setFilter(new ConnectionLogFilter());
  }

  @Override
  public boolean isLoggable(LogRecord record) {
    if (record.getThrown() instanceof Http2Exception failure) {
      record.setMessage("closed a connection to the gRPC port: " + describe(failure));
      record.setThrown(null);
    }
    return true;
  }

  /** Netty's message is not repeated, because it quotes the client's bytes. */
  private static String describe(Http2Exception failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.startsWith("Unexpected HTTP/1.x request")) {
      return "the client sent HTTP/1; use whence.http.port for the HTTP API, health and metrics";
    }
    // A TLS handshake starts with the bytes 16 03.
    if (message.contains("received bytes: 1603")) {
      return "the client sent TLS; connect without it, or set whence.grpc.tls.certificate";
    }
    return "the client sent invalid HTTP/2 (" + failure.error() + "); use a gRPC client";
  }
}
