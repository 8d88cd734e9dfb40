package io.whence.app.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.whence.model.Durations;
import io.whence.remote.ScanLimits;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Validates the ranges and formats that the settings' types do not enforce. Not thread-safe. */
final class ConfigChecks {
  private static final int MAX_PORT = 65_535;
  private static final int MAX_HISTORY = 100;
  private static final int MAX_FETCHERS = 64;
  private static final long MIN_BANDWIDTH = 64 << 10;

  /** A character takes up to three bytes in UTF-8, and Kafka stores the length in an int16. */
  private static final int MAX_METADATA_CHARS = Short.MAX_VALUE / 3;

  private static final int MIN_SEGMENT_BYTES = 1 << 20;
  private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofHours(1);
  static final Pattern SOURCE_NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

  private final List<String> problems = new ArrayList<>();

  private ConfigChecks() {}

  /** Returns an error message for each invalid setting, starting with the setting's key. */
  static List<String> problems(WhenceConfig config) {
    ConfigChecks checks = new ConfigChecks();
    checks.checkLimits(config);
    checks.checkGroups(config.groups());
    checks.checkGrpc(config.grpc());
    checks.checkHttp(config.http());
    checks.checkTraces(config.traces());
    checks.problems.addAll(EncryptionChecks.problems(config.grpc(), config.http()));
    config.archive().forEach(checks::checkArchive);
    config.kafka().forEach(checks::checkKafka);
    checks.problems.addAll(ClusterSettings.problems(config));
    checks.problems.addAll(EventTimeSettings.problems(config.kafka()));
    checks.checkDistinctNames(config);
    checks.requireAnySource(config);
    return List.copyOf(checks.problems);
  }

  private void checkLimits(WhenceConfig config) {
    checkPositive("whence.limits.partitions-per-call", config.limits().partitionsPerCall());
    checkPositive("whence.limits.offsets-per-call", config.limits().offsetsPerCall());
    checkPositive("whence.limits.records-per-append", config.limits().recordsPerAppend());
    checkPositive("whence.limits.calls-in-flight", config.limits().callsInFlight());
    checkPositive(
        "whence.limits.calls-in-flight-per-connection",
        config.limits().callsInFlightPerConnection());
    checkPositive("whence.limits.default-deadline", config.limits().defaultDeadline());
    checkPositive("whence.limits.stream-stall", config.limits().streamStall());
    config
        .limits()
        .callMemory()
        .ifPresent(
            size -> checkPositive("whence.limits.call-memory", Long.signum(size.asLongValue())));
    checkPositive("whence.limits.watches", config.limits().watches());
    config
        .limits()
        .watchedPartitions()
        .ifPresent(value -> checkPositive("whence.limits.watched-partitions", value));
    checkPositive("whence.limits.watch-stall", config.limits().watchStall());
    checkPositive("whence.workers.threads", config.workers().threads().orElse(1));
    checkPositive("whence.workers.write-threads", config.workers().writeThreads().orElse(1));
    checkPositive("whence.workers.queue", config.workers().queue());
    checkPositive("whence.embedded.flush-threads", config.embedded().flushThreads());
    checkPositive("whence.embedded.retention-interval", config.embedded().retentionInterval());
    checkNotNegative("whence.embedded.file-delete-delay", config.embedded().fileDeleteDelay());
    checkNotNegative("whence.preload.recent", config.preload().recent());
    checkNotNegative("whence.shutdown.delay", config.shutdown().delay());
    checkNotNegative("whence.shutdown.grace", config.shutdown().grace());
  }

  private void checkGroups(GroupsConfig groups) {
    checkPositive("whence.groups.retention", groups.retention());
    checkPositive("whence.groups.expiry-interval", groups.expiryInterval());
    checkBetween("whence.groups.history", 0, MAX_HISTORY, groups.history());
    groups.requestWindow().ifPresent(value -> checkPositive("whence.groups.request-window", value));
    groups.maxRequests().ifPresent(value -> checkPositive("whence.groups.max-requests", value));
    checkPositive("whence.groups.plan-ttl", groups.planTtl());
    checkBetween(
        "whence.groups.metadata-max-chars", 0, MAX_METADATA_CHARS, groups.metadataMaxChars());
    checkBetween(
        "whence.groups.segment-bytes",
        MIN_SEGMENT_BYTES,
        Integer.MAX_VALUE,
        groups.segmentBytes().asLongValue());
    checkPositive("whence.groups.compaction-interval", groups.compactionInterval());
  }

