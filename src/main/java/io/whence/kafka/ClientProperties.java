package io.whence.kafka;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/**
 * A file of settings of Kafka's clients, as Kafka's tools take it with {@code --command-config}.
 */
public final class ClientProperties {
  /**
   * Settings that tune an application's own producer or consumer. Transactional commits, admin
   * retries and groupless reads depend on Kafka's defaults for them.
   */
  public static final Set<String> IGNORED =
      Set.of(
          "acks",
          "delivery.timeout.ms",
          "enable.idempotence",
          "fetch.min.bytes",
          "group.instance.id",
          "group.protocol",
          "group.remote.assignor",
          "interceptor.classes",
          "linger.ms",
          "max.in.flight.requests.per.connection",
          "partition.assignment.strategy",
          "partitioner.class",
          "retries",
          "transaction.two.phase.commit.enable");

  private ClientProperties() {}

  /**
   * Reads such a file.
   *
   * @throws IOException if it can't be read
   */
  public static Map<String, String> read(Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    Map<String, String> settings = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    return settings;
  }
}
