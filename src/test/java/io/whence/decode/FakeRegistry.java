package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A loopback stand-in for the read side of a schema registry's REST API, with the fixtures'
 * schemas. Thread safety: thread-safe.
 */
public final class FakeRegistry implements AutoCloseable {
  private static final String CCOMPAT = "/apis/ccompat/v7";
  private static final String APICURIO = "/apis/registry/v2";

  /** The product to imitate. Each constant names the source files that its behaviour follows. */
  public enum Profile {
    /**
     * AbstractSchemaRegistry.getSchemaKeyUsingContexts and KafkaSchemaRegistry.get: an ID is looked
     * up under the subject in each context, then in the default context. The response names the
     * qualified subject, and format=serialized returns a file descriptor.
     */
    CONFLUENT,
    /**
     * KarapaceSchemaRegistryController.schemas_get: the subject is ignored. format=serialized fails
     * for many schemas, and here for all.
     */
    KARAPACE,
    /**
     * ccompat SchemasResourceImpl and v2 IdsResourceImpl: the Confluent API takes content IDs and
     * ignores the subject and format. The native API returns content and references separately.
     */
    APICURIO
  }

  public final AtomicInteger requests = new AtomicInteger();

  /** The required Authorization header, if any. */
  public volatile String authorization;

  /** The HTTP status to return for every request, or 0 to respond normally. */
  public volatile int failure;

  /** The number of further requests that get HTTP 429. */
  final AtomicInteger throttledRequests = new AtomicInteger();

  volatile String retryAfter = "0";
  volatile String apicurioVersion = "2.6.5.Final";

  /** The status with which a proxy rejects a path of Apicurio's own API. */
  volatile Map<String, Integer> hiddenPaths = Map.of();

  /** The paths that get HTTP 500. */
  final Set<String> brokenPaths = ConcurrentHashMap.newKeySet();

  /** The schemas by path. A Protobuf schema may have a descriptor in the field "serialized". */
  private final Map<String, JsonObject> schemas = new ConcurrentHashMap<>();

  private final List<Linked> otherContexts = new CopyOnWriteArrayList<>();
  private final Profile profile;
  private final HttpServer server;

  private record Linked(String subject, int id, JsonObject schema) {}

  private record Response(int status, String body) {}

  public FakeRegistry() throws IOException {
    this(Profile.CONFLUENT);
  }

  public FakeRegistry(Profile profile) throws IOException {
    this(profile, HttpServer.create());
  }

  FakeRegistry(HttpServer server) throws IOException {
    this(Profile.CONFLUENT, server);
  }

