package io.whence.kafka;

import static io.whence.kafka.LibrdkafkaSettings.JAAS;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Validates and normalizes the TLS and SASL settings of a Kafka client. Its warnings and advice
 * never contain secrets.
 */
public final class ClientSecurity {
  private static final String MECHANISM = "sasl.mechanism";
  private static final Set<String> MECHANISMS =
      Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "GSSAPI", "OAUTHBEARER");

  private ClientSecurity() {}

  /**
   * Translates librdkafka settings to their Java client equivalents in place, and warns about
   * settings that have no effect.
   */
  public static void normalize(Map<String, Object> settings, Consumer<String> warnings) {
    if (!settings.containsKey(MECHANISM) && settings.containsKey("sasl.mechanisms")) {
      settings.put(MECHANISM, settings.remove("sasl.mechanisms"));
    }
    String protocol = protocol(settings);
    LibrdkafkaSettings librdkafka = new LibrdkafkaSettings(settings, warnings);
    // Kafka's config providers resolve a ${...} reference later, so the protocol is not yet known.
    // In that case, translate both the SASL and the TLS settings.
    boolean isUnresolvedReference = protocol.contains("${");
    if (isUnresolvedReference || protocol.startsWith("SASL_")) {
      fixMechanism(settings, warnings);
      librdkafka.translateLogin(mechanism(settings));
    } else {
      warnAboutUnusedKeys(settings, "sasl.", "SASL_SSL or SASL_PLAINTEXT", warnings);
    }
    if (isUnresolvedReference || protocol.endsWith("SSL")) {
      librdkafka.translateTls();
    } else {
      warnAboutUnusedKeys(settings, "ssl.", "SSL or SASL_SSL", warnings);
    }
    librdkafka.checkRemaining();
  }

  /** Returns {@code security.protocol} in upper case. */
  public static String protocol(Map<String, Object> settings) {
    return stringSetting(settings, "security.protocol", "PLAINTEXT").toUpperCase(Locale.ROOT);
  }

  /**
   * Returns advice on an incomplete SASL configuration or an encrypted client key. The advice is
   * shown when a client fails to start.
   */
  public static Optional<String> loginAdvice(Map<String, Object> settings) {
    if (!protocol(settings).startsWith("SASL_")) {
      boolean encryptedPem =
          settings.containsKey("ssl.key.password")
              && "PEM".equals(settings.get("ssl.keystore.type"));
      return encryptedPem ? Optional.of(LibrdkafkaSettings.KEY_REMEDY) : Optional.empty();
    }
    if (!settings.containsKey(MECHANISM)) {
      return Optional.of(
          "sasl.mechanism is not set, which means Kerberos; for a password, add"
              + " sasl.mechanism=PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
    }
    String mechanism = mechanism(settings);
    if (settings.containsKey(JAAS)) {
      return stringSetting(settings, JAAS, "").endsWith(";")
          ? Optional.empty()
          : Optional.of(
              JAAS + " must end with ';', and a line that continues must end with a backslash");
    }
    String passwordOptions = " required username=\"USER\" password=\"PASSWORD\";";
    return switch (mechanism) {
      case "PLAIN" -> addJaasLineAdvice(LibrdkafkaSettings.PLAIN_MODULE + passwordOptions);
      case "SCRAM-SHA-256", "SCRAM-SHA-512" ->
          addJaasLineAdvice(LibrdkafkaSettings.SCRAM_MODULE + passwordOptions);
      case "GSSAPI" ->
          addJaasLineAdvice(
              "com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;");
      case "OAUTHBEARER" -> {
        String oauthClassPrefix = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLogin";
        yield addJaasLineAdvice(
            oauthClassPrefix
                + "Module required clientId=\"ID\" clientSecret=\"SECRET\"; and the line"
                + " sasl.login.callback.handler.class="
                + oauthClassPrefix
                + "CallbackHandler");
      }
      default -> addJaasLineAdvice("LOGIN_MODULE required; with the login module of " + mechanism);
    };
  }

  private static Optional<String> addJaasLineAdvice(String entry) {
    return Optional.of("add the line " + JAAS + "=" + entry);
  }

  private static void fixMechanism(Map<String, Object> settings, Consumer<String> warnings) {
    String configured = mechanism(settings);
    String upperCase = configured.toUpperCase(Locale.ROOT);
    if (!upperCase.equals(configured) && MECHANISMS.contains(upperCase)) {
      warnings.accept(
          "sasl.mechanism is case-sensitive; using " + upperCase + " for " + configured);
      settings.put(MECHANISM, upperCase);
    }
  }

  private static void warnAboutUnusedKeys(
      Map<String, Object> settings, String prefix, String protocols, Consumer<String> warnings) {
    List<String> keys =
        settings.keySet().stream()
            .filter(key -> key.startsWith(prefix) && ClientProperties.isSafeToLog(key))
            .sorted()
            .toList();
    if (!keys.isEmpty()) {
      warnings.accept(
          "ignoring %s, because security.protocol is %s; set it to %s"
              .formatted(String.join(", ", keys), protocol(settings), protocols));
      // The warning above covers these keys, so do not report them again as unknown keys.
      keys.stream().filter(key -> !ClientProperties.isKnown(key)).forEach(settings::remove);
    }
  }

  private static String mechanism(Map<String, Object> settings) {
    return stringSetting(settings, MECHANISM, "GSSAPI");
  }

  private static String stringSetting(
      Map<String, Object> settings, String key, String defaultValue) {
    return String.valueOf(settings.getOrDefault(key, defaultValue)).strip();
  }
}
