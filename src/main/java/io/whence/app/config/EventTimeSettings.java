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

/**
 * Validates the event-time settings of Kafka sources and applies their defaults. A source is a
 * named connection to a Kafka cluster. With {@code event-time}, it indexes a time read from each
 * record's key, value or header instead of the record timestamp.
 */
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
   * Returns the source name to use in transactional IDs. Returns empty if the bootstrap addresses
   * are not enough to determine which other source connects to the same Kafka cluster.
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
   * Returns the event-time settings as text to append to the value of the {@code start} setting.
   *
   * <p>A node can join a Whence cluster only if its settings match those of the other nodes, but
   * the comparison skips keys that only one node has. If the event-time settings had their own key,
   * a node running an older release without event-time support could therefore still join.
   * Appending them to {@code start}, which older releases also compare, prevents this.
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

  /**
   * Returns an error message for each invalid setting. Each message starts with the setting's key.
   */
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
    String cause = " with event-time, because the brokers cannot search by event time";
    if (!kafka.start().equals(StartSetting.EARLIEST)) {
      problems.add("start: must be earliest" + cause + "; set topics to download less data");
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
