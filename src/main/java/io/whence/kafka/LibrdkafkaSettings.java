package io.whence.kafka;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Translates the security settings of librdkafka clients, such as kcat, into the equivalent Java
 * client settings. If the Java setting is already present, it takes precedence. A key that cannot
 * be translated is left in place, so that it is reported as unknown.
 */
record LibrdkafkaSettings(Map<String, Object> settings, Consumer<String> warnings) {
  private static final String SECURITY = "org.apache.kafka.common.security.";
  static final String PLAIN_MODULE = SECURITY + "plain.PlainLoginModule";
  static final String SCRAM_MODULE = SECURITY + "scram.ScramLoginModule";
  static final String JAAS = "sasl.jaas.config";
  private static final int MAX_PEM_BYTES = 1 << 20;

  void translateLogin(String mechanism) {
    if (settings.containsKey(JAAS)) {
      return;
    }
    boolean scram = mechanism.startsWith("SCRAM-");
    if ((scram || mechanism.equals("PLAIN")) && hasAll("sasl.username", "sasl.password")) {
      settings.put(
          JAAS,
          "%s required username=%s password=%s;"
              .formatted(
                  scram ? SCRAM_MODULE : PLAIN_MODULE,
                  quote(removeSetting("sasl.username")),
                  quote(removeSetting("sasl.password"))));
    } else if (mechanism.equals("GSSAPI")
        && hasAll("sasl.kerberos.keytab", "sasl.kerberos.principal")) {
      settings.putIfAbsent("sasl.kerberos.service.name", "kafka"); // librdkafka's default.
      settings.put(
          JAAS,
          "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=%s principal=%s;"
              .formatted(
                  quote(removeSetting("sasl.kerberos.keytab")),
                  quote(removeSetting("sasl.kerberos.principal"))));
    }
  }

  void translateTls() {
    String hostnameVerificationKey = "ssl.endpoint.identification.algorithm";
    if (String.valueOf(settings.get(hostnameVerificationKey)).strip().equalsIgnoreCase("none")) {
      settings.put(hostnameVerificationKey, "");
    }
    Object verifyCertificates = settings.remove("enable.ssl.certificate.verification");
    if (String.valueOf(verifyCertificates).strip().equalsIgnoreCase("false")) {
      warnings.accept(
          "enable.ssl.certificate.verification=false is not supported; trust the brokers' CA with"
              + " ssl.ca.location=FILE");
    }
    if (!hasAny("ssl.truststore.location", "ssl.truststore.certificates")) {
      removePemSetting("ssl.ca", "CERTIFICATE-----")
          .ifPresent(
              certificates -> {
                settings.put("ssl.truststore.type", "PEM");
                settings.put("ssl.truststore.certificates", certificates);
              });
    }
    if (!hasAny("ssl.keystore.location", "ssl.keystore.key")
        && hasAny("ssl.certificate.location", "ssl.certificate.pem")
        && hasAny("ssl.key.location", "ssl.key.pem")) {
      translateClientCertificate();
    }
  }

  private void translateClientCertificate() {
    Optional<String> chain = removePemSetting("ssl.certificate", "CERTIFICATE-----");
    Optional<String> key = removePemSetting("ssl.key", "PRIVATE KEY-----");
    if (chain.isEmpty() || key.isEmpty()) {
      return;
    }
    if (!key.get().matches("(?s).*BEGIN (ENCRYPTED )?PRIVATE KEY.*")) {
      warnings.accept(
          "ignoring the client certificate, because its key is not in PKCS#8 format; convert it"
              + " with: openssl pkcs8 -topk8 -nocrypt -in KEY");
      return;
    }
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.certificate.chain", chain.get());
    settings.put("ssl.keystore.key", key.get());
  }

  /**
   * Removes the setting {@code PREFIX.pem} or {@code PREFIX.location}, and returns the PEM text.
   * The first setting contains the text itself, and the second names a file, which must contain
   * {@code marker}.
   */
  private Optional<String> removePemSetting(String prefix, String marker) {
    if (settings.containsKey(prefix + ".pem")) {
      return Optional.of(removeSetting(prefix + ".pem"));
    }
    if (!settings.containsKey(prefix + ".location")) {
      return Optional.empty();
    }
    String location = removeSetting(prefix + ".location");
    Optional<String> text = read(location).filter(contents -> contents.contains(marker));
    if (text.isEmpty()) {
      warnings.accept(
          "ignoring " + prefix + ".location, because " + location + " is not a readable PEM file");
    }
    return text;
  }

  private static Optional<String> read(String location) {
    try (var input = Files.newInputStream(Path.of(location))) {
      return Optional.of(new String(input.readNBytes(MAX_PEM_BYTES), StandardCharsets.ISO_8859_1));
    } catch (IOException | InvalidPathException e) {
      return Optional.empty(); // The caller's warning names the file.
    }
  }

  private boolean hasAll(String first, String second) {
    return settings.containsKey(first) && settings.containsKey(second);
  }

  private boolean hasAny(String first, String second) {
    return settings.containsKey(first) || settings.containsKey(second);
  }

  private String removeSetting(String key) {
    return String.valueOf(settings.remove(key)).strip();
  }

  private static String quote(String value) {
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
