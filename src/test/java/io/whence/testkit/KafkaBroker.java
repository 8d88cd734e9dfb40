package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;

/**
 * A real single-broker cluster in a child process, on loopback ports that stay the same when it
 * restarts. Retention is disabled. The process exits with this JVM, even after a kill. Not
 * thread-safe.
 *
 * <pre>{@code
 * try (KafkaBroker broker = KafkaBroker.start(Map.of("log.index.interval.bytes", "64"));
 *     Admin admin = broker.admin()) {
 *   ...
 *   broker.kill();
 *   broker.restart();
 * }
 * }</pre>
 */
public final class KafkaBroker implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
  private static final Duration DUMP_LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final String STARTED = "Kafka Server started";
  private static final List<String> JVM_OPTIONS = ShortLivedJvm.options("-Xms64m", "-Xmx512m");
  private static final List<String> LOGGING =
      List.of(
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
          "-Dorg.slf4j.simpleLogger.showDateTime=true");

  private final Path home;
  private final KafkaSettings settings;
  private final List<String> jvmOptions;
  private ChildJvm process;
  private boolean shared;

  private KafkaBroker(
      Path home, KafkaSettings settings, List<String> jvmOptions, ChildJvm process) {
    this.home = home;
    this.settings = settings;
    this.jvmOptions = jvmOptions;
    this.process = process;
  }

  /**
   * Starts a broker on new directories.
   *
   * @param overrides broker settings that replace the defaults
   */
  public static KafkaBroker start(Map<String, String> overrides) {
    return start(overrides, testOptions());
  }

  /** Like {@link #start(Map)}, with custom JVM options. */
  public static KafkaBroker start(Map<String, String> overrides, List<String> jvmOptions) {
    Path home = Directories.temporary("whence-broker");
    KafkaDirectories directories =
        new KafkaDirectories(home.resolve("data"), home.resolve("metadata"));
    return start(home, directories, settings -> overrides, jvmOptions);
  }

  /**
   * Starts a broker on existing directories, which it modifies and does not delete.
   *
   * @param metadataDir the metadata of the cluster that wrote the partitions. Without it, the
   *     broker treats them as strays; use {@link BrokerOnCopiedLogs} instead
   * @param overrides broker settings that replace the defaults
   */
  public static KafkaBroker startOn(Path logDir, Path metadataDir, Map<String, String> overrides) {
    return startOn(logDir, metadataDir, overrides, testOptions());
  }

  /** Like {@link #startOn(Path, Path, Map)}, with custom JVM options. */
  public static KafkaBroker startOn(
      Path logDir, Path metadataDir, Map<String, String> overrides, List<String> jvmOptions) {
    KafkaDirectories directories = new KafkaDirectories(logDir, metadataDir);
    return start(
        Directories.temporary("whence-broker"), directories, settings -> overrides, jvmOptions);
  }

  /**
   * Starts a broker on directories that it does not delete.
   *
   * @param overrides computes the settings that replace the defaults, once the ports are known
   */
  static KafkaBroker start(
      KafkaDirectories directories, Function<KafkaSettings, Map<String, String>> overrides) {
    return start(Directories.temporary("whence-broker"), directories, overrides, testOptions());
  }

  private static KafkaBroker start(
      Path home,
      KafkaDirectories directories,
      Function<KafkaSettings, Map<String, String>> overrides,
      List<String> jvmOptions) {
    directories.format();
    KafkaSettings settings = KafkaSettings.onFreePorts(directories);
    settings.write(home.resolve("server.properties"), overrides.apply(settings));
    KafkaBroker broker =
        new KafkaBroker(home, settings, jvmOptions, startProcess(home, jvmOptions));
    try {
      broker.awaitStart();
    } catch (IllegalStateException e) {
      broker.close();
      throw e;
    }
    return broker;
  }

  /** Returns the address for clients. */
  public String bootstrapServers() {
    return "127.0.0.1:" + settings.clientPort();
  }

  /** Creates an admin client, which the caller must close. */
  public Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
  }

  public long pid() {
    return process.process().pid();
  }

  public Path logDir() {
    return settings.directories().logDir();
  }

  public Path metadataDir() {
    return settings.directories().metadataDir();
  }

  /** Returns the process's log output since its last start. */
  public String processLog() {
    Path file = logFile(home);
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Shuts the broker down cleanly, so that it flushes its logs and writes the shutdown marker. */
  public void stop() {
    requireUnshared();
    if (process.process().isAlive() && !process.terminate(STOP_LIMIT)) {
      process.kill();
      throw failure("did not stop within " + STOP_LIMIT);
    }
  }

  /** Kills the broker with SIGKILL. */
  public void kill() {
    requireUnshared();
    process.kill();
  }

  /** Sends SIGSTOP. Connections stay open, but get no response. */
  public void pause() {
    requireUnshared();
    process.signal("STOP");
  }

  /** Sends SIGCONT after {@link #pause}. */
  public void resume() {
    if (!process.process().isAlive()) {
      throw failure("exited while paused");
    }
    process.signal("CONT");
  }

  /** Returns the address of the controller in the process. */
  String controllerAddress() {
    return "127.0.0.1:" + settings.controllerPort();
  }

  /** Starts the broker again, on the same directories and ports, after a stop or a kill. */
  public void restart() {
    if (process.process().isAlive()) {
      throw new IllegalStateException("the broker is still running");
    }
    try {
      // awaitStart must not find the previous process's startup line.
      Files.deleteIfExists(logFile(home));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    process = startProcess(home, jvmOptions);
    awaitStart();
  }

  void markShared() {
    shared = true;
  }

  private void requireUnshared() {
    if (shared) {
      throw new IllegalStateException("other tests share this broker; use KafkaBroker.start");
    }
  }

  /** Destroys the broker, unless it goes back to {@link SharedBroker}. */
  @Override
  public void close() {
    if (shared) {
      SharedBroker.release(this);
    } else {
      destroy();
    }
  }

  /** Kills the broker and deletes the directories that the caller did not supply. */
  void destroy() {
    process.close();
    Directories.delete(home);
  }

  /** Returns a mutable copy of the default JVM options. */
  public static List<String> testOptions() {
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    options.addAll(
        ClassArchive.options("broker", KafkaLibraries.classPath(), KafkaBroker::dumpClasses));
    return options;
  }

  /** Archives the classes that a broker loads to start, create a topic and stop. */
  private static void dumpClasses(Path archive) {
    Path classes = archive.resolveSibling("classes.txt");
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    options.add("-XX:DumpLoadedClassList=" + classes);
    try (KafkaBroker broker = start(Map.of(), options)) {
      try (Admin admin = broker.admin()) {
        KafkaTopics.create(admin, "warm-up", 1);
      }
      broker.stop();
    }
    Command.run(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xshare:dump",
            "-XX:SharedClassListFile=" + classes,
            "-XX:SharedArchiveFile=" + archive,
            "-cp",
            KafkaLibraries.classPath()),
        Build.directory(),
        DUMP_LIMIT);
  }

  private static Path logFile(Path home) {
    return home.resolve("server.log");
  }

  private static ChildJvm startProcess(Path home, List<String> jvmOptions) {
    Path log = logFile(home);
    List<String> options = new ArrayList<>(jvmOptions);
    options.addAll(LOGGING);
    return ChildJvm.start(
        KafkaLibraries.classPath(),
        options,
        "kafka.Kafka",
        List.of(home.resolve("server.properties").toString()),
        ProcessBuilder.Redirect.appendTo(log.toFile()),
        log);
  }

  private void awaitStart() {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (!processLog().contains(STARTED)) {
      if (process.waitFor(POLL)) {
        throw failure("ended with " + process.process().exitValue() + " instead of starting");
      }
      if (System.nanoTime() > deadline) {
        process.kill();
        throw failure("did not start within " + START_LIMIT);
      }
    }
  }

  private IllegalStateException failure(String what) {
    return new IllegalStateException("the broker " + what + ":\n" + processLog());
  }
}
