package io.whence.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.MemorySize;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.whence.source.kafka.membership.ClusterOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigTest {
  @Test
  void defaultSettings_passValidation() {
    WhenceConfig config = config(Map.of());
    assertThat(ConfigChecks.problems(config)).isEmpty();
    assertThat(config.grpc().port()).isEqualTo(9000);
    assertThat(config.grpc().host()).isEqualTo("127.0.0.1");
    assertThat(config.limits().partitionsPerCall()).isEqualTo(20_000);
    assertThat(config.groups().retention()).isEqualTo(Duration.ofDays(7));
    assertThat(config.groups().segmentBytes().asLongValue()).isEqualTo(8 << 20);
    assertThat(config.archive()).isEmpty();
  }

  @Test
  void emptyAccessPolicySetting_isRejected() {
    assertThat(List.of("", "${unset}", "${unset:}"))
        .allSatisfy(
            value -> {
              Map<String, String> settings = Map.of("whence.access.policy", value);
              assertThat(CheckedConfig.emptyPolicyProblem(config(settings), rawConfig(settings)))
                  .isPresent();
            });
    assertThat(CheckedConfig.emptyPolicyProblem(config(Map.of()), rawConfig(Map.of()))).isEmpty();
  }

  private static WhenceConfig clustered(String key, String value) {
    Map<String, String> settings =
        new HashMap<>(Map.of("whence.kafka.prod.bootstrap", "b:1", "whence.cluster.name", "c"));
    settings.put("whence." + key, value);
    return config(settings);
  }

  @ParameterizedTest
  @CsvSource({
    "name, a/b",
    "state-topic, orders",
    "state-topic, whence/state",
    "node-id, a b",
    "zone, a=b",
    "advertise, host",
    "advertise, 0.0.0.0:1",
    "advertise, [::]:1",
    "advertise, h:0",
    "advertise, h:65536",
    "advertise, http://h:1",
    "replication-factor, 0",
    "session-timeout, 0s",
    "reassign-delay, 2h"
  })
  void invalidClusterSetting_isReportedWithItsKey(String key, String value) {
    assertThat(ConfigChecks.problems(clustered("cluster." + key, value)))
        .singleElement()
        .asString()
        .startsWith("whence.cluster." + key + ": ");
  }

  @Test
  void incompleteClusterSettings_errorNamesTheMissingSetting() {
    assertThat(ConfigChecks.problems(clustered("grpc.port", "0")))
        .singleElement()
        .asString()
        .contains("advertise");
    assertThat(ConfigChecks.problems(config(Map.of("whence.cluster.name", "c"))))
        .singleElement()
        .asString()
        .contains("--kafka");
    assertThat(ConfigChecks.problems(config(Map.of("whence.cluster.zone", "z"))))
        .singleElement()
        .asString()
        .contains("--cluster");
  }

  @ParameterizedTest
  @CsvSource({
    "grpc.port, 9001, 127.0.0.1:9001",
    "grpc.host, ::1, [::1]:9000",
    "cluster.advertise, h:1, h:1"
  })
  void nodeId_defaultsToTheAdvertisedAddress(String key, String value, String expected) {
    WhenceConfig config = clustered(key, value);
    ClusterOptions options =
        ClusterSettings.options(config, "prod", config.kafka().get("prod")).orElseThrow();
    assertThat(List.of(options.nodeId(), options.address())).containsOnly(expected);
  }

  @Test
  void archiveSourceSettings_areParsedAndKeyedBySourceName() {
    WhenceConfig config =
        config(Map.of("whence.archive.old.dirs", "/a,/b", "whence.archive.old.salvage", "true"));
    assertThat(config.archive().get("old").dirs()).hasSize(2);
    assertThat(config.archive().get("old").salvage()).isTrue();
    assertThat(ConfigChecks.problems(config)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "whence.grpc.port, 65536",
    "whence.grpc.port, -1",
    "whence.http.port, 70000",
    "whence.http.tls-port, 70000",
    "whence.http.allowed-hosts, whence.test:8443",
    "whence.limits.partitions-per-call, 0",
    "whence.limits.default-deadline, 0s",
    "whence.limits.stream-stall, 0s",
    "whence.limits.calls-in-flight-per-connection, 0",
    "whence.limits.watches, 0",
    "whence.limits.watched-partitions, 0",
    "whence.limits.watch-stall, 0s",
    "whence.workers.threads, 0",
    "whence.workers.write-threads, 0",
    "whence.workers.queue, 0",
    "whence.shutdown.grace, -1s",
    "whence.grpc.max-inbound-message-size, 4G",
    "whence.grpc.max-connection-age, 0s",
    "whence.grpc.host, 0.0.0.0",
    "whence.groups.retention, 0s",
    "whence.groups.expiry-interval, -1s",
    "whence.groups.history, -1",
    "whence.groups.history, 101",
    "whence.groups.request-window, 0s",
    "whence.groups.max-requests, 0",
    "whence.groups.plan-ttl, 0s",
    "whence.groups.metadata-max-chars, 10923",
    "whence.groups.segment-bytes, 1000K",
    "whence.groups.segment-bytes, 2G",
    "whence.groups.compaction-interval, 0s",
    "whence.archive.Bad_Name.dirs, /a",
    "whence.archive.embedded.dirs, /a",
  })
  void outOfRangeSetting_isReportedWithItsKey(String key, String value) {
    assertThat(ConfigChecks.problems(config(Map.of(key, value))))
        .singleElement()
        .asString()
        .startsWith(key.replace(".dirs", "") + ": ");
  }

  @ParameterizedTest
  @CsvSource({
    "whence.kafka.prod.lag-interval, -1s",
    "whence.kafka.prod.lag-groups, (",
    "whence.kafka.prod.lag-max-series, 0",
    "whence.kafka.prod.lag-allowed-delay, 90m",
    "whence.kafka.prod.lag-allowed-delay, etl=90",
    "whence.kafka.prod.lag-allowed-delay, etl=0s",
    "whence.kafka.prod.lag-allowed-delay, etl=-1h",
    "whence.kafka.prod.lag-allowed-delay, etl=99999999999999999999d",
    "whence.kafka.prod.lag-allowed-delay, *=1h",
  })
  void invalidKafkaSourceSetting_isReportedWithItsKey(String key, String value) {
    assertThat(
            ConfigChecks.problems(
                config(Map.of("whence.kafka.prod.bootstrap", "127.0.0.1:1", key, value))))
        .singleElement()
        .asString()
        .startsWith(key + ": ");
  }

  @ParameterizedTest
  @CsvSource({
    "earliest, true",
    "latest, true",
    "on-demand, true",
    "never, true",
    "7d, true",
    "12h, true",
    "PT90M, true",
    "yesterday, false",
    "Latest, false",
    "0s, false",
    "-1h, false",
    "7 days, false",
  })
  void kafkaSourceStartSetting_acceptsDurationOrKeyword(String start, boolean isValid) {
    List<String> problems =
        ConfigChecks.problems(
            config(
                Map.of("whence.kafka.prod.bootstrap", "a:9092", "whence.kafka.prod.start", start)));
    assertThat(problems).hasSize(isValid ? 0 : 1);
    assertThat(problems)
        .allSatisfy(
            problem ->
                assertThat(problem).startsWith("whence.kafka.prod.start: ").contains("earliest"));
  }

  @ParameterizedTest
  @CsvSource({
    "bandwidth, 64K, 0",
    "bandwidth, 10G, 0",
    "bandwidth, 20, 1",
    "bandwidth, 9Z, 1",
    "index-after, 1, 0",
    "index-after, 0, 1",
    "index-idle, 0, 0",
    "index-idle, 10ms, 1",
    "max-backfill, 0, 0",
    "max-backfill, 9Z, 1",
    "index-retention, 7d, 0",
    "index-retention, 0s, 1",
    "index-retention, 99999d, 1"
  })
  void outOfRangeIndexingSettingOfKafkaSource_isRejected(String name, String value, int problems) {
    String key = "whence.kafka.prod." + name;
    assertThat(
            ConfigChecks.problems(
                config(Map.of("whence.kafka.prod.bootstrap", "a:9092", key, value))))
        .hasSize(problems)
        .allMatch(problem -> problem.startsWith(key + ": "));
  }

  @Test
  void configWithoutAnySource_isRejected() {
    assertThat(ConfigChecks.problems(config(Map.of("whence.embedded.enabled", "false"))))
        .singleElement()
        .asString()
        .startsWith("whence.embedded.enabled: ");
    assertThat(
            ConfigChecks.problems(
                config(Map.of("whence.embedded.enabled", "false", "whence.archive.a.dirs", "/a"))))
        .isEmpty();
  }

  @Test
  void invalidTopicRegex_isReportedWithItsKey() {
    assertThat(
            ConfigChecks.problems(
                config(Map.of("whence.archive.a.dirs", "/a", "whence.archive.a.topics", "("))))
        .singleElement()
        .asString()
        .startsWith("whence.archive.a.topics: ");
  }

  @Test
  void wildcardAddress_isAcceptedWithAllowPlaintext() {
    assertThat(
            ConfigChecks.problems(
                config(
                    Map.of("whence.grpc.host", "0.0.0.0", "whence.grpc.allow-plaintext", "true"))))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "certificate=a.pem, whence.grpc.tls.key: is missing",
    "key=a.key, whence.grpc.tls.certificate: is missing",
    "client-ca=a.pem, whence.grpc.tls.certificate: is missing",
    "peer-name=*.example.com, whence.grpc.tls.peer-name: is not a host name",
    "reload=0s, whence.grpc.tls.reload: 0ms is not positive",
  })
  void incompleteTlsSettings_nameTheMissingKey(String setting, String problem) {
    String[] parts = setting.split("=", 2);
    assertThat(ConfigChecks.problems(config(Map.of("whence.grpc.tls." + parts[0], parts[1]))))
        .singleElement()
        .asString()
        .startsWith(problem);
  }

  @ParameterizedTest
  @CsvSource({
    "grpc.tls.certificate=a grpc.tls.key=b grpc.host=0.0.0.0 http.host=127.0.0.1, ''",
    "grpc.tls.certificate=a grpc.tls.key=b grpc.host=0.0.0.0 http.allow-plaintext=true, ''",
    "grpc.tls.certificate=a grpc.tls.key=b grpc.host=0.0.0.0 grpc.allow-plaintext=true, ''",
    "grpc.tls.certificate=a grpc.tls.key=b grpc.host=0.0.0.0, whence.http.host: 0.0.0.0 is reachable",
    "grpc.host=0.0.0.0 http.host=127.0.0.1, whence.grpc.host: 0.0.0.0 is reachable",
    "http.host=0.0.0.0, whence.http.host: 0.0.0.0 is reachable",
    "http.host=0.0.0.0 grpc.allow-plaintext=true, whence.http.host: 0.0.0.0 is reachable",
    "http.host=0.0.0.0 http.allow-plaintext=true, ''",
    "http.host=::1, ''",
  })
  void plaintextOnNonLoopbackAddress_mustBeAllowedExplicitly(String settings, String problem) {
    Map<String, String> all = new TreeMap<>();
    for (String setting : settings.split(" ")) {
      String[] parts = setting.split("=", 2);
      all.put("whence." + parts[0], parts[1]);
    }
    List<String> problems = ConfigChecks.problems(config(all));
    assertThat(problems).hasSize(problem.isEmpty() ? 0 : 1);
    assertThat(problems).allSatisfy(found -> assertThat(found).startsWith(problem));
  }

  @Test
  void defaultPermitKeepAliveTime_isHalfTheMinimumPingIntervalOfGrpcClients() {
    // gRPC clients ping at most every 10 s, and jitter must not get them disconnected.
    assertThat(config(Map.of()).grpc().permitKeepAliveTime()).isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void unknownKey_isRejected() {
    assertThatThrownBy(() -> config(Map.of("whence.grpc.prot", "1")))
        .hasMessageContaining("whence.grpc.prot");
  }

  @ParameterizedTest
  @CsvSource({
    "WHENCE_GRPC_PORT, 1, true",
    "WHENCE_GRPC_MAX_INBOUND_MESSAGE_SIZE, 1, true",
    "WHENCE_DATA, 1, true",
    "WHENCE_ARCHIVE_OLD_DIRS, 1, true",
    "WHENCE_ARCHIVE_VERY_OLD_DIRS_0_, 1, true",
    "WHENCE_KAFKA_PROD_BOOTSTRAP, 1, true",
    "WHENCE_KAFKA_PROD_CLIENT_PROPERTIES, 1, true",
    "WHENCE_KAFKA_VERY_BIG_MAX_STALENESS, 1, true",
    "WHENCE_SERVICE_HOST, 1, true",
    "WHENCE_SERVICE_PORT_GRPC, 1, true",
    "WHENCE_PORT, tcp://10.0.0.1:9000, true",
    "WHENCE_PORT_9000_TCP_ADDR, 1, true",
    "HOME, 1, true",
    "WHENCE_PORT, 9000, false",
    "WHENCE_GRPC_PROT, 1, false",
    "WHENCE_ARCHIVE_OLD_DIR, 1, false",
    "WHENCE_ARCHIVE_OTHER_DIRS, 1, false",
    "WHENCE_ARCHIVE_PROD_BOOTSTRAP, 1, false",
    "WHENCE_KAFKA_PROD_BOOTSTRAPS, 1, false",
    "WHENCE_KAFKA_OTHER_BOOTSTRAP, 1, false",
    "WHENCE_KAFKA_OLD_DIRS, 1, false",
    "WHENCE_PROFILE, prod, true",
  })
  void unknownEnvironmentVariable_isReportedByName(String name, String value, boolean isValid) {
    List<String> problems =
        EnvironmentChecks.problems(
            Map.of(name, value), Set.of("old", "very-old"), Set.of("prod", "very-big"));
    assertThat(problems).hasSize(isValid ? 0 : 1);
    assertThat(problems)
        .allSatisfy(problem -> assertThat(problem).startsWith(name + ": unknown setting"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, true",
    "YES, true",
    "on, true",
    "1, true",
    "false, true",
    "No, true",
    "off, true",
    "0, true",
    "json, false",
    "ture, false",
    "2, false",
  })
  void invalidBoolean_isReportedWithItsKey(String value, boolean isValid) {
    for (String key :
        List.of(
            "whence.log.json",
            "whence.embedded.enabled",
            "whence.grpc.allow-plaintext",
            "whence.http.allow-plaintext",
            "whence.archive.very-old.salvage")) {
      SmallRyeConfig rawConfig =
          rawConfig(Map.of(key, value, "whence.archive.very-old.dirs", "/a"));
      List<String> problems =
          BooleanChecks.problems(rawConfig, rawConfig.getConfigMapping(WhenceConfig.class));
      assertThat(problems)
          .isEqualTo(
              isValid ? List.of() : List.of(key + ": '" + value + "' is neither true nor false"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, '', HTTP_PORT",
    "::1, grpc.tls.certificate=a, HTTP_PORT",
    "127.0.0.1, grpc.tls.certificate=a grpc.tls.client-ca=b, NONE",
    "127.0.0.1, grpc.host=0.0.0.0 grpc.allow-plaintext=true, NONE",
    "0.0.0.0, http.allow-plaintext=true, NONE",
    "127.0.0.1, http.api=off, NONE",
    "0.0.0.0, http.api=on grpc.allow-plaintext=true, HTTP_PORT",
    "0.0.0.0, http.api=on http.allow-plaintext=true, NEEDS_TLS",
    "0.0.0.0, http.api=on grpc.allow-plaintext=true grpc.tls.certificate=a, TLS_PORT"
  })
  void httpApi_isServedOnPlaintextPortOrTlsPortOrDisabledDependingOnSettings(
      String httpHost, String settings, HttpExposure expected) {
    WhenceConfig config =
        config(
            Stream.of(settings.split(" "))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("="))
                .collect(Collectors.toMap(pair -> "whence." + pair[0], pair -> pair[1])));
    assertThat(HttpExposure.of(config.grpc(), config.http(), httpHost)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "grpc.tls.reload=5s, '', grpc.tls.certificate=a",
    "grpc.tls.peer-name=a, grpc.tls.certificate=a, cluster.name=c",
    "http.tls-port=1, grpc.tls.certificate=a, http.api=on",
    "http.allowed-hosts=a, grpc.host=0.0.0.0, http.api=on",
    "cluster.replication-factor=2, '', cluster.name=c",
    "embedded.flush-threads=1, embedded.enabled=false, embedded.enabled=true",
    "groups.retention=1d, embedded.enabled=false, embedded.enabled=true",
    "preload.recent=1h, '', preload.mode=recent",
    "preload.warm-up=1s, preload.mode=lazy, preload.mode=all",
    "traces.ratio=0.5, '', traces.endpoint=http://localhost:4317",
    "kafka.p.lag-groups=a, kafka.p.lag-interval=0, kafka.p.lag-interval=1s",
    "kafka.p.index-retention=1d, kafka.p.start=never, kafka.p.start=on-demand",
    "kafka.p.index-idle=1h, kafka.p.start=earliest, kafka.p.start=on-demand",
    "grpc.tls.client-ca=, '', grpc.tls.client-ca=a",
    "kafka.p.topics=${unset:}, '', kafka.p.topics=a"
  })
  void settingWithoutItsPrerequisite_logsWarningThatItHasNoEffect(
      String setting, String context, String remedy) {
    assertThat(unused(Map.of(), context)).isEmpty();
    assertThat(unused(Map.of(), context, setting))
        .singleElement()
        .asString()
        .startsWith("whence." + setting.substring(0, setting.indexOf('=')) + " ");
    assertThat(unused(Map.of(), context, setting, remedy)).isEmpty();
  }

  @Test
  void environmentVariableIgnoredByServer_logsWarningWithoutItsValue() {
    Map<String, String> variables =
        Map.of("WHENCE_TLS_CERT", "secret", "WHENCE_TOKEN", "secret", "KAFKA_OPTS", "-Dx=secret");
    assertThat(unused(variables)).hasSize(3).noneMatch(warning -> warning.contains("secret"));
    assertThat(unused(variables, "grpc.tls.certificate=a", "access.policy=a"))
        .containsExactly(
            "KAFKA_OPTS is ignored by the server; move its options to WHENCE_JAVA_OPTS");
  }

  private static List<String> unused(Map<String, String> variables, String... settings) {
    Map<String, String> all = new HashMap<>(Map.of("whence.kafka.p.bootstrap", "localhost:1"));
    Stream.of(settings)
        .filter(setting -> !setting.isEmpty())
        .map(setting -> setting.split("=", 2))
        .forEach(pair -> all.put("whence." + pair[0], pair[1]));
    return UnusedSettings.warnings(config(all), rawConfig(all), variables);
  }

  private static WhenceConfig config(Map<String, String> settings) {
    return rawConfig(settings).getConfigMapping(WhenceConfig.class);
  }

  private static SmallRyeConfig rawConfig(Map<String, String> settings) {
    return new SmallRyeConfigBuilder()
        .addDefaultInterceptors()
        .withConverter(Duration.class, 200, new DurationConverter())
        .withConverter(MemorySize.class, 200, new MemorySizeConverter())
        .withMapping(WhenceConfig.class)
        .withSources(new PropertiesConfigSource(settings, "test", 400))
        .build();
  }
}
