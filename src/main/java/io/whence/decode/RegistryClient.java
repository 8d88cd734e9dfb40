package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;

/**
 * Fetches schemas with blocking HTTP requests. To protect the credentials, it does not follow
 * redirects or include response bodies in error messages. Thread-safe.
 */
final class RegistryClient {
  static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final int TIMEOUT_MS = 5_000;

  private final RegistrySettings settings;

  RegistryClient(RegistrySettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the schema at a path, or empty if the registry has no such schema.
   *
   * @throws WhenceException {@code REGISTRY_UNAVAILABLE} if every URL fails
   */
  Optional<JsonObject> get(String path) {
    List<String> failures = new ArrayList<>();
    for (String url : settings.urls) {
      try {
        return request(url + path);
      } catch (IOException | IllegalArgumentException e) {
        failures.add(url + ": " + describe(e));
      }
    }
    throw WhenceException.of(
        ErrorReason.REGISTRY_UNAVAILABLE,
        "cannot fetch %s from the Schema Registry at %s"
            .formatted(path.replaceFirst("\\?.*", ""), String.join(", or at ", failures)));
  }

  private Optional<JsonObject> request(String url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    if (connection instanceof HttpsURLConnection https) {
      settings.tls.ifPresent(https::setSSLSocketFactory);
    }
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    settings.headers.forEach(connection::setRequestProperty);
    int status = connection.getResponseCode();
    JsonObject body;
    try (InputStream input =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      body = input == null ? new JsonObject() : parse(input);
    }
    if (status == 200 && body.has("schema")) {
      return Optional.of(body);
    }
    // The registry reports an unknown subject, version or schema with a five-digit error code. A
    // plain 404 means that the base URL is wrong.
    if (status == 404 && String.valueOf(body.get("error_code")).matches("404\\d\\d")) {
      return Optional.empty();
    }
    throw new UnexpectedResponseException("HTTP " + status + remedy(status));
  }

  private static JsonObject parse(InputStream input) throws IOException {
    byte[] bytes = input.readNBytes(MAX_RESPONSE_BYTES);
    if (input.read() >= 0) {
      throw new UnexpectedResponseException(
          "the response exceeds " + MAX_RESPONSE_BYTES + " bytes");
    }
    try {
      JsonElement body = JsonParser.parseString(new String(bytes, UTF_8));
      return body.isJsonObject() ? body.getAsJsonObject() : new JsonObject();
    } catch (JsonParseException e) {
      return new JsonObject();
    }
  }

  private static String remedy(int status) {
    if (status == 401 || status == 403) {
      return "; check basic.auth.user.info or bearer.auth.token, and its permissions";
    }
    return status == 429 || status >= 500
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

  private static final class UnexpectedResponseException extends IOException {
    private static final long serialVersionUID = 1L;

    UnexpectedResponseException(String message) {
      super(message);
    }
  }
}
