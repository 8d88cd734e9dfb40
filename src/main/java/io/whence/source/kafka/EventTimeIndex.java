package io.whence.source.kafka;

import io.whence.decode.EventTimeExtractor;
import io.whence.decode.EventTimeSetting;
import io.whence.decode.EventTimeSpec;
import io.whence.decode.RecordDecoder;
import io.whence.log.file.AtomicFile;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.replica.EventTimeBatches;
import io.whence.source.kafka.replica.ReplicaDirectories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Holds the extraction rules of a Kafka source that indexes event time, which is a time stored in a
 * record's key, value or header. A topic's rule consists of the location of that time in the record
 * and whether a Schema Registry is used to decode it. Immutable.
 *
 * <p>Invariant: all timestamps in a replica were extracted by the same rule. The file {@code
 * event-time.properties} holds each topic's rule, and is updated only after the replicas built with
 * a previous rule are deleted.
 */
public final class EventTimeIndex {
  private static final String RULES_FILE = "event-time.properties";

  /** The property key of the default rule. No topic can have this name. */
  private static final String DEFAULT_RULE_KEY = "*";

  private static final Pattern REPLICA_PATH = Pattern.compile("([\\w-]{22})/([\\w.-]+)-(\\d{1,9})");

  private final EventTimeSetting setting;
  private final Optional<RecordDecoder> decoder;

  public EventTimeIndex(EventTimeSetting setting, Optional<RecordDecoder> decoder) {
    this.setting = setting;
    this.decoder = decoder.map(RecordDecoder::withBackoff);
  }

  /**
   * Returns the subdirectory in which an event-time source stores its replicas. No version of
   * Whence reads this subdirectory when it indexes record timestamps, so the two kinds of replica
   * are never mixed up.
   */
  public static Path directory(Path configured) {
    return configured.resolve("event-time");
  }

  EventTimeSetting setting() {
    return setting;
  }

  EventTimeBatches batches(String topic) {
    return new EventTimeBatches(new EventTimeExtractor(topic, setting.specFor(topic), decoder));
  }

  /**
   * Returns a warning for each per-topic override whose topic does not exist, because a misspelled
   * topic name would otherwise go unnoticed.
   */
  List<String> warnings(Set<String> topics) {
    return setting.overrides().keySet().stream()
        .filter(topic -> !topics.contains(topic))
        .sorted()
        .map(
            "topic '%s' is listed in event-time-topics but does not exist in this source"
                ::formatted)
        .toList();
  }

  /** Deletes the replicas whose rule has changed. Must be called before any replica is opened. */
  void deleteOutdated(Path directory) throws IOException {
    AtomicFile file = new AtomicFile(directory.resolve(RULES_FILE));
    Properties stored = read(file);
    Properties current = new Properties();
    current.setProperty(DEFAULT_RULE_KEY, rule(setting.spec()));
    setting.overrides().forEach((topic, spec) -> current.setProperty(topic, rule(spec)));
    if (current.equals(stored)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> tree = Files.walk(directory.toRealPath(), 2)) {
      paths = tree.map(directory.toRealPath()::relativize).toList();
    }
    for (Path path : paths) {
      Matcher replica = REPLICA_PATH.matcher(path.toString());
      if (replica.matches()
          && !rule(current, replica.group(2)).equals(rule(stored, replica.group(2)))) {
        ReplicaDirectories.delete(
            directory,
            TopicId.parse(replica.group(1)),
            new TopicPartition(replica.group(2), Integer.parseInt(replica.group(3))));
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    current.store(bytes, null);
    file.write(bytes.toByteArray());
  }

  /**
   * Returns the rule in the form in which it is stored. If the event time is in the key or value,
   * the rule also states whether a Schema Registry is configured, because a registry allows more
   * records to be decoded. Replicas with the former rule {@code registry} are rebuilt: their
   * schemas were fetched without a subject, and may have come from the wrong context.
   */
  private String rule(EventTimeSpec spec) {
    boolean decodes = decoder.isPresent() && spec.part() != EventTimeSpec.Part.HEADER;
    return (decodes ? "registry-by-subject " : "plain ") + spec;
  }

  private static String rule(Properties rules, String topic) {
    return rules.getProperty(topic, rules.getProperty(DEFAULT_RULE_KEY, ""));
  }

  /**
   * Reads the stored rules. Returns empty properties if the file is missing or malformed, which
   * causes every replica to be rebuilt.
   */
  private static Properties read(AtomicFile file) throws IOException {
    try {
      Properties rules = new Properties();
      rules.load(new ByteArrayInputStream(file.read().orElse(new byte[0])));
      return rules;
    } catch (IllegalArgumentException e) {
      return new Properties();
    }
  }
}