  private void checkGrpc(GrpcConfig grpc) {
    checkPort("whence.grpc.port", grpc.port());
    checkSize("whence.grpc.max-inbound-message-size", grpc.maxInboundMessageSize());
    checkSize("whence.grpc.max-inbound-metadata-size", grpc.maxInboundMetadataSize());
    checkSize("whence.grpc.flow-control-window", grpc.flowControlWindow());
    checkPositive("whence.grpc.tls.reload", grpc.tls().reload());
    checkPositive("whence.grpc.keep-alive-time", grpc.keepAliveTime());
    checkPositive("whence.grpc.keep-alive-timeout", grpc.keepAliveTimeout());
    checkPositive("whence.grpc.permit-keep-alive-time", grpc.permitKeepAliveTime());
    checkPositive("whence.grpc.max-connection-age", grpc.maxConnectionAge());
    checkPositive("whence.grpc.max-connection-age-grace", grpc.maxConnectionAgeGrace());
    checkPositive(
        "whence.grpc.max-concurrent-calls-per-connection", grpc.maxConcurrentCallsPerConnection());
    checkPositive("whence.grpc.max-resets-per-connection", grpc.maxResetsPerConnection());
  }

  private void checkTraces(TracesConfig traces) {
    traces
        .endpoint()
        .filter(endpoint -> !isHttp(endpoint))
        .ifPresent(
            endpoint ->
                problems.add(
                    "whence.traces.endpoint: '"
                        + endpoint
                        + "' must be a URL such as http://localhost:4317"));
    double ratio = traces.ratio().orElse(1.0);
    if (!(ratio >= 0 && ratio <= 1)) {
      problems.add("whence.traces.ratio: " + ratio + " is not between 0 and 1");
    }
  }

  private void checkHttp(HttpConfig http) {
    checkPort("whence.http.port", http.port());
    checkPort("whence.http.tls-port", http.tlsPort());
    for (String host : http.allowedHosts().orElse(List.of())) {
      if (!host.strip().matches("[\\w.-]+")) {
        problems.add(
            "whence.http.allowed-hosts: '"
                + host
                + "' must be a host name without a scheme, port or wildcard");
      }
    }
  }

