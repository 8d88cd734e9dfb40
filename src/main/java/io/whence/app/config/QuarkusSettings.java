package io.whence.app.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/** Finds Quarkus settings that do not work as usual, because Whence builds its own gRPC server. */
final class QuarkusSettings {
  /**
   * The ordinal of the packaged application.properties. Configuration sources that the operator
   * provides have higher ordinals.
   */
  private static final int PACKAGED_ORDINAL = 250;

  // The dots in these patterns are deliberately unescaped, so that they also match dashes and the
  // underscores in environment variable names.
  private static final Pattern IGNORED =
      Pattern.compile("(?i)quarkus.grpc.server.(host|port|ssl..+|netty..+)");
  private static final Pattern OVERRIDING =
      Pattern.compile(
          "(?i)quarkus.grpc.server.(max.inbound..+|handshake.timeout|transport.security..+)");
  private static final Pattern HTTP_ONLY =
      Pattern.compile("(?i)quarkus.http.auth.(permission|policy)..+");

  private QuarkusSettings() {}

  static List<String> warnings(Config config) {
    Map<String, String> warnings = new TreeMap<>();
    for (String name : config.getPropertyNames()) {
      // Normalize the name, because each environment variable is listed under several spellings.
      String key = name.toLowerCase(Locale.ROOT).replaceAll("[_-]", ".");
      warningText(name)
          .filter(effect -> isFromOperator(config.getConfigValue(name)))
          .ifPresent(effect -> warnings.put(key, name + " " + effect));
    }
    return List.copyOf(warnings.values());
  }

  /**
   * Returns whether the operator set the value, as opposed to a default or a value from the
   * packaged application.properties.
   */
  static boolean isFromOperator(ConfigValue value) {
    return value.getSourceOrdinal() > PACKAGED_ORDINAL;
  }

  private static Optional<String> warningText(String name) {
    if (IGNORED.matcher(name).matches()) {
      return Optional.of("is ignored; use the whence.grpc.* settings");
    }
    if (OVERRIDING.matcher(name).matches()) {
      return Optional.of(
          "overrides Whence's own value without validation; use the whence.grpc.* settings");
    }
    return HTTP_ONLY.matcher(name).matches()
        ? Optional.of("does not protect the gRPC port")
        : Optional.empty();
  }
}
