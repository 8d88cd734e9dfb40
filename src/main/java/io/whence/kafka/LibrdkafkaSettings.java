package io.whence.kafka;

import com.google.common.base.Strings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Translates the security settings of librdkafka clients, such as kcat, into the equivalent Java
 * client settings. If the Java setting is already present, it takes precedence. A key that cannot
 * be translated is left in place, so that it is reported.
 */
record LibrdkafkaSettings(Map<String, Object> settings, Consumer<String> warnings) {
  private static final String SECURITY = "org.apache.kafka.common.security.";
  static final String PLAIN_MODULE = SECURITY + "plain.PlainLoginModule";
  static final String SCRAM_MODULE = SECURITY + "scram.ScramLoginModule";
  static final String JAAS = "sasl.jaas.config";
  static final String KEY_REMEDY =
      "check ssl.key.password, or remove it and convert the key with: openssl pkcs8 -topk8 -nocrypt -in KEY";
  private static final int MAX_PEM_BYTES = 1 << 20;
  private static final Properties REMEDIES = new Properties();

  static {
    try (var input = LibrdkafkaSettings.class.getResourceAsStream("librdkafka.properties")) {
      REMEDIES.load(input);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns what to do instead of a setting that only librdkafka has, an empty string if it does
   * not matter, or null for any other key. kcat allows a prefix on topic settings.
   */
  static @Nullable String remedy(String key) {
    return REMEDIES.getProperty(key, REMEDIES.getProperty(key.replaceFirst("^topic\\.", "")));
  }

  /** Removes values that mean something else in Java, and reports untranslated settings. */
  void checkRemaining() {
    // librdkafka accepts 0 for these timeouts, but Java would keep closing its connections.
    removeIfMatches("metadata.recovery.rebootstrap.trigger.ms", "0");
    removeIfMatches("connections.max.idle.ms", "0");
    if (removeIfMatches("ssl.cipher.suites", "(?!.*\\$\\{)((?!TLS_|SSL_).+|.*:.*)")) {
      warnings.accept(
          "ignoring ssl.cipher.suites in OpenSSL's format; list IANA names, such as TLS_AES_256_GCM_SHA384, with commas");
    }
    if (removeIfMatches("sasl.kerberos.kinit.cmd", ".*( -|%\\{).*")) {
      warnings.accept("ignoring sasl.kerberos.kinit.cmd; give only the path of kinit");
    }
    for (String key : new TreeSet<>(settings.keySet())) {
      if (!Strings.isNullOrEmpty(remedy(key))) {
        warnings.accept("ignoring " + key + "; " + remedy(key));
      }
    }
  }

  private boolean removeIfMatches(String key, String regex) {
    return value(key).matches(regex) && settings.remove(key) != null;
  }

  private String value(String key) {
    return String.valueOf(settings.getOrDefault(key, "")).strip();
  }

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
    if (value(hostnameVerificationKey).equalsIgnoreCase("none")) {
      settings.put(hostnameVerificationKey, "");
    }
    removeIfMatches("ssl.ca.location", "probe"); // The system's CAs are also Java's default.
    if (removeSetting("enable.ssl.certificate.verification").matches("(?i)false|f|0")) {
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
    // Kafka resolves a reference to a config provider later, and then decrypts the key itself.
    if (value("ssl.keystore.key").contains("PRIVATE KEY")
        && !value("ssl.key.password").contains("${")) {
      String password = value("ssl.key.password");
      // A file may also escape backslashes as Java does.
      if (!decryptKey(password) && !decryptKey(password.replace("\\\\", "\\"))) {
        warnings.accept("cannot decrypt the client's key; " + KEY_REMEDY);
      }
    }
  }

  /** Decrypts the client's key, because Kafka on Java 17 cannot read OpenSSL's default, PBES2. */
  private boolean decryptKey(String secret) {
    String[] pem = value("ssl.keystore.key").split("-+(BEGIN|END) ENCRYPTED PRIVATE KEY-+", -1);
    try {
      if (pem.length > 1) {
        var key = new EncryptedPrivateKeyInfo(Base64.getMimeDecoder().decode(pem[1]));
        AlgorithmParameters parameters = key.getAlgParameters();
        String name = key.getAlgName().equals("PBES2") ? parameters.toString() : key.getAlgName();
        var password = new PBEKeySpec(secret.toCharArray());
        Cipher cipher = Cipher.getInstance(name);
        cipher.init(
            Cipher.DECRYPT_MODE,
            SecretKeyFactory.getInstance(name).generateSecret(password),
            parameters);
        String plain = Base64.getEncoder().encodeToString(key.getKeySpec(cipher).getEncoded());
        settings.put(
            "ssl.keystore.key",
            "-----BEGIN PRIVATE KEY-----\n" + plain + "\n-----END PRIVATE KEY-----");
      }
      settings.remove("ssl.key.password"); // Kafka rejects a password for a plain key.
      return true;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      return false;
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
          "ignoring ssl.key.location or ssl.key.pem, because the key is not PKCS#8; convert it"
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
          "ignoring %s.location, because %s is not a readable PEM file; name one such file"
              .formatted(prefix, location));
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
    return Objects.toString(settings.remove(key), "").strip();
  }

  private static String quote(String value) {
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