  private static boolean isHttp(URI endpoint) {
    return ("http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme()))
        && endpoint.getHost() != null;
  }

  private void checkArchive(String name, WhenceConfig.ArchiveConfig archive) {
    String key = "whence.archive." + name;
    checkSourceName(key, name);
    if (archive.dirs().isEmpty()) {
      problems.add(key + ".dirs: specify at least one directory");
    }
    checkPattern(key + ".topics", archive.topics().orElse(""));
  }

  private void checkKafka(String name, KafkaConfig kafka) {
    String key = "whence.kafka." + name;
    checkSourceName(key, name);
    if (kafka.bootstrap().isEmpty()) {
      problems.add(key + ".bootstrap: specify at least one broker as host:port");
    }
    checkPattern(key + ".topics", kafka.topics().orElse(""));
    checkPattern(key + ".exclude", kafka.exclude().orElse(""));
    checkStartSetting(key + ".start", kafka.start());
    checkIndexLimits(key, kafka);
    checkBetween(key + ".lanes", 1, MAX_FETCHERS, kafka.lanes());
    checkPositive(key + ".refresh", kafka.refresh());
    checkPositive(key + ".request-timeout", kafka.requestTimeout());
    if (kafka.requestTimeout().compareTo(MAX_REQUEST_TIMEOUT) > 0) {
      problems.add(key + ".request-timeout: must be at most 1h");
    }
    checkPositive(key + ".max-staleness", kafka.maxStaleness());
    checkNotNegative(key + ".idle-fetch-interval", kafka.idleFetchInterval());
    if (kafka.idleFetchInterval().compareTo(Duration.ofSeconds(1)) > 0) {
      problems.add(key + ".idle-fetch-interval: must be at most 1s");
    }
    checkNotNegative(key + ".lag-interval", kafka.lagInterval());
    checkPattern(key + ".lag-groups", kafka.lagGroups().orElse(""));
    try {
      var unused = AllowedDelaySetting.of(kafka);
    } catch (IllegalArgumentException e) {
      problems.add(key + ".lag-allowed-delay: " + e.getMessage());
    }
    checkPositive(key + ".lag-max-series", kafka.lagMaxSeries());
    checkPositive(key + ".compaction-check", kafka.compactionCheck());
  }

  private void checkIndexLimits(String key, KafkaConfig kafka) {
    if (kafka
        .indexRetention()
        .filter(age -> age.toSeconds() < 1 || age.compareTo(StartSetting.MAX_AGE) > 0)
        .isPresent()) {
      problems.add(key + ".index-retention: must be between 1s and 36500d");
    }
    checkPositive(key + ".index-after", kafka.indexAfter());
    Duration idle = kafka.indexIdle();
    if (!idle.isZero() && (idle.toSeconds() < 1 || idle.compareTo(StartSetting.MAX_AGE) > 0)) {
      problems.add(key + ".index-idle: must be between 1s and 36500d, or 0");
    }
    if (kafka.maxBackfill().asBigInteger().bitLength() >= Long.SIZE) {
      problems.add(key + ".max-backfill: must be below 8 EiB");
    }
    if (kafka.scanBudget().asBigInteger().compareTo(BigInteger.valueOf(ScanLimits.MAX_BYTES)) > 0) {
      problems.add(key + ".scan-budget: must be at most 1G");
    }
    if (kafka
        .bandwidth()
        .map(MemorySize::asBigInteger)
        .filter(rate -> rate.bitLength() >= Long.SIZE || rate.longValue() < MIN_BANDWIDTH)
        .isPresent()) {
      problems.add(key + ".bandwidth: must be at least 64K and below 8 EiB (bytes per second)");
    }
  }

  private void checkStartSetting(String key, String start) {
    try {
      StartSetting.parse(start);
    } catch (IllegalArgumentException e) {
      problems.add(key + ": " + e.getMessage());
    }
  }

  private void checkSourceName(String key, String name) {
    if (!SOURCE_NAME.matcher(name).matches() || name.equals("embedded")) {
      problems.add(
          key + ": a source name may contain only a-z, 0-9 and -, and must not be 'embedded'");
    }
  }

  private void checkDistinctNames(WhenceConfig config) {
    for (String name : config.kafka().keySet()) {
      if (config.archive().containsKey(name)) {
        problems.add("whence.kafka." + name + ": an archive has the same name; rename one of them");
      }
    }
  }

  private void checkPattern(String key, String pattern) {
    try {
      Pattern.compile(pattern);
    } catch (PatternSyntaxException e) {
      problems.add(key + ": invalid regular expression: " + e.getDescription());
    }
  }

  private void requireAnySource(WhenceConfig config) {
    if (!config.embedded().enabled() && config.archive().isEmpty() && config.kafka().isEmpty()) {
      problems.add(
          "whence.embedded.enabled: is false and no other source is configured; set"
              + " whence.archive.NAME.dirs or whence.kafka.NAME.bootstrap");
    }
  }

  private void checkPort(String key, int port) {
    checkBetween(key, 0, MAX_PORT, port);
  }

  private void checkBetween(String key, long min, long max, long value) {
    if (value < min || value > max) {
      problems.add(key + ": " + value + " is not between " + min + " and " + max);
    }
  }

  private void checkPositive(String key, int value) {
    if (value < 1) {
      problems.add(key + ": " + value + " is not positive");
    }
  }

  private void checkPositive(String key, Duration value) {
    if (value.isNegative() || value.isZero()) {
      problems.add(key + ": " + Durations.format(value) + " is not positive");
    }
  }

  private void checkNotNegative(String key, Duration value) {
    if (value.isNegative()) {
      problems.add(key + ": " + Durations.format(value) + " is negative");
    }
  }

  private void checkSize(String key, MemorySize size) {
    long bytes = size.asLongValue();
    if (bytes < 1 || bytes > Integer.MAX_VALUE) {
      problems.add(key + ": " + bytes + " bytes is not between 1 and " + Integer.MAX_VALUE);
    }
  }
}
