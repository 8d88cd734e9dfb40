package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A loopback stand-in for the read side of the Schema Registry REST API, with the fixtures'
 * schemas. Thread safety: thread-safe.
 */
public final class FakeRegistry implements AutoCloseable {
  public final AtomicInteger requests = new AtomicInteger();

  /** The required Authorization header, if any. */
  public volatile String authorization;

  /** The HTTP status to return for every request, or 0 to respond normally. */
  public volatile int failure;

  volatile boolean serializesProtobuf = true;

  private final Map<String, JsonObject> schemas =
      new ConcurrentHashMap<>(RegistryFixtures.ALL.schemas());
  private final HttpServer server;

  public FakeRegistry() throws IOException {
    this(HttpServer.create());
  }

  FakeRegistry(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  public String url() {
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort();
  }

  public void registerAvro(int id, String schema) {
    JsonObject body = new JsonObject();
    body.addProperty("schema", schema);
    schemas.put("/schemas/ids/" + id, body);
  }

  void registerProtobuf(int id, FileDescriptorProto file) {
    registerAvro(id, Base64.getEncoder().encodeToString(file.toByteArray()));
    schemas.get("/schemas/ids/" + id).addProperty("schemaType", "PROTOBUF");
  }

  private void handle(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    String path = exchange.getRequestURI().getRawPath();
    String receivedAuthorization = exchange.getRequestHeaders().getFirst("Authorization");
    JsonObject schema = schemas.get(path);
    if (failure != 0) {
      exchange.getResponseHeaders().add("Location", url() + path);
      respond(exchange, failure, "{\"message\":\"rejected " + receivedAuthorization + "\"}");
    } else if (authorization != null && !authorization.equals(receivedAuthorization)) {
      respond(
          exchange,
          401,
          "{\"error_code\":401,\"message\":\"rejected " + receivedAuthorization + "\"}");
    } else if (schema == null) {
      int code = path.startsWith("/schemas/") ? 40403 : path.startsWith("/subjects/") ? 40401 : 404;
      respond(exchange, 404, "{\"error_code\":" + code + ",\"message\":\"not found\"}");
    } else {
      String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
      JsonObject body = schema.deepCopy();
      if (String.valueOf(body.get("schemaType")).contains("PROTOBUF")
          && !(serializesProtobuf && query.contains("format=serialized"))) {
        body.addProperty("schema", "syntax = \"proto3\";");
      }
      respond(exchange, 200, body.toString());
    }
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
