package io.whence.app.config;

import io.whence.cluster.Cluster;
import io.whence.model.Durations;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.StartPoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates {@code whence.cluster.*} and applies its defaults. */
public final class ClusterSettings {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

  /**
   * The name of the topic that stores the cluster's state must contain "whence", so that a wrong
   * setting cannot make Whence write to an application's topic.
   */
  private static final Pattern STATE_TOPIC = Pattern.compile("(?=.*whence)[A-Za-z0-9._-]{1,249}");

  private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9._:\\[\\]-]{1,255}");
  private static final Pattern ADDRESS =
      Pattern.compile("([A-Za-z0-9._-]{1,249}|\\[[0-9A-Fa-f:.]{2,45}]):([1-9][0-9]{0,4})");
  private static final Pattern WILDCARD = Pattern.compile("\\[?[0.:]+]?");
  private static final int MAX_PORT = 65_535;
  private static final int MAX_REPLICAS = 16;

  private ClusterSettings() {}

  /**
   * Returns the options with which a Kafka source joins the Whence cluster, or empty if no cluster
   * is configured.
   */
  public static Optional<ClusterOptions> options(
      WhenceConfig config, String source, KafkaConfig kafka) {
    ClusterConfig cluster = config.cluster();
    if (cluster.name().isEmpty()) {
      return Optional.empty();
    }
    String address = address(config).orElseThrow();
    String key = "whence.kafka." + source;
    StartPoint start = StartSetting.parse(kafka.start());
    String stateTopic =
        cluster.stateTopic().orElse(Cluster.STATE_TOPIC_PREFIX + cluster.name().get());
    Map<String, String> settingsThatMustMatch =
        Map.of(
            "whence.cluster.state-topic",
            stateTopic,
            key + ".topics",
            kafka.topics().orElse(".*"),
            key + ".exclude",
            kafka.exclude().orElse(""),
            key + ".start",
            (start instanceof StartPoint.Ago ago ? Durations.format(ago.span()) : kafka.start())
                + EventTimeSettings.startSettingSuffix(config, source, kafka),
            key + ".transactions",
            String.valueOf(kafka.transactions()),
            "whence.grpc.tls.certificate",
            config.grpc().tls().certificate().isPresent() ? "set" : "unset");
    return Optional.of(
        new ClusterOptions(
            cluster.name().get(),
            stateTopic,
            cluster.nodeId().orElse(address),
            address,
            cluster.zone().orElse(""),
            cluster.replicationFactor(),
            cluster.sessionTimeout(),
            cluster.reassignDelay(),
            settingsThatMustMatch));
  }

  private static Optional<String> address(WhenceConfig config) {
    GrpcConfig grpc = config.grpc();
    if (config.cluster().advertise().isPresent() || grpc.port() == 0) {
      return config.cluster().advertise();
    }
    try {
      String host =
          WILDCARD.matcher(grpc.host()).matches()
              ? InetAddress.getLocalHost().getCanonicalHostName()
              : grpc.host();
      boolean needsBrackets = host.contains(":") && !host.startsWith("[");
      return Optional.of((needsBrackets ? "[" + host + "]" : host) + ":" + grpc.port());
    } catch (UnknownHostException e) {
      return Optional.empty(); // problems() reports the missing address.
    }
  }

  /** Returns an error message for each invalid setting, starting with the setting's key. */
  static List<String> problems(WhenceConfig config) {
    ClusterConfig cluster = config.cluster();
    if (cluster.name().isEmpty()) {
      return hasOtherSettings(cluster)
          ? List.of(
              "whence.cluster.name: required by the other cluster settings; add --cluster NAME")
          : List.of();
    }
    return problemsWhenClusterEnabled(config, cluster);
  }

  private static boolean hasOtherSettings(ClusterConfig cluster) {
    return Stream.of(cluster.advertise(), cluster.nodeId(), cluster.zone(), cluster.stateTopic())
        .anyMatch(Optional::isPresent);
  }

  private static List<String> problemsWhenClusterEnabled(
      WhenceConfig config, ClusterConfig cluster) {
    Optional<String> address = address(config);
    String labelFormatHint = ": use 1 to 255 letters, digits and . _ : [ ] -";
    return Stream.of(
            check(
                matches(NAME, cluster.name()),
                "name: use 1 to 63 letters, digits, _ and -, starting with a letter or digit"),
            check(
                !config.kafka().isEmpty(),
                "name: a cluster needs a Kafka source; add --kafka NAME=HOST:PORT"),
            check(
                matches(STATE_TOPIC, cluster.stateTopic()),
                "state-topic: use a valid topic name that contains 'whence', such as whence-state"),
            check(matches(LABEL, cluster.nodeId()), "node-id" + labelFormatHint),
            check(matches(LABEL, cluster.zone()), "zone" + labelFormatHint),
            check(
                address.isPresent(),
                "advertise: required when the gRPC port is 0 or the host name does not resolve"),
            check(
                address.map(ClusterSettings::isAddress).orElse(true),
                "advertise: expected a HOST:PORT that peers can connect to, such as 10.0.0.5:9000"),
            check(
                cluster.replicationFactor() >= 1 && cluster.replicationFactor() <= MAX_REPLICAS,
                "replication-factor: must be between 1 and " + MAX_REPLICAS),
            check(
                isInRange(cluster.sessionTimeout(), Duration.ofSeconds(1)),
                "session-timeout: must be between 1s and 1h"),
            check(
                isInRange(cluster.reassignDelay(), Duration.ZERO),
                "reassign-delay: must be between 0 and 1h"))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> check(boolean valid, String problem) {
    return valid ? Optional.empty() : Optional.of("whence.cluster." + problem);
  }

  private static boolean matches(Pattern pattern, Optional<String> value) {
    return value.stream().allMatch(pattern.asMatchPredicate());
  }

  private static boolean isAddress(String text) {
    Matcher address = ADDRESS.matcher(text);
    return address.matches()
        && !WILDCARD.matcher(address.group(1)).matches()
        && Integer.parseInt(address.group(2)) <= MAX_PORT;
  }

  private static boolean isInRange(Duration value, Duration min) {
    return value.compareTo(min) >= 0 && value.compareTo(Duration.ofHours(1)) <= 0;
  }
}
