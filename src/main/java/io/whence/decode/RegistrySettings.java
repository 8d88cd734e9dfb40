package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * The URLs and credentials of a Schema Registry, read from the properties of Confluent's Java
 * clients. Error messages never contain property values, because even a URL can contain a password.
 * Immutable.
 */
public final class RegistrySettings {
  private static final String PREFIX = "schema.registry.";
  private static final String USER_INFO = "basic.auth.user.info";
  private static final String BASIC_SOURCE = "basic.auth.credentials.source";
  private static final String TOKEN = "bearer.auth.token";
  private static final String BEARER_SOURCE = "bearer.auth.credentials.source";
  private static final String USE_ID = "apicurio.registry.use-id";
  private static final Pattern APICURIO_API = Pattern.compile("/apis/(ccompat|registry)/v\\d+$");
  private static final Map<String, String> BEARER_HEADERS =
      Map.of(
          "bearer.auth.logical.cluster", "target-sr-cluster",
          "bearer.auth.identity.pool.id", "Confluent-Identity-Pool-Id");
  private static final Set<String> PROPERTY_NAMES =
      Set.of("url", USER_INFO, BASIC_SOURCE, TOKEN, BEARER_SOURCE, USE_ID);
  private static final ConfigDef SSL = new ConfigDef().withClientSslSupport();

  /** The base URLs of the registry's instances, without credentials or a trailing slash. */
  final List<String> urls = new ArrayList<>();

  final Map<String, String> headers = new HashMap<>();

  /** Empty if connections use the JVM's default trust store and no client certificate. */
  final Optional<SSLSocketFactory> tls;

  final ApicurioIds apicurioIds;

  private RegistrySettings(Map<String, String> settings) {
    for (String url : settings.getOrDefault("url", "").split(",", -1)) {
      addUrl(url.strip());
    }
    apicurioIds = apicurioIds(urls, settings.getOrDefault(USE_ID, ""));
    requireSupportedCredentialsSource(settings, BASIC_SOURCE, "URL", "USER_INFO");
    requireSupportedCredentialsSource(settings, BEARER_SOURCE, "STATIC_TOKEN");
    Optional.ofNullable(settings.get(USER_INFO)).ifPresent(this::setBasicAuth);
    Optional.ofNullable(settings.get(TOKEN))
        .ifPresent(token -> putHeader("Authorization", "Bearer " + token, TOKEN));
    BEARER_HEADERS.forEach(
        (key, name) ->
            Optional.ofNullable(settings.get(key)).ifPresent(value -> putHeader(name, value, key)));
    tls =
        settings.keySet().stream().anyMatch(SSL.names()::contains)
            ? Optional.of(socketFactory(settings))
            : Optional.empty();
  }

  /** Returns whether a key in a client properties file configures the registry instead of Kafka. */
  public static boolean isRegistryProperty(String key) {
    String name = key.startsWith(PREFIX) ? key.substring(PREFIX.length()) : key;
    if (name.equals("url") || SSL.names().contains(name)) {
      return key.startsWith(PREFIX);
    }
    return PROPERTY_NAMES.contains(name) || BEARER_HEADERS.containsKey(name);
  }

  /**
   * Reads the Schema Registry settings from client properties, and loads the configured key store
   * and trust store.
   *
   * @param url overrides {@code schema.registry.url}
   * @return the settings, or empty if no URL is configured
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static Optional<RegistrySettings> of(Optional<String> url, Map<String, ?> properties) {
    if (url.isEmpty() && !properties.containsKey(PREFIX + "url")) {
      return Optional.empty();
    }
    try {
      Map<String, String> settings = new HashMap<>();
      // AbstractConfig resolves references to Kafka's config providers.
      new AbstractConfig(new ConfigDef(), properties, false)
          .originals()
          .forEach(
              (key, value) -> {
                if (isRegistryProperty(key)) {
                  settings.put(key.replace(PREFIX, ""), String.valueOf(value).strip());
                }
              });
      url.ifPresent(overrideUrl -> settings.put("url", overrideUrl));
      return Optional.of(new RegistrySettings(settings));
    } catch (KafkaException e) {
      throw new IllegalArgumentException(
          "cannot load the Schema Registry settings: " + e.getMessage(), e);
    }
  }

  /**
   * Like {@link #of}, for settings that replace these while schemas remain cached.
   *
   * @throws IllegalArgumentException also if they name another registry or lack the credentials
   */
  public RegistrySettings next(Optional<String> url, Map<String, ?> properties) {
    RegistrySettings next = of(url, properties).orElse(null);
    if (next == null || !next.urls.equals(urls) || next.apicurioIds != apicurioIds) {
      throw new IllegalArgumentException(
          "the URL or " + USE_ID + " has changed; restore it, or restart the server");
    }
    if ((next.headers.isEmpty() && !headers.isEmpty()) || (next.tls.isEmpty() && tls.isPresent())) {
      throw new IllegalArgumentException(
          "the credentials are missing; restore them, or restart the server");
    }
    return next;
  }

