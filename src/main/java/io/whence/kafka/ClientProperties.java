package io.whence.kafka;

import io.whence.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Reads and validates a Kafka client properties file, in the format that Kafka's command-line tools
 * use.
 */
public final class ClientProperties {
  /**
   * The producer and consumer settings that Whence applies. It also applies all admin client
   * settings except {@code retries}, because it needs the default to retry admin requests.
   */
  private static final Set<String> APPLIED_SETTINGS =
      Set.of(
          "check.crcs",
          "client.rack",
          "fetch.max.bytes",
          "fetch.max.wait.ms",
          "max.partition.fetch.bytes",
          "max.request.size",
          "transaction.timeout.ms");

  private ClientProperties() {}

  /**
   * Reads a properties file of at most 1 MiB. The file may use a Unicode encoding or ISO 8859-1,
   * which is the encoding that Kafka's tools expect.
   */
  public static Map<String, String> read(Path file) throws IOException {
    Properties properties = new Properties();
    try (InputStream input = Files.newInputStream(file)) {
      properties.load(
          new StringReader(escapeLogins(TextInput.read(input, 1, StandardCharsets.ISO_8859_1))));
    } catch (FileSystemException e) {
      throw e; // The message already names the file.
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + " has a malformed Unicode escape; double each backslash in paths and passwords",
          e);
    }
    Map<String, String> settings = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    return settings;
  }

  /** Returns a copy in which the config providers' values replace the references to them. */
  public static Map<String, Object> resolve(Map<String, ?> settings) {
    Map<String, Object> resolved =
        new HashMap<>(new AbstractConfig(new ConfigDef(), settings, false).originals());
    resolved.keySet().removeIf(key -> key.startsWith("config.providers"));
    return resolved;
  }

  /** Doubles the backslashes in librdkafka's credentials, because its files have no escapes. */
  private static String escapeLogins(String text) {
    // Java clients also have ssl.key.password, and their key store takes precedence.
    boolean rawKeyPassword =
        lines("ssl\\.key\\.(location|pem)", text).find()
            && !lines("ssl\\.keystore\\.(location|key)", text).find();
    return lines(
            "sasl\\.(username|password)" + (rawKeyPassword ? "|ssl\\.key\\.password" : ""), text)
        .replaceAll(line -> Matcher.quoteReplacement(line.group().replace("\\", "\\\\")));
  }

  private static Matcher lines(String keyRegex, String text) {
    return Pattern.compile("(?m)^[ \\t]*(" + keyRegex + ")[ \\t]*=.*").matcher(text);
  }

  /**
   * Returns the keys that no Kafka client defines. A malformed key is masked, because it could be
   * part of a secret, such as the second half of a password that was wrapped onto a new line.
   */
  public static List<String> unknownKeys(Set<String> keys) {
    return keys.stream()
        .filter(key -> !isKnown(key) && LibrdkafkaSettings.remedy(key) == null)
        .map(key -> isSafeToLog(key) ? key : "(malformed key)")
        .sorted()
        .toList();
  }

  /** Removes and returns the keys that only tune an application's own producer or consumer. */
  public static List<String> removeUnused(Set<String> keys) {
    List<String> unused =
        keys.stream()
            .filter(key -> isKnown(key) ? !isUsed(key) : "".equals(LibrdkafkaSettings.remedy(key)))
            .sorted()
            .toList();
    unused.forEach(keys::remove);
    return unused;
  }

  /** Returns whether a key looks like a setting name, and is therefore unlikely to be a secret. */
  static boolean isSafeToLog(String key) {
    return key.matches("[A-Za-z]{1,20}([._-][A-Za-z]{1,20}){1,9}");
  }

  private static boolean isUsed(String key) {
    return key.startsWith("config.providers")
        || (AdminClientConfig.configNames().contains(key) && !key.equals("retries"))
        || APPLIED_SETTINGS.contains(key);
  }

  /** Returns whether a setting belongs to neither TLS, SASL nor a plugin. */
  public static boolean isTuning(String key) {
    return isKnown(key) && !key.matches("(ssl|sasl|security)\\..*");
  }

  static boolean isKnown(String key) {
    return key.startsWith("config.providers")
        || AdminClientConfig.configNames().contains(key)
        || ConsumerConfig.configNames().contains(key)
        || ProducerConfig.configNames().contains(key);
  }
}
