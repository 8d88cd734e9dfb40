package io.whence.app.config;

import io.whence.log.preload.PreloadOptions.Mode;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;

/** Finds valid settings and environment variables that have no effect, given the other settings. */
final class UnusedSettings {
  private final List<String> warnings = new ArrayList<>();
  private final WhenceConfig values;
  private final Config rawConfig;
  private final Map<String, String> environment;

  private UnusedSettings(WhenceConfig values, Config rawConfig, Map<String, String> environment) {
    this.values = values;
    this.rawConfig = rawConfig;
    this.environment = environment;
  }

  /** Returns the warnings, each starting with the name of its setting or variable. */
  static List<String> warnings(
      WhenceConfig values, Config rawConfig, Map<String, String> environment) {
    UnusedSettings checks = new UnusedSettings(values, rawConfig, environment);
    checks.checkListeners();
    checks.checkFeatures();
    values.kafka().forEach(checks::checkKafkaSource);
    checks.checkEnvironmentVariables();
    return checks.warnings;
  }

  private void checkListeners() {
    boolean tls = values.grpc().tls().certificate().isPresent();
    warnUnless(tls, "without whence.grpc.tls.certificate", "grpc.tls.", "reload", "peer-name");
    warnUnless(!tls || inCluster(), "without whence.cluster.name", "grpc.tls.", "peer-name");
    warnIfEmpty("whence.grpc.tls.client-ca", "clients need no certificate");
    warnIfEmpty("whence.access.audit-file", "audit events go to the server log");
    String httpHost =
        rawConfig.getOptionalValue("quarkus.http.host", String.class).orElse(values.grpc().host());
    HttpExposure api = HttpExposure.of(values.grpc(), values.http(), httpHost);
    warnUnless(
        api == HttpExposure.TLS_PORT, "without TLS and whence.http.api=on", "http.", "tls-port");
    warnUnless(api != HttpExposure.NONE, "without whence.http.api=on", "http.", "allowed-hosts");
  }

  private void checkFeatures() {
    warnUnless(
        inCluster(),
        "without whence.cluster.name",
        "cluster.",
        "replication-factor",
        "session-timeout",
        "reassign-delay");
    boolean embedded = values.embedded().enabled();
    String disabled = "while the embedded source is disabled";
    warnUnless(
        embedded,
        disabled,
        "embedded.",
        "flush-threads",
        "retention-interval",
        "file-delete-delay");
    warnUnless(
        embedded,
        disabled,
        "groups.",
        "retention",
        "expiry-interval",
        "segment-bytes",
        "compaction-interval");
    PreloadConfig preload = values.preload();
    warnUnless(
        preload.mode() == Mode.RECENT, "without whence.preload.mode=recent", "preload.", "recent");
    warnUnless(
        preload.mode() == Mode.ALL || preload.warmUp().isZero(),
        "without whence.preload.mode=all",
        "preload.",
        "warm-up");
    boolean tracing =
        values.traces().endpoint().isPresent()
            || isSet("OTEL_EXPORTER_OTLP_ENDPOINT")
            || isSet("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
    warnUnless(tracing, "without whence.traces.endpoint", "traces.", "ratio");
  }

  private void checkKafkaSource(String name, KafkaConfig kafka) {
    String prefix = "kafka." + name + ".";
    warnIfEmpty("whence." + prefix + "topics", "all topics are served");
    warnIfEmpty("whence." + prefix + "event-time", "record timestamps are indexed");
    warnUnless(
        !kafka.lagInterval().isZero(),
        "with lag-interval=0",
        prefix,
        "lag-groups",
        "lag-max-series");
    warnUnless(
        !kafka.start().equals("never"),
        "with start=never, which builds no index",
        prefix,
        "index-retention",
        "compaction-check");
    warnUnless(
        kafka.start().equals("on-demand"),
        "without start=on-demand",
        prefix,
        "index-after",
        "index-idle",
        "max-backfill");
  }

  private void checkEnvironmentVariables() {
    if (values.grpc().tls().certificate().isEmpty() && isSet("WHENCE_TLS_CERT")) {
      warnings.add(
          "WHENCE_TLS_CERT configures only the CLI, so this server has no TLS; use --tls-cert and"
              + " --tls-key");
    }
    if (values.access().policy().isEmpty() && isSet("WHENCE_TOKEN")) {
      warnings.add(
          "WHENCE_TOKEN configures only the CLI, so this server requires no token; use --policy");
    }
    for (String variable : List.of("KAFKA_OPTS", "KAFKA_HEAP_OPTS")) {
      if (isSet(variable) && !areJvmArguments(environment.getOrDefault(variable, ""))) {
        warnings.add(variable + " is ignored by the server; move its options to WHENCE_JAVA_OPTS");
      }
    }
  }

  private static boolean areJvmArguments(String options) {
    List<String> arguments = ManagementFactory.getRuntimeMXBean().getInputArguments();
    return Stream.of(options.strip().split("\\s+")).allMatch(arguments::contains);
  }

  /**
   * Unless {@code effective} is true, warns about each named setting that the operator has set.
   * {@code reason} completes the message "KEY has no effect ...".
   */
  private void warnUnless(boolean effective, String reason, String prefix, String... names) {
    for (String name : names) {
      String key = "whence." + prefix + name;
      if (!effective && QuarkusSettings.isFromOperator(rawConfig.getConfigValue(key))) {
        warnings.add(key + " has no effect " + reason);
      }
    }
  }

  /**
   * Warns if a setting is empty, which typically results from an unset shell variable. SmallRye
   * Config treats such a setting as unset.
   */
  private void warnIfEmpty(String key, String consequence) {
    ConfigValue value = rawConfig.getConfigValue(key);
    if (value.getRawValue() != null && (value.getValue() == null || value.getValue().isEmpty())) {
      warnings.add(key + " is empty, so " + consequence + "; give it a value or remove it");
    }
  }

  private boolean inCluster() {
    return values.cluster().name().isPresent();
  }

  private boolean isSet(String variable) {
    return !environment.getOrDefault(variable, "").isBlank();
  }
}