  /** Returns the base URL of Apicurio's own API. Apicurio 2 and 3 both serve this version. */
  static String apicurioUrl(String url) {
    return APICURIO_API.matcher(url).replaceFirst("/apis/registry/v2");
  }

  private static ApicurioIds apicurioIds(List<String> urls, String useId) {
    if (!urls.stream().allMatch(APICURIO_API.asPredicate())) {
      return ApicurioIds.NONE;
    }
    return switch (useId) {
      case "" -> ApicurioIds.DEFAULT;
      case "globalId" -> ApicurioIds.GLOBAL;
      case "contentId" -> ApicurioIds.CONTENT;
      default -> throw new IllegalArgumentException(USE_ID + " must be globalId or contentId");
    };
  }

  private void addUrl(String text) {
    try {
      URI url = new URI(text);
      // Docker Compose host names can contain underscores, for which URI reports no host.
      String authority = String.valueOf(url.getAuthority());
      int at = authority.lastIndexOf('@');
      String address = authority.substring(at + 1);
      if (text.matches("(?i)https?://[^/?#]+[^?#]*")
          && address.matches("([\\w.-]+|\\[[\\w:.%]+])(:\\d{1,5})?")
          && !url.getRawPath().contains("@")) {
        if (at >= 0) {
          setBasicAuth(authority.substring(0, at));
        }
        // Apicurio's clients are configured with the URL of its own API.
        String path =
            url.getRawPath()
                .replaceFirst("/+$", "")
                .replaceFirst("/apis/registry/v\\d+$", "/apis/ccompat/v7");
        urls.add(url.getScheme() + "://" + address + path);
        return;
      }
    } catch (URISyntaxException e) {
      // The exception is dropped, because its message contains the URL.
    }
    throw new IllegalArgumentException(
        "the Schema Registry URL is invalid; expected a URL such as https://registry:8081, with"
            + " special characters in a password percent-encoded");
  }

  private void setBasicAuth(String userInfo) {
    if (!userInfo.contains(":")) {
      throw new IllegalArgumentException(USER_INFO + " must be USER:PASSWORD");
    }
    headers.put(
        "Authorization", "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8)));
  }

  private void putHeader(String name, String value, String key) {
    if (!value.matches("[ -~]+")) {
      throw new IllegalArgumentException(key + " must be printable ASCII on one line");
    }
    headers.put(name, value);
  }

  private static void requireSupportedCredentialsSource(
      Map<String, String> settings, String key, String... supported) {
    if (!List.of(supported).contains(settings.getOrDefault(key, supported[0]))) {
      throw new IllegalArgumentException(
          "%s must be %s; set the credentials in %s or %s"
              .formatted(key, String.join(" or ", supported), USER_INFO, TOKEN));
    }
  }

  /** Accepts the same JKS, PKCS12 and PEM settings as Kafka's clients. */
  private static SSLSocketFactory socketFactory(Map<String, String> settings) {
    if ("".equals(settings.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG))) {
      throw new IllegalArgumentException(
          PREFIX
              + SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG
              + " cannot be empty; use a host name that the registry's certificate contains");
    }
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(SSL.parse(settings));
      return factory.sslContext().getSocketFactory();
    }
  }
}
