package io.whence.bench.records;

import static org.awaitility.Awaitility.await;

import io.whence.cli.Whence;
import io.whence.decode.FakeRegistry;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Kills a replay between two brokers three times, and then compares decoded export and replay with
 * a plain client. Each run is a new JVM with a 256 MB heap. Whence starts through its launcher,
 * with a warm class archive. Arguments: {@code RECORDS ROUNDS}.
 */
public final class RecordsBenchmark {
  private static final int KILLS = 3;

  private static final Path HOME = Path.of(System.getProperty("java.io.tmpdir"));
  private static final Path LAUNCHER = HOME.resolve("bin/whence");

  /** The plain client's options. */
  private static final List<String> JVM =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
          "-Dslf4j.internal.verbosity=ERROR",
          "-Dorg.jboss.logging.provider=jdk");

  private final int records;
  private final String source;
  private final String destination;
  private final Admin admin;
  private long bytes;

  private interface Run {
    double seconds(int round) throws Exception;
  }

  private RecordsBenchmark(int records, KafkaBroker source, KafkaBroker destination) {
    this.records = records;
    this.source = source.bootstrapServers();
    this.destination = destination.bootstrapServers();
    this.admin = destination.admin();
  }

  public static void main(String[] args) throws Exception {
    Map<String, String> settings =
        Map.of("log.retention.ms", "-1", "log.segment.delete.delay.ms", "0");
    boolean passed;
    try (KafkaBroker source = KafkaBroker.start(settings, List.of("-Xmx512m"));
        KafkaBroker destination = KafkaBroker.start(settings, List.of("-Xmx512m"));
        FakeRegistry registry = new FakeRegistry()) {
      registry.registerAvro(Orders.SCHEMA_ID, Orders.SCHEMA);
      KafkaTopics.create(source.admin(), Orders.TOPIC, Orders.PARTITIONS);
      passed =
          new RecordsBenchmark(Integer.parseInt(args[0]), source, destination)
              .run(Integer.parseInt(args[1]), registry.url());
    }
    System.exit(passed ? 0 : 3);
  }

  private boolean run(int rounds, String registry) throws Exception {
    bytes = Orders.write(source, records);
    System.out.printf(Locale.ROOT, "%,d Avro records, %,d MB%n", records, bytes / 1_000_000);
    install();
    replayWithKills();
    String export = "export %s --bootstrap-server %s --decode --schema-registry %s";
    String plain = source + " " + Orders.TOPIC + " " + records;
    boolean decodes =
        compare(
            "decoded export",
            rounds,
            round -> time(Whence.class, export.formatted(Orders.TOPIC, source, registry), records),
            round -> time(PlainClient.class, plain, records));
    boolean replays =
        compare(
            "replay",
            rounds,
            round -> timeCopy(Whence.class, replay("whence-" + round), "whence-" + round, 1),
            round ->
                timeCopy(
                    PlainClient.class,
                    plain + " " + destination + " plain-" + round,
                    "plain-" + round,
                    0));
    return decodes && replays;
  }

  /** Lays out a distribution, and runs it until the launcher has archived its classes. */
  private void install() throws Exception {
    Files.createDirectories(HOME.resolve("bin"));
    Files.copy(
        Path.of(System.getProperty("basedir"), "src/main/dist/bin/whence"),
        LAUNCHER,
        StandardCopyOption.COPY_ATTRIBUTES);
    Files.createSymbolicLink(
        HOME.resolve("libexec"), Path.of(System.getProperty("whence.jar")).getParent());
    KafkaTopics.create(admin, "warm-up", Orders.PARTITIONS);
    for (int run = 0; run < 2; run++) {
      time(Whence.class, replay("warm-up") + " --limit 100", 1);
    }
    await().atMost(Duration.ofMinutes(5)).until(RecordsBenchmark::hasClassArchive);
  }

  private static boolean hasClassArchive() throws IOException {
    try (Stream<Path> files = Files.walk(HOME.resolve("cache"))) {
      return files.anyMatch(file -> file.toString().endsWith(".jsa"));
    } catch (UncheckedIOException lockRemoved) {
      return false;
    }
  }

  private String replay(String topic) {
    return "replay %s --bootstrap-server %s --to-bootstrap-server %s --to-topic %s --apply"
        .formatted(Orders.TOPIC, source, destination, topic);
  }

  private void replayWithKills() throws Exception {
    String topic = "killed";
    KafkaTopics.create(admin, topic, Orders.PARTITIONS);
    String command = replay(topic) + " --resume replay.json";
    for (int kill = 1; kill <= KILLS; kill++) {
      long target = size(topic) + records / 5;
      // The limit lets a small replay last long enough to save progress and be killed.
      Process process = start(Whence.class, command + " --rate " + Math.max(1, records / 10));
      try {
        while (size(topic) < target) {
          if (process.waitFor(20, TimeUnit.MILLISECONDS)) {
            throw new AssertionError("the replay ended before kill " + kill);
          }
        }
      } finally {
        process.destroyForcibly().waitFor();
      }
    }
    time(Whence.class, command, 1);
    System.out.printf(
        Locale.ROOT,
        "replay killed %d times: the destination equals the source, with %,d marked duplicates%n",
        KILLS,
        Orders.compare(source, destination, topic));
    admin.deleteTopics(List.of(topic)).all().get();
  }

  private long size(String topic) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    IntStream.range(0, Orders.PARTITIONS)
        .forEach(partition -> ends.put(new TopicPartition(topic, partition), OffsetSpec.latest()));
    return admin.listOffsets(ends).all().get().values().stream()
        .mapToLong(end -> end.offset())
        .sum();
  }

  /**
   * Alternates between Whence and the plain client, and returns whether Whence's median is at least
   * as fast.
   */
  private boolean compare(String name, int rounds, Run whence, Run plain) throws Exception {
    double[][] seconds = new double[2][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int side : round % 2 == 0 ? new int[] {0, 1} : new int[] {1, 0}) {
        seconds[side][round] = (side == 0 ? whence : plain).seconds(round);
      }
    }
    Arrays.stream(seconds).forEach(Arrays::sort);
    double whenceSeconds = seconds[0][rounds / 2];
    double plainSeconds = seconds[1][rounds / 2];
    System.out.printf(
        Locale.ROOT,
        "%s: Whence %.1f s (%.0f MB/s), plain client %.1f s (%.0f MB/s), %.2f times as fast%n",
        name,
        whenceSeconds,
        (double) bytes / 1e6 / whenceSeconds,
        plainSeconds,
        (double) bytes / 1e6 / plainSeconds,
        plainSeconds / whenceSeconds);
    return whenceSeconds <= plainSeconds;
  }

  private double timeCopy(Class<?> main, String arguments, String topic, int lines)
      throws Exception {
    KafkaTopics.create(admin, topic, Orders.PARTITIONS);
    double seconds = time(main, arguments, lines);
    if (size(topic) != records) {
      throw new AssertionError(topic + " has " + size(topic) + " records");
    }
    admin.deleteTopics(List.of(topic)).all().get();
    return seconds;
  }

  /** Returns the seconds from start to exit of a process that must print this many lines. */
  private static double time(Class<?> main, String arguments, long expectedLines) throws Exception {
    long start = System.nanoTime();
    Process process = start(main, arguments);
    long lines = 0;
    try (InputStream output = process.getInputStream()) {
      byte[] buffer = new byte[64 << 10];
      for (int length = output.read(buffer); length >= 0; length = output.read(buffer)) {
        for (int i = 0; i < length; i++) {
          lines += buffer[i] == '\n' ? 1 : 0;
        }
      }
    }
    if (process.waitFor() != 0 || lines != expectedLines) {
      throw new AssertionError(
          arguments + ": exit code " + process.exitValue() + ", " + lines + " lines");
    }
    return (double) (System.nanoTime() - start) / 1e9;
  }

  /** Leaves out the server's log manager, as the launcher does. */
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.contains("logmanager"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static Process start(Class<?> main, String arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (main == Whence.class) {
      command.add(LAUNCHER.toString());
    } else {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(JVM);
      command.addAll(List.of("-cp", classPath(), main.getName()));
    }
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("WHENCE_CLI_JAVA_OPTS", "-Xmx256m");
    builder.environment().put("XDG_CACHE_HOME", HOME.resolve("cache").toString());
    return builder.directory(HOME.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }
}
