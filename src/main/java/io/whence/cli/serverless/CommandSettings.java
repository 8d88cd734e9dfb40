package io.whence.cli.serverless;

import io.whence.kafka.ClientProperties;
import io.whence.kafka.ClientSecurity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Builds the Kafka client settings from the {@code --command-config} file, for a command that
 * connects directly to Kafka.
 */
final class CommandSettings {
  private CommandSettings() {}

  /** Returns the client settings, and warns about each setting in the file that has no effect. */
  static Map<String, Object> of(
      Map<String, String> fileSettings, BootstrapServers bootstrap, Consumer<String> warnings) {
    Consumer<String> warn = text -> warnings.accept(ClientFile.OPTION + ": " + text);
    Map<String, Object> clientSettings = new HashMap<>(fileSettings);
    for (String key : List.of("bootstrap.servers", "metadata.broker.list")) {
      Object servers = clientSettings.remove(key);
      if (servers != null && !bootstrap.overlaps(servers.toString())) {
        warn.accept(
            "ignoring " + key + "=" + servers + ", because --bootstrap-server is " + bootstrap);
      }
    }
    clientSettings.remove("isolation.level"); // The isolation level is set on each request instead.
    ClientSecurity.normalize(clientSettings, warn);
    List<String> unknown = ClientProperties.unknownKeys(clientSettings.keySet());
    if (!unknown.isEmpty()) {
      warnings.accept(
          ClientFile.OPTION + " has unknown client settings: " + String.join(", ", unknown));
    }
    List<String> unused = ClientProperties.removeUnused(clientSettings.keySet());
    if (!unused.isEmpty()) {
      warn.accept("ignoring producer and consumer settings: " + String.join(", ", unused));
    }
    clientSettings.put("bootstrap.servers", bootstrap.toString());
    // Clients start faster without JMX and telemetry. The DNS timeout is disabled because
    // ConnectionDiagnosis reports unknown hosts.
    clientSettings.putIfAbsent("metric.reporters", "");
    clientSettings.putIfAbsent("enable.metrics.push", false);
    clientSettings.putIfAbsent("bootstrap.resolve.timeout.ms", Integer.MAX_VALUE);
    // The admin client pauses this long between the group protocols that it tries.
    clientSettings.putIfAbsent("retry.backoff.ms", 10);
    return clientSettings;
  }
}
