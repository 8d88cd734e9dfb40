package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;

/**
 * Fetches schemas with blocking HTTP requests. To protect the credentials, it does not follow
 * redirects or include response bodies in error messages. Thread-safe.
 */
final class RegistryClient {
  static final int MAX_RESPONSE_BYTES = 4 << 20;
  static final String APICURIO_INFO = "/system/info";
  private static final int TIMEOUT_MS = 5_000;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_RETRIES = 3;
  private static final long FIRST_RETRY_DELAY_MS = 250;
  private static final long MAX_RETRY_DELAY_MS = 2_000;

  /** Matches Apicurio's errors for missing objects, but not the plain one for a wrong URL. */
  private static final Pattern MISSING_ARTIFACT = Pattern.compile("\\wNotFoundException");

  private final RegistrySettings settings;

  private record Response(int status, String body, String retryAfter) {
    JsonElement json() {
      try {
        return JsonParser.parseString(body);
      } catch (JsonParseException e) {
        return JsonNull.INSTANCE;
      }
    }

    JsonObject object() {
      return json() instanceof JsonObject object ? object : new JsonObject();
    }
  }

  RegistryClient(RegistrySettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the schema at a path, or empty if the registry has no such schema. A path of Apicurio's
   * own API returns the same fields as the others.
   *
   * @throws WhenceException {@code REGISTRY_UNAVAILABLE} if every URL fails
   * @throws UncheckedIOException if the registry works but cannot return this schema
   */
  Optional<JsonObject> get(String path) {
    boolean apicurio = path.startsWith("/ids/") || path.startsWith("/groups/");
    List<String> failures = new ArrayList<>();
    for (String url : settings.urls) {
      try {
        if (path.equals(APICURIO_INFO)) {
          return Optional.of(getSystemInfo(url));
        }
        return apicurio ? getArtifact(url, path) : getSchema(url, path);
      } catch (IOException | IllegalArgumentException e) {
        failures.add(url + ": " + describe(e));
      }
    }
    throw WhenceException.of(
        ErrorReason.REGISTRY_UNAVAILABLE,
        "cannot fetch %s from the Schema Registry at %s"
            .formatted(path.replaceFirst("\\?.*", ""), String.join(", or at ", failures)));
  }

  private Optional<JsonObject> getSchema(String url, String path) throws IOException {
    Response response = requestWithRetries(url + path);
    JsonObject body = response.object();
    if (response.status() == 200 && body.has("schema")) {
      if (settings.apicurioIds != ApicurioIds.NONE && path.startsWith("/schemas/ids/")) {
        restoreGroups(url, path.replaceFirst("\\D+(\\d+).*", "$1"), body);
      }
      return Optional.of(body);
    }
    // The registry reports an unknown subject, version or schema with a five-digit error code. A
    // plain 404 means that the base URL is wrong.
    if (response.status() == 404 && String.valueOf(body.get("error_code")).matches("404\\d\\d")) {
      return Optional.empty();
    }
    throw unexpected(url, response.status());
  }

  /**
   * Replaces a schema's references with those of Apicurio's own API, because its Confluent API
   * omits their groups. That API uses content IDs, or global IDs in its legacy mode.
   */
  private void restoreGroups(String url, String id, JsonObject schema) throws IOException {
    if (schema.get("references") instanceof JsonArray references && !references.isEmpty()) {
      for (String kind : List.of("/ids/contentIds/", "/ids/globalIds/")) {
        String artifact = RegistrySettings.apicurioUrl(url) + kind + id;
        if (requestWithRetries(artifact).body().equals(schema.get("schema").getAsString())
            && requestWithRetries(artifact + "/references").json() instanceof JsonArray grouped
            && !grouped.isEmpty()) {
          schema.add("references", grouped);
          return;
        }
      }
    }
  }

  /** Fetches Apicurio's version, which a proxy may hide. Throws only for a temporary failure. */
  private JsonObject getSystemInfo(String url) throws IOException {
    Response response = requestWithRetries(RegistrySettings.apicurioUrl(url) + APICURIO_INFO);
    if (response.status() == TOO_MANY_REQUESTS || response.status() >= 500) {
      throw new UnexpectedResponseException("HTTP " + response.status() + "; retry later");
    }
    return response.object();
  }

  private Optional<JsonObject> getArtifact(String url, String path) throws IOException {
    String artifact = RegistrySettings.apicurioUrl(url) + path;
    Response content = requestWithRetries(artifact);
    if (content.status() == 404 && MISSING_ARTIFACT.matcher(content.body()).find()) {
      return Optional.empty();
    } else if (content.status() != 200) {
      throw unexpected(url, content.status());
    }
    // Old versions do not have references.
    Response references = requestWithRetries(artifact + "/references");
    if (references.status() != 200 && references.status() != 404) {
      throw unexpected(url, references.status());
    }
    JsonObject schema = new JsonObject();
    schema.addProperty("schema", content.body());
    schema.addProperty("schemaType", SchemaText.typeOf(content.body()));
    schema.add("references", references.json());
    return Optional.of(schema);
  }

  /**
   * Returns the failure of the whole registry. If the registry only rejects one schema and serves
   * other requests, this throws instead, so that only the records of that schema fail.
   */
  private IOException unexpected(String url, int status) throws IOException {
    if ((status == 422 || status == 500) && request(url + "/schemas/types").status() == 200) {
      String cause = "the registry fails to return it (HTTP " + status + "); see its log";
      throw status == 500 ? new InternalErrorException(cause) : unusableSchema(cause);
    }
    return new UnexpectedResponseException("HTTP " + status + remedy(status));
  }

  private static UncheckedIOException unusableSchema(String cause) {
    return new UncheckedIOException(new IOException(cause));
  }

  private Response requestWithRetries(String url) throws IOException {
    Response response = request(url);
    for (int retry = 0; retry < MAX_RETRIES && response.status() == TOO_MANY_REQUESTS; retry++) {
      Integer seconds = Ints.tryParse(response.retryAfter());
      long delayMs = seconds == null ? FIRST_RETRY_DELAY_MS << retry : seconds * 1_000L;
      try {
        Thread.sleep(Math.max(0, Math.min(delayMs, MAX_RETRY_DELAY_MS)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
      response = request(url);
    }
    return response;
  }

  private Response request(String url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    if (connection instanceof HttpsURLConnection https) {
      settings.tls.ifPresent(https::setSSLSocketFactory);
    }
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json, */*;q=0.1");
    settings.headers.forEach(connection::setRequestProperty);
    int status = connection.getResponseCode();
    try (InputStream input =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] body = input == null ? new byte[0] : input.readNBytes(MAX_RESPONSE_BYTES);
      if (status == 200 && input != null && input.read() >= 0) {
        throw unusableSchema("the registry's response exceeds " + MAX_RESPONSE_BYTES + " bytes");
      }
      return new Response(
          status,
          new String(body, UTF_8),
          String.valueOf(connection.getHeaderField("Retry-After")));
    }
  }

  private static String remedy(int status) {
    if (status == 401 || status == 403) {
      return "; check basic.auth.user.info or bearer.auth.token, and its permissions";
    }
    return status == TOO_MANY_REQUESTS || status >= 500
        ? "; retry later"
        : " without a schema; check that the URL is the registry's base URL";
  }

  private static String describe(Exception failure) {
    if (failure instanceof UnexpectedResponseException) {
      return String.valueOf(failure.getMessage());
    }
    return (failure instanceof UnknownHostException ? "unknown host" : failure.getMessage())
        + (failure instanceof SSLException
            ? "; check the schema.registry.ssl.* settings"
            : "; check the URL and that the registry is running");
  }

  /** Thrown for an HTTP 500 that affects only one schema, and may be temporary. */
  static final class InternalErrorException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    InternalErrorException(String cause) {
      super(cause, new IOException(cause));
    }
  }

  private static final class UnexpectedResponseException extends IOException {
    private static final long serialVersionUID = 1L;

    UnexpectedResponseException(String message) {
      super(message);
    }
  }
}
