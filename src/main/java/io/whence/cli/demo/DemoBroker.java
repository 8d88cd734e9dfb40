package io.whence.cli.demo;

import io.whence.cli.output.BadInputException;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a single Kafka broker from the same Kafka libraries that this project's tests use. */
final class DemoBroker {
  private static final String SETTINGS =
      """
      process.roles=broker,controller
      node.id=1
      listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
      controller.listener.names=CONTROLLER
      controller.quorum.voters=1@127.0.0.1:%2$s
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      group.initial.rebalance.delay.ms=0
      """;

  private final Path checkout;
  private final Path pom;

  /**
   * Locates the source checkout. Throws if {@code home} is not its {@code src/main/dist} directory.
   */
  DemoBroker(Path home) {
    checkout = home.resolve("../../..").normalize();
    pom = checkout.resolve("src/test/kafka/pom.xml");
    if (!home.endsWith("src/main/dist") || !Files.exists(pom)) {
      throw new BadInputException(
          "--cluster",
          "the distribution contains no Kafka broker; run ./whence demo --cluster from a source checkout");
    }
  }

  /** Starts the broker, waits until it accepts connections, and returns its bootstrap address. */
  String start(DemoProcess process) throws IOException, InterruptedException {
    String classPath = resolveKafkaClassPath(process);
    Path data = Files.createDirectory(process.directory().resolve("data"));
    Files.writeString(
        data.resolve("meta.properties"),
        "version=1\nnode.id=1\ncluster.id=d2hlbmNlLWRlbW8tMDAwMQ\n");
    Path settings = process.directory().resolve("server.properties");
    int port;
    try (ServerSocket clients = DemoServer.bind(0);
        ServerSocket controller = DemoServer.bind(0)) {
      port = clients.getLocalPort();
      Files.writeString(settings, SETTINGS.formatted(port, controller.getLocalPort()));
    }
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    process.start(
        List.of(
            java,
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            classPath,
            "kafka.Kafka",
            settings.toString(),
            "--override",
            "log.dirs=" + data));
    process.awaitReady("the broker", () -> DemoServer.isListening(port));
    return "127.0.0.1:" + port;
  }

  private String resolveKafkaClassPath(DemoProcess process)
      throws IOException, InterruptedException {
    Matcher version =
        Pattern.compile("<kafka.version>([0-9.]+)<")
            .matcher(Files.readString(checkout.resolve("pom.xml")));
    if (!version.find()) {
      throw new IOException("pom.xml does not define kafka.version");
    }
    Path file = process.directory().resolve("classpath");
    process.run(
        "downloading Kafka with Maven",
        List.of(
            "mvn",
            "-q",
            "-B",
            "-f",
            pom.toString(),
            "-Dkafka.version=" + version.group(1),
            "-Dmdep.outputFile=" + file,
            "-DincludeScope=runtime",
            "dependency:build-classpath"));
    return Files.readString(file).strip();
  }
}
