package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Starts a real broker on a copy of a log directory that has no cluster metadata, such as one that
 * Whence wrote. The broker first creates topics with the same names, and the copy gets their topic
 * IDs. The log may contain higher leader epochs than the broker has reached; if that matters, use
 * {@link KafkaBroker#startOn} with the log's metadata. Thread-safe.
 */
public final class BrokerOnCopiedLogs {
  private static final Pattern PARTITION = Pattern.compile("([a-zA-Z0-9._-]+)-(\\d+)");

  /** The controller rejects a request that needs more than 10,000 metadata records. */
  private static final int MAX_NEW_PARTITIONS = 5_000;

  private static final String OFFSETS_TOPIC = "__consumer_offsets";
  private static final String TOPIC_ID_FILE = "partition.metadata";
  private static final List<String> STATE_FILES =
      List.of(
          ".kafka_cleanshutdown",
          "recovery-point-offset-checkpoint",
          "replication-offset-checkpoint",
          "log-start-offset-checkpoint");

  private BrokerOnCopiedLogs() {}

  /**
   * Starts a broker on a copy of the non-internal partitions. The broker recovers them if the
   * directory has no clean shutdown marker.
   *
   * @param overrides broker settings that replace the defaults
   */
  public static KafkaBroker start(Path logDir, Map<String, String> overrides) {
    return start(logDir, () -> KafkaBroker.start(overrides), name -> !name.startsWith("__"));
  }

  /** Like {@link #start(Path, Map)}, with custom JVM options. */
  public static KafkaBroker start(
      Path logDir, Map<String, String> overrides, List<String> jvmOptions) {
    return start(
        logDir, () -> KafkaBroker.start(overrides, jvmOptions), name -> !name.startsWith("__"));
  }

  /**
   * Like {@link #start(Path, Map)}, but also copies the offsets topic, so that the broker
   * coordinates its groups. All partitions of that topic must be present.
   */
  public static KafkaBroker startWithGroups(Path logDir, Map<String, String> overrides) {
    Map<String, String> settings = new HashMap<>(overrides);
    int partitions = topics(partitionDirs(logDir, OFFSETS_TOPIC::equals)).get(OFFSETS_TOPIC);
    settings.put("offsets.topic.num.partitions", String.valueOf(partitions));
    return start(
        logDir,
        () -> KafkaBroker.start(settings),
        name -> !name.startsWith("__") || name.equals(OFFSETS_TOPIC));
  }

  private static KafkaBroker start(
      Path logDir, Supplier<KafkaBroker> starter, Predicate<String> topics) {
    List<String> partitionDirs = partitionDirs(logDir, topics);
    KafkaBroker broker = starter.get();
    try {
      createTopics(broker, topics(partitionDirs));
      broker.stop();
      for (String dir : partitionDirs) {
        replacePartition(logDir.resolve(dir), broker.logDir().resolve(dir));
      }
      for (String name : STATE_FILES) {
        replaceFile(logDir.resolve(name), broker.logDir().resolve(name));
      }
      broker.restart();
      return broker;
    } catch (IOException e) {
      broker.close();
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      broker.close();
      throw e;
    }
  }

  private static List<String> partitionDirs(Path logDir, Predicate<String> topics) {
    try (var entries = Files.list(logDir)) {
      return entries
          .filter(Files::isDirectory)
          .map(dir -> dir.getFileName().toString())
          .filter(
              name -> {
                Matcher matcher = PARTITION.matcher(name);
                return matcher.matches() && topics.test(matcher.group(1));
              })
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, Integer> topics(List<String> partitionDirs) {
    Map<String, Integer> partitionCounts = new TreeMap<>();
    for (String dir : partitionDirs) {
      Matcher name = PARTITION.matcher(dir);
      if (name.matches()) {
        partitionCounts.merge(name.group(1), Integer.parseInt(name.group(2)) + 1, Math::max);
      }
    }
    return partitionCounts;
  }

  private static void createTopics(KafkaBroker broker, Map<String, Integer> topics) {
    List<NewTopic> newTopics =
        topics.entrySet().stream()
            .map(
                topic ->
                    new NewTopic(
                            topic.getKey(),
                            Math.min(topic.getValue(), MAX_NEW_PARTITIONS),
                            (short) 1)
                        .configs(
                            topic.getKey().equals(OFFSETS_TOPIC)
                                ? Map.of("cleanup.policy", "compact")
                                : Map.of()))
            .toList();
    try (Admin admin = broker.admin()) {
      KafkaTopics.create(admin, newTopics);
      topics.forEach(
          (topic, count) -> {
            for (int size = MAX_NEW_PARTITIONS; size < count; size += MAX_NEW_PARTITIONS) {
              KafkaTopics.grow(admin, topic, Math.min(count, size + MAX_NEW_PARTITIONS));
            }
          });
    }
  }

  private static void replacePartition(Path from, Path to) throws IOException {
    byte[] topicId = Files.readAllBytes(to.resolve(TOPIC_ID_FILE));
    Directories.delete(to);
    Directories.copy(from, to);
    Files.write(to.resolve(TOPIC_ID_FILE), topicId);
  }

  private static void replaceFile(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    } else {
      Files.deleteIfExists(to);
    }
  }
}
