package io.whence.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the web console's static files from the class path, never from the working directory. It
 * blocks on I/O, so it must not run on an event loop. Thread-safe.
 */
final class ConsoleFiles {
  private static final Pattern PATH =
      Pattern.compile("/console/(?:[a-z-]+/)?[a-z][a-z.-]*\\.(html|js|css|svg)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  private record Asset(Buffer content, String etag) {}

  private final Map<String, Asset> assets = new ConcurrentHashMap<>();

  void handle(RoutingContext route) {
    String path =
        route.normalizedPath().equals("/") ? "/console/index.html" : route.normalizedPath();
    Matcher pathMatcher = PATH.matcher(path);
    Asset asset = pathMatcher.matches() ? assets.computeIfAbsent(path, ConsoleFiles::load) : null;
    HttpServerResponse response = route.response();
    if (asset == null) {
      response.setStatusCode(404).end();
      return;
    }
    response.putHeader("Cache-Control", "no-cache").putHeader("ETag", asset.etag());
    if (asset.etag().equals(route.request().getHeader("If-None-Match"))) {
      response.setStatusCode(304).end();
    } else {
      response
          .putHeader("Content-Type", TYPES.get(pathMatcher.group(1)) + "; charset=utf-8")
          .end(asset.content());
    }
  }

  private static @Nullable Asset load(String path) {
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(path)) {
      if (in == null) {
        return null;
      }
      byte[] bytes = in.readAllBytes();
      return new Asset(Buffer.buffer(bytes), "\"" + UUID.nameUUIDFromBytes(bytes) + "\"");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
