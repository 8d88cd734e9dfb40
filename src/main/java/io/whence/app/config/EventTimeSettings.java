package io.whence.app.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.whence.decode.EventTimeSetting;
import io.whence.decode.EventTimeSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Validates the event-time settings of Kafka sources and applies their defaults. */
public final class EventTimeSettings {
  /**
   * The nodes of a Whence cluster exchange their settings in JoinGroup metadata. A value longer
   * than this is replaced by its hash to keep the metadata small.
   */
  private static final int MAX_SHARED_CHARS = 500;

  private EventTimeSettings() {}

  /** Returns a source's event-time setting, or empty if it indexes record timestamps. */
  public static Optional<EventTimeSetting> of(KafkaConfig kafka) {
    Map<String, EventTimeSpec> overrides = new HashMap<>();
    kafka
        .eventTimeTopics()
        .forEach((topic, spec) -> overrides.put(topic, EventTimeSpec.parse(spec)));
    return kafka
        .eventTime()
        .map(spec -> new EventTimeSetting(EventTimeSpec.parse(spec), overrides));
  }

  /**
   * Returns the source name to use in a source's transactional IDs. All sources for the same Kafka
   * cluster must use the same name; otherwise their compare-and-set offset commits would not fence
   * each other.
   */
  public static String transactionalIdSourceName(Map<String, KafkaConfig> sources, String name) {
    return findTransactionalIdSourceName(sources, name).orElseThrow();
  }

  /**
   * Returns the name for the transactional IDs, or empty if the bootstrap addresses do not show
   * which other source uses the same Kafka cluster.
   */
  private static Optional<String> findTransactionalIdSourceName(
      Map<String, KafkaConfig> sources, String name) {
    KafkaConfig source = Optional.ofNullable(sources.get(name)).orElseThrow();
    if (source.eventTime().isEmpty() || source.commitAs().isPresent()) {
      return source.commitAs().or(() -> Optional.of(name));
    }
    TreeMap<String, KafkaConfig> sameCluster = new TreeMap<>(sources);
    sameCluster
        .values()
        .removeIf(other -> Collections.disjoint(other.bootstrap(), source.bootstrap()));
    List<String> names =
        sameCluster.entrySet().stream()
            .flatMap(
                other ->
                    other.getValue().eventTime().isEmpty()
                        ? Optional.of(other.getKey()).stream()
                        : other.getValue().commitAs().stream())
            .distinct()
            .toList();
    if (names.size() == 1) {
      return Optional.of(names.get(0));
    }
    return names.isEmpty() && sameCluster.size() == sources.size()
        ? Optional.of(sameCluster.firstKey())
        : Optional.empty();
  }

  /**
   * Returns the event-time settings as a suffix for the {@code start} value, which the nodes of a
   * Whence cluster compare when they join. A separate key would not work: nodes ignore keys that
   * only one of them has, so a node running an older release without event-time support could still
   * join.
   */
  static String startSettingSuffix(WhenceConfig config, String name, KafkaConfig kafka) {
    return of(kafka)
        .map(EventTimeSetting::toString)
        .map(
            text ->
                text.length() > MAX_SHARED_CHARS
                    ? "sha256:" + Hashing.sha256().hashString(text, UTF_8)
                    : text)
        .map(
            text ->
                " with event-time %s and commit-as %s"
                    .formatted(text, transactionalIdSourceName(config.kafka(), name)))
        .orElse("");
  }

  /** Returns the invalid settings, each starting with its key. */
  static List<String> problems(Map<String, KafkaConfig> sources) {
    List<String> problems = new ArrayList<>();
    sources.forEach(
        (name, kafka) -> {
          List<String> sourceProblems =
              kafka.eventTime().isPresent()
                  ? problems(sources, name, kafka)
                  : problemsWithoutEventTime(kafka);
          sourceProblems.forEach(problem -> problems.add("whence.kafka." + name + "." + problem));
        });
    return problems;
  }

  private static List<String> problemsWithoutEventTime(KafkaConfig kafka) {
    if (!kafka.eventTimeTopics().isEmpty()) {
      return List.of("event-time-topics: requires event-time, which applies to the other topics");
    }
    return kafka.commitAs().isPresent() ? List.of("commit-as: requires event-time") : List.of();
  }

  private static List<String> problems(
      Map<String, KafkaConfig> sources, String name, KafkaConfig kafka) {
    List<String> problems = new ArrayList<>();
    Map<String, String> specs =
        new TreeMap<>(Map.of("event-time", kafka.eventTime().orElseThrow()));
    kafka.eventTimeTopics().forEach((topic, spec) -> specs.put("event-time-topics." + topic, spec));
    specs.forEach(
        (key, spec) -> {
          try {
            EventTimeSpec.parse(spec);
          } catch (IllegalArgumentException e) {
            problems.add(key + ": " + e.getMessage());
          }
        });
    String cause = " with event-time, because the brokers cannot search unindexed records by it";
    if (!kafka.start().equals(StartSetting.EARLIEST)) {
      problems.add("start: must be earliest" + cause + "; limit the download with topics");
    }
    if (kafka.indexRetention().isPresent()) {
      problems.add("index-retention: cannot be used" + cause + "; remove it");
    }
    if (findTransactionalIdSourceName(sources, name).isEmpty()) {
      problems.add(
          "commit-as: required, because the bootstrap addresses do not show which source serves the"
              + " same Kafka cluster; set it to that source's name, or to "
              + name
              + " if there is none");
    }
    if (kafka.commitAs().filter(ConfigChecks.SOURCE_NAME.asMatchPredicate().negate()).isPresent()) {
      problems.add("commit-as: must be a source name containing only a-z, 0-9 and -");
    }
    return problems;
  }
}
