package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Kustomize;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.SlowLink;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sidecar overlay's command and probes, changing only paths, ports and the broker. */
@Tag(Tags.EXTERNAL_TOOLS)
class SidecarIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final Manifests manifests =
      Manifests.parse(Kustomize.render(Path.of("k8s/overlays/sidecar")));
  private final Container sidecar =
      manifests.only(Deployment.class).getSpec().getTemplate().getSpec().getInitContainers().get(0);
  private final Map<String, String> environment = manifests.settings(sidecar);
  private final int grpcPort = FreePorts.next();
  private final int httpPort = FreePorts.next();

  @TempDir private Path directory;

  @Test
  void container_isNativeSidecarThatDoesNotAffectReadiness() {
    assertThat(sidecar.getRestartPolicy()).isEqualTo("Always");
    assertThat(sidecar.getReadinessProbe()).isNull();
    assertThat(ServerSettings.of(environment).kafka()).containsOnlyKeys("prod");
  }

  @Test
  void command_isImageEntrypointWithSerialCollector() throws IOException {
    String entrypoint = Files.readString(Path.of("pom.xml")).split("</?entrypoint>", -1)[1];
    List<String> expected =
        Pattern.compile("<arg>(?!-XX:AOTCache)(.*)</arg>")
            .matcher(entrypoint)
            .results()
            .map(argument -> argument.group(1).replace("G1GC", "SerialGC"))
            .toList();
    assertThat(sidecar.getCommand()).isEqualTo(expected);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void renderedSettings_serveNamedTopicsOnLoopbackOnceKafkaResponds() throws Exception {
    try (KafkaBroker broker = SharedBroker.borrow();
        SlowLink link = new SlowLink()) {
      createTopics(broker);
      link.cut();
      link.forwardTo(URI.create("kafka://" + broker.bootstrapServers()).getPort());
      configure("127.0.0.1:" + link.port());
      Process server = launch();
      try {
        awaitSuccess(sidecar.getLivenessProbe(), server);
        assertThatThrownBy(() -> run(sidecar.getStartupProbe())).hasMessageContaining("DOWN");
        link.restore();
        awaitSuccess(sidecar.getStartupProbe(), server);

        assertGrpcCalls();
        assertThat(topicsOverHttp()).contains("orders", "payments").doesNotContain("orders-dlq");
        assertThat(listeners(server))
            .containsExactlyInAnyOrder(loopback(grpcPort), loopback(httpPort));
        Quantity limit = sidecar.getResources().getLimits().get("memory");
        assertThat(peakBytes(server)).isLessThan(Quantity.getAmountInBytes(limit).longValue());

        server.destroy();
        await().until(() -> !server.isAlive());
        assertThat(server.exitValue()).isZero();
        assertThatThrownBy(() -> run(sidecar.getLivenessProbe())).hasMessageContaining("refused");
      } finally {
        server.destroyForcibly().waitFor();
      }
    }
  }

  private static void createTopics(KafkaBroker broker) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (Admin admin = broker.admin();
        var producer =
            KafkaProducers.create(settings, new StringSerializer(), new StringSerializer())) {
      for (String topic : List.of("orders", "payments", "orders-dlq")) {
        KafkaTopics.create(admin, topic, 1);
      }
      long now = System.currentTimeMillis();
      producer.send(new ProducerRecord<>("orders", 0, now - 7_200_000, "old", "")).get();
      producer.send(new ProducerRecord<>("orders", 0, now, "new", "")).get();
    }
  }

  private void configure(String bootstrap) throws IOException {
    sidecar.getEnv().forEach(variable -> environment.put(variable.getName(), variable.getValue()));
    environment.replaceAll((name, value) -> value.startsWith("/") ? directory + value : value);
    environment.replace("WHENCE_KAFKA_PROD_BOOTSTRAP", bootstrap);
    environment.replace("WHENCE_GRPC_PORT", String.valueOf(grpcPort));
    environment.replace("WHENCE_HTTP_PORT", String.valueOf(httpPort));
    environment.put("PATH", System.getProperty("java.home") + "/bin:/usr/bin:/bin");
    for (VolumeMount mount : sidecar.getVolumeMounts()) {
      Files.createDirectories(Path.of(directory + mount.getMountPath()));
    }
    Files.createFile(directory.resolve("etc/whence/kafka/client.properties"));
  }

  private Process launch() throws IOException {
    Path app = Path.of("target/quarkus-app").toAbsolutePath();
    List<String> command = new ArrayList<>(sidecar.getCommand());
    command.replaceAll(argument -> argument.replace("/app/", app + "/"));
    if (Runtime.version().feature() < 23) {
      command.remove("--sun-misc-unsafe-memory-access=allow");
    }
    return new ProcessBuilder(withEnvironment(command))
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("server.log").toFile())
        .start();
  }

  private void awaitSuccess(Probe probe, Process server) {
    Path log = directory.resolve("server.log");
    await()
        .atMost(LIMIT)
        .failFast(() -> assertThat(server.isAlive()).as(Files.readString(log)).isTrue())
        .ignoreException(IllegalStateException.class)
        .untilAsserted(() -> run(probe));
  }

  private void run(Probe probe) {
    Command.run(withEnvironment(probe.getExec().getCommand()), directory, LIMIT);
  }

  private List<String> withEnvironment(List<String> command) {
    List<String> all = new ArrayList<>(List.of("env", "-i"));
    environment.forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return all;
  }

  private void assertGrpcCalls() {
    String lookup = "queries {topic: 'orders' position {at_or_after {ago {seconds: 3600}}}}";
    String commit = "group: 'billing' entries {topic: 'orders' next_offset: 1}";
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", grpcPort).usePlaintext().build();
    try {
      TextCalls calls = new TextCalls(channel, "");
      assertThat(calls.ok("ResolveTimestamp", lookup)).contains(" offset: 1 ");
      assertThat(calls.ok("CommitOffset", commit)).contains("offset_now: 1");
      assertThat(calls.call("ResolveTimestamp", lookup.replace("orders", "orders-dlq")))
          .contains("ERROR_REASON_UNKNOWN_TOPIC");
    } finally {
      channel.shutdownNow();
    }
  }

  private String topicsOverHttp() {
    String url = "http://127.0.0.1:" + httpPort + "/whence.v1.LogService/ListTopics";
    return Command.run(
        List.of("curl", "-fsS", "--noproxy", "*", "-HContent-Type: application/json", "-d{}", url),
        directory,
        LIMIT);
  }

  /** Returns the TCP addresses on which a process listens, in the notation of /proc/net/tcp. */
  private List<String> listeners(Process server) {
    // Tolerates a descriptor that closes meanwhile, and a kernel without IPv6.
    String script = "readlink /proc/" + server.pid() + "/fd/*; cat /proc/net/tcp*";
    String output = Command.run(List.of("sh", "-c", script), directory, LIMIT);
    return output
        .lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(row -> row.length > 9 && row[3].equals("0A")) // The LISTEN state.
        .filter(row -> output.contains("socket:[" + row[9] + "]"))
        .map(row -> row[1].replaceFirst("^0{16}FFFF0000", "")) // An IPv4-mapped address.
        .toList();
  }

  private static String loopback(int port) {
    return "0100007F:%04X".formatted(port);
  }

  private static long peakBytes(Process server) throws IOException {
    String status = Files.readString(Path.of("/proc/" + server.pid() + "/status"));
    return 1024 * Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
  }
}
