package io.whence.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Serves the schemas of a baseline's records. They are stored with the baseline, because
 * regenerating the decoder's fixtures changes their IDs.
 */
final class RecordedRegistry implements AutoCloseable {
  /**
   * The member of a stored Protobuf schema that replaces its text for {@code format=serialized}.
   */
  static final String SERIALIZED = "serialized";

  private final JsonObject responsesByPath;
  private final HttpServer server;

  RecordedRegistry(Path file) throws IOException {
    responsesByPath = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    JsonObject stored = responsesByPath.getAsJsonObject(exchange.getRequestURI().getRawPath());
    if (stored == null) {
      respond(exchange, 404, "{\"error_code\":40403,\"message\":\"Schema not found\"}");
      return;
    }
    JsonObject response = stored.deepCopy();
    JsonElement serialized = response.remove(SERIALIZED);
    if (serialized != null && exchange.getRequestURI().toString().contains("format=serialized")) {
      response.add("schema", serialized);
    }
    respond(exchange, 200, response.toString());
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
