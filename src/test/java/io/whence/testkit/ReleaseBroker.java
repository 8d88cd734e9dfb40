package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.awaitility.Awaitility;

/** A single broker of any release, started from Maven artifacts on loopback ports. */
public final class ReleaseBroker implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
  private static final String COMMON =
      """
      log.retention.ms=-1
      log.index.size.max.bytes=65536
      log.cleaner.dedupe.buffer.size=2097152
      auto.create.topics.enable=false
      group.initial.rebalance.delay.ms=0
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      """;
  private static final String TIERED =
      """
      remote.log.storage.system.enable=true
      remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage
      remote.log.metadata.manager.listener.name=PLAINTEXT
      remote.log.manager.task.interval.ms=500
      rlmm.config.remote.log.metadata.topic.replication.factor=1
      rlmm.config.remote.log.metadata.topic.num.partitions=1
      log.initial.task.delay.ms=500
      log.retention.check.interval.ms=500
      log.flush.start.offset.checkpoint.interval.ms=200
      """;

  private final KafkaRelease release;
  private final Path home;
  private final int port = FreePorts.next();
  private final int quorumPort = FreePorts.next();

  /** Newest first. */
  private final Deque<ChildJvm> processes = new ArrayDeque<>();

  /** The broker keeps its data and logs in {@code home}. */
  public ReleaseBroker(KafkaRelease release, Path home) {
    this.release = release;
    this.home = home;
  }

  /** Starts the broker and waits until it is registered. */
  public void start() throws IOException {
    String settings = Files.writeString(home.resolve("server.properties"), settings()).toString();
    if (release.usesZooKeeper()) {
      startZooKeeper();
    } else {
      launch(
          "kafka.tools.StorageTool",
          "Formatting",
          "format",
          "-t",
          KafkaDirectories.randomId(),
          "-c",
          settings);
      assertThat(processes.getFirst().waitFor(LIMIT)).isTrue();
    }
    launch(
        "kafka.Kafka",
        release.usesZooKeeper() ? "[KafkaServer id=1] started" : "Kafka Server started",
        settings);
  }

  private String settings() {
    String listener = "PLAINTEXT://" + bootstrapServers();
    String quorum =
        release.usesZooKeeper()
            ? """
            broker.id=1
            listeners=%1$s
            zookeeper.connect=127.0.0.1:%2$d
            """
            : """
            node.id=1
            process.roles=broker,controller
            listeners=%1$s,CONTROLLER://127.0.0.1:%2$d
            advertised.listeners=%1$s
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%2$d
            """;
    String extra =
        switch (release.setup()) {
          case NO_TOPIC_IDS -> "inter.broker.protocol.version=2.7";
          case TIERED -> TIERED + "rsm.config.dir=" + home.resolve("remote");
          default -> "";
        };
    return String.join(
        "\n",
        COMMON,
        quorum.formatted(listener, quorumPort),
        "log.dirs=" + home.resolve("logs"),
        extra);
  }

  private void startZooKeeper() throws IOException {
    Path settings =
        Files.write(
            home.resolve("zookeeper.properties"),
            List.of(
                "dataDir=" + home.resolve("zookeeper"),
                "clientPort=" + quorumPort,
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false"));
    launch(
        "org.apache.zookeeper.server.ZooKeeperServerMain", "binding to port", settings.toString());
  }

  private void launch(String mainClass, String readyLine, String... args) throws IOException {
    Path log = home.resolve(mainClass + ".log");
    ChildJvm child =
        ChildJvm.start(
            KafkaLibraries.classPath(release.version()),
            JVM_OPTIONS,
            mainClass,
            List.of(args),
            ProcessBuilder.Redirect.appendTo(log.toFile()),
            log);
    processes.push(child);
    Awaitility.await(mainClass)
        .atMost(LIMIT)
        .until(() -> !child.process().isAlive() || Files.readString(log).contains(readyLine));
    assertThat(Files.readString(log)).contains(readyLine);
  }

  public String bootstrapServers() {
    return "127.0.0.1:" + port;
  }

  /** Copies the log directory while the broker is paused, like a volume snapshot. */
  public Path snapshot() {
    Path copy = home.resolve("snapshot");
    processes.getFirst().signal("STOP");
    try {
      Directories.copy(home.resolve("logs"), copy);
    } finally {
      processes.getFirst().signal("CONT");
    }
    return copy;
  }

  @Override
  public void close() {
    processes.forEach(ChildJvm::close);
  }
}
