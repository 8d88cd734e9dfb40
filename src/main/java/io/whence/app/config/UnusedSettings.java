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
  private final Config given;
  private final Map<String, String> environment;

  private UnusedSettings(WhenceConfig values, Config given, Map<String, String> environment) {
    this.values = values;
    this.given = given;
    this.environment = environment;
  }

  /** Each warning starts with the key or variable. */
  static List<String> warnings(WhenceConfig values, Config given, Map<String, String> environment) {
    UnusedSettings checks = new UnusedSettings(values, given, environment);
    checks.listeners();
    checks.features();
    values.kafka().forEach(checks::kafka);
    checks.variables();
    return checks.warnings;
  }

  private void listeners() {
    boolean tls = values.grpc().tls().certificate().isPresent();
    unless(tls, "without whence.grpc.tls.certificate", "grpc.tls.", "reload", "peer-name");
    unless(!tls || inCluster(), "without whence.cluster.name", "grpc.tls.", "peer-name");
    emptyMeans("whence.grpc.tls.client-ca", "clients need no certificate");
    emptyMeans("whence.access.audit-file", "audit events go to the server log");
    String httpHost =
        given.getOptionalValue("quarkus.http.host", String.class).orElse(values.grpc().host());
    HttpExposure api = HttpExposure.of(values.grpc(), values.http(), httpHost);
    unless(api == HttpExposure.TLS_PORT, "without TLS and whence.http.api=on", "http.", "tls-port");
    unless(api != HttpExposure.NONE, "without whence.http.api=on", "http.", "allowed-hosts");
  }

  private void features() {
    unless(
        inCluster(),
        "without whence.cluster.name",
        "cluster.",
        "replication-factor",
        "session-timeout",
        "reassign-delay");
    boolean embedded = values.embedded().enabled();
    String disabled = "while the embedded source is disabled";
    unless(
        embedded,
        disabled,
        "embedded.",
        "flush-threads",
        "retention-interval",
        "file-delete-delay");
    unless(
        embedded,
        disabled,
        "groups.",
        "retention",
        "expiry-interval",
        "segment-bytes",
        "compaction-interval");
    PreloadConfig preload = values.preload();
    unless(
        preload.mode() == Mode.RECENT, "without whence.preload.mode=recent", "preload.", "recent");
    unless(
        preload.mode() == Mode.ALL || preload.warmUp().isZero(),
        "without whence.preload.mode=all",
        "preload.",
        "warm-up");
    boolean tracing =
        values.traces().endpoint().isPresent()
            || isSet("OTEL_EXPORTER_OTLP_ENDPOINT")
            || isSet("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
    unless(tracing, "without whence.traces.endpoint", "traces.", "ratio");
  }

  private void kafka(String name, KafkaConfig kafka) {
    String prefix = "kafka." + name + ".";
    emptyMeans("whence." + prefix + "topics", "all topics are served");
    emptyMeans("whence." + prefix + "event-time", "record timestamps are indexed");
    unless(
        !kafka.lagInterval().isZero(),
        "with lag-interval=0",
        prefix,
        "lag-groups",
        "lag-max-series");
    unless(
        !kafka.start().equals("never"),
        "with start=never, which builds no index",
        prefix,
        "index-retention",
        "compaction-check");
    unless(
        kafka.start().equals("on-demand"),
        "without start=on-demand",
        prefix,
        "index-after",
        "index-idle",
        "max-backfill");
  }

  private void variables() {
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
      if (isSet(variable) && !reachedJvm(environment.getOrDefault(variable, ""))) {
        warnings.add(variable + " is ignored by the server; move its options to WHENCE_JAVA_OPTS");
      }
    }
  }

  private static boolean reachedJvm(String options) {
    List<String> arguments = ManagementFactory.getRuntimeMXBean().getInputArguments();
    return Stream.of(options.strip().split("\\s+")).allMatch(arguments::contains);
  }

  private void unless(boolean effective, String condition, String prefix, String... names) {
    for (String name : names) {
      String key = "whence." + prefix + name;
      if (!effective && QuarkusSettings.isFromOperator(given.getConfigValue(key))) {
        warnings.add(key + " has no effect " + condition);
      }
    }
  }

  /** An empty value, typically from an unset shell variable, is read as an absent one. */
  private void emptyMeans(String key, String consequence) {
    ConfigValue value = given.getConfigValue(key);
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
