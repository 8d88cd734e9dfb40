package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.openshift.api.model.monitoring.v1.PodMonitor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.whence.testkit.Command;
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

  private final Manifests manifests = SidecarProcess.overlay();
  private final Container sidecar = SidecarProcess.container(manifests);

  @TempDir private Path directory;

  @Test
  void container_isNativeSidecarThatDoesNotAffectReadiness() {
    assertThat(sidecar.getRestartPolicy()).isEqualTo("Always");
    assertThat(sidecar.getReadinessProbe()).isNull();
    assertThat(ServerSettings.of(manifests.settings(sidecar)).kafka()).containsOnlyKeys("prod");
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
        SlowLink link = new SlowLink();
        SidecarProcess pod = new SidecarProcess(manifests, directory)) {
      createTopics(broker);
      link.cut();
      link.forwardTo(URI.create("kafka://" + broker.bootstrapServers()).getPort());
      Process server = pod.start("127.0.0.1:" + link.port());
      pod.awaitSuccess(sidecar.getLivenessProbe());
      assertThatThrownBy(() -> pod.run(sidecar.getStartupProbe())).hasMessageContaining("DOWN");
      link.restore();
      pod.awaitSuccess(sidecar.getStartupProbe());

      await()
          .untilAsserted(
              () -> assertThat(pod.log()).containsPattern("warm-up finished: .* commits=true"));
      assertThat(topicsOverHttp(pod.httpPort))
          .as("the warm-up neither downloads nor indexes")
          .doesNotContainPattern("lastDayBytes\":\"[1-9]|indexed\":true");
      assertGrpcCalls(pod.grpcPort);
      assertThat(topicsOverHttp(pod.httpPort))
          .contains("orders", "payments")
          .doesNotContain("orders-dlq");
      assertThat(listeners(server))
          .containsExactlyInAnyOrder(loopback(pod.grpcPort), loopback(pod.httpPort));
      assertThat(pod.peakResidentBytes()).isLessThan(pod.memoryLimitBytes());

      server.destroy();
      await().until(() -> !server.isAlive());
      assertThat(server.exitValue()).isZero();
      assertThatThrownBy(() -> pod.run(sidecar.getLivenessProbe())).hasMessageContaining("refused");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void metricsComponent_exposesMetricsButNeitherApi() throws Exception {
    Path copy = directory.resolve("overlay");
    Command.run(List.of("cp", "-r", "k8s/overlays/sidecar", copy.toString()), Path.of("."), LIMIT);
    Path file = copy.resolve("kustomization.yaml");
    Files.writeString(file, Files.readString(file).replace("# components:", "components:"));
    Manifests scraped = Manifests.parse(Kustomize.render(copy));
    var monitor = scraped.only(PodMonitor.class).getSpec();
    var endpoint = monitor.getPodMetricsEndpoints().get(0);
    assertThat(scraped.only(Deployment.class).getSpec().getTemplate().getMetadata().getLabels())
        .containsAllEntriesOf(monitor.getSelector().getMatchLabels());

    try (SlowLink kafka = new SlowLink();
        SidecarProcess pod = new SidecarProcess(scraped, directory)) {
      var settings = ServerSettings.of(scraped.settings(pod.container));
      assertThat(settings.grpc().host()).isEqualTo("127.0.0.1");
      assertThat(settings.http().host()).contains("0.0.0.0");
      assertThat(settings.http().allowPlaintext()).isTrue();
      assertThat(pod.container.getPorts())
          .map(port -> port.getName() + port.getContainerPort())
          .containsExactly(endpoint.getPort() + settings.http().port());

      pod.environment.replace("WHENCE_HTTP_HOST", "127.0.0.1");
      kafka.cut();
      pod.start("127.0.0.1:" + kafka.port());
      pod.awaitSuccess(pod.container.getLivenessProbe());
      String url = "http://127.0.0.1:" + pod.httpPort + endpoint.getPath();
      // Quarkus serves HTTP before the startup observers register any metric.
      List<String> scrape = List.of("curl", "-fsS", "--noproxy", "*", url);
      await()
          .untilAsserted(
              () -> assertThat(Command.run(scrape, directory, LIMIT)).contains("whence_"));
      assertThatThrownBy(() -> topicsOverHttp(pod.httpPort)).hasMessageContaining("error: 404");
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

  private static void assertGrpcCalls(int grpcPort) {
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

  private String topicsOverHttp(int httpPort) {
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
}