  private FakeRegistry(Profile profile, HttpServer server) throws IOException {
    this.profile = profile;
    this.server = server;
    RegistryFixtures.ALL.schemas().forEach((path, schema) -> schemas.put(path, asText(schema)));
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Python's serializer registers descriptors, but registries return .proto text by default. */
  private static JsonObject asText(JsonObject fixture) {
    if (!isProtobuf(fixture)) {
      return fixture;
    }
    try {
      String serialized = fixture.get("schema").getAsString();
      String file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized)).getName();
      JsonObject schema = fixture.deepCopy();
      schema.addProperty("serialized", serialized);
      schema.addProperty("schema", Files.readString(Path.of("src/test/resources/registry", file)));
      return schema;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isProtobuf(JsonObject schema) {
    return String.valueOf(schema.get("schemaType")).contains("PROTOBUF");
  }

  public String url() {
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort()
        + (profile == Profile.APICURIO ? CCOMPAT : "");
  }

  /** Returns a schema as the REST API describes it. */
  public static JsonObject schema(String type, String text, JsonObject... references) {
    JsonObject schema = new JsonObject();
    schema.addProperty("schema", text);
    if (!type.equals("AVRO")) {
      schema.addProperty("schemaType", type);
    }
    if (references.length > 0) {
      schema.add("references", new JsonArray());
      List.of(references).forEach(schema.getAsJsonArray("references")::add);
    }
    return schema;
  }

  /** Serves a schema at a path such as /schemas/ids/1, or /ids/globalIds/1 for Apicurio's API. */
  public void register(String path, JsonObject schema) {
    schemas.put(path, schema);
  }

  public void registerAvro(int id, String schema) {
    register("/schemas/ids/" + id, schema("AVRO", schema));
  }

  /** Registers version 1 of a subject in a context such as {@code .dc1}. */
  public void registerInContext(String context, String subject, int id, JsonObject schema) {
    schema.addProperty("subject", ":" + context + ":" + subject);
    otherContexts.add(new Linked(subject, id, schema));
    register("/subjects/:" + context + ":" + subject + "/versions/1", schema);
  }

  void registerProtobuf(int id, FileDescriptorProto file) {
    String serialized = Base64.getEncoder().encodeToString(file.toByteArray());
    register("/schemas/ids/" + id, schema("PROTOBUF", serialized));
  }

  private void handle(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    String path = exchange.getRequestURI().getRawPath();
    String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
    String receivedAuthorization = exchange.getRequestHeaders().getFirst("Authorization");
    Response response;
    if (failure != 0) {
      exchange.getResponseHeaders().add("Location", url() + path);
      response = new Response(failure, "{\"message\":\"rejected " + receivedAuthorization + "\"}");
    } else if (throttledRequests.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
      exchange.getResponseHeaders().add("Retry-After", retryAfter);
      response = error(429, 429, "too many requests");
    } else if (authorization != null && !authorization.equals(receivedAuthorization)) {
      response = error(401, 401, "rejected " + receivedAuthorization);
    } else if (profile != Profile.APICURIO) {
      response = confluentApi(path, query);
    } else if (path.startsWith(APICURIO)) {
      response = apicurioApi(path.substring(APICURIO.length()));
    } else {
      response = confluentApi(path.startsWith(CCOMPAT) ? path.substring(CCOMPAT.length()) : "", "");
    }
    try (exchange) {
      byte[] bytes = response.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private Response confluentApi(String path, String query) {
    List<String> parameters = List.of(query.split("&"));
    JsonObject schema =
        otherContexts.stream()
            .filter(linked -> profile == Profile.CONFLUENT)
            .filter(linked -> path.equals("/schemas/ids/" + linked.id()))
            .filter(linked -> parameters.contains("subject=" + linked.subject()))
            .map(Linked::schema)
            .findFirst()
            .orElse(schemas.get(path));
    if (path.equals("/schemas/types")) {
      return new Response(200, "[\"JSON\",\"AVRO\",\"PROTOBUF\"]");
    } else if (schema == null) {
      int code = path.startsWith("/schemas/") ? 40403 : path.startsWith("/subjects/") ? 40401 : 404;
      return error(404, code, "not found");
    }
    boolean serialize = isProtobuf(schema) && parameters.contains("format=serialized");
    if (brokenPaths.contains(path) || (serialize && profile == Profile.KARAPACE)) {
      return error(500, 50001, "internal error");
    }
    JsonObject body = schema.deepCopy();
    if (serialize && body.has("serialized")) {
      body.add("schema", body.get("serialized"));
    }
    body.remove("serialized");
    return new Response(200, body.toString());
  }

  private Response apicurioApi(String path) {
    if (hiddenPaths.containsKey(path)) {
      return new Response(hiddenPaths.get(path), "");
    } else if (path.equals("/system/info")) {
      return new Response(200, "{\"version\":\"" + apicurioVersion + "\"}");
    }
    JsonObject schema = schemas.get(path.replaceFirst("/references$", ""));
    if (schema == null) {
      return new Response(404, "{\"error_code\":404,\"name\":\"ArtifactNotFoundException\"}");
    }
    return new Response(
        200,
        path.endsWith("/references")
            ? Objects.toString(schema.get("references"), "[]")
            : schema.get("schema").getAsString());
  }

  private static Response error(int status, int code, String message) {
    return new Response(status, "{\"error_code\":" + code + ",\"message\":\"" + message + "\"}");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
