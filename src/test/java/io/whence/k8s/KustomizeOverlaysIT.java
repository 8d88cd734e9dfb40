package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Service;
import io.whence.server.ServerProcess;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Kustomize;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Renders the manual's kustomize recipes as written, and checks that the user's values override the
 * defaults.
 */
@Tag(Tags.EXTERNAL_TOOLS)
class KustomizeOverlaysIT {
  private static final String README = "k8s/README.md";
  private static final String SECURITY = "docs/security.md";
  private static final String GUIDE = "docs/guides/deploy.md";
  private static final String BASE = "resources: [../whence/k8s/overlays/kafka]\n";
  private static final String POLICY =
      TextCalls.tokens("oncall")
          + "grants: {principals: token:oncall, permissions: reset, sources: '*', topics: '*', groups: '*'}\n";
  private static final String ON_CALL = "-HAuthorization: Bearer secret-oncall";
  private static final String HOST_NETWORK_PATCH =
      """
      patches:
        - target: {kind: StatefulSet}
          patch: '[{"op": "add", "path": "/spec/template/spec/hostNetwork", "value": true}]'
      """;
  private static final Pattern RECIPE =
      Pattern.compile("(?s)(?:```yaml|kustomization.yaml <<'END')\n(.*?)(?:```|END)\n");

  @TempDir private Path directory;

  @BeforeEach
  void linkCheckout() throws IOException {
    Files.createSymbolicLink(directory.resolve("whence"), Path.of("").toAbsolutePath());
  }

  @Test
  void everyDocumentedKustomization_isCoveredByThisTestClass() throws IOException {
    List<String> pages = new ArrayList<>();
    try (Stream<Path> files =
        Stream.concat(Files.walk(Path.of("docs")), Files.walk(Path.of("k8s")))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".md")).toList()) {
        recipes(file.toString()).forEach(recipe -> pages.add(file.toString()));
      }
    }
    assertThat(pages).containsExactlyInAnyOrder(README, SECURITY, GUIDE);
  }

  @ParameterizedTest
  @ValueSource(strings = {README, GUIDE})
  void documentedKustomizeOverlay_rendersCustomImageAndSettings(String page) throws IOException {
    String recipe = recipes(page).get(0);
    String yaml = render(recipe);
    Manifests manifests = Manifests.parse(yaml);

    Map<String, String> literals = new HashMap<>();
    Matcher literal = Pattern.compile("- (WHENCE_\\w+)=(.*)").matcher(recipe);
    while (literal.find()) {
      literals.put(literal.group(1), literal.group(2));
    }
    assertThat(literals)
        .hasSizeGreaterThan(1)
        .containsEntry("WHENCE_KAFKA_PROD_START", "on-demand");
    assertThat(manifests.settings()).containsAllEntriesOf(literals);
    String tag = recipe.replaceFirst("(?s).*newTag: (\\S+).*", "$1");
    assertThat(manifests.container().getImage()).isEqualTo("registry.example.com/whence:" + tag);
    assertThat(Deployment.KAFKA.problems(yaml)).isEmpty();
    assertThat(yaml).as("resources that need CRDs").doesNotContain("coreos.com", "istio.io");
  }

  @Test
  void accessPolicy_isRenderedOnlyIfAccessKustomizeComponentIsIncluded() throws IOException {
    assertThat(policy(Manifests.parse(render(BASE + recipes(SECURITY).get(0))))).isEqualTo(POLICY);
    assertThat(policy(Manifests.parse(Deployment.CLUSTER_ALL.yaml()))).endsWith("grants: []\n");
    assertThat(render(BASE)).doesNotContain("whence-policy");
  }

  @Test
  void kustomizeComponentDefaultSettings_canBeOverriddenByAnOverlay() throws IOException {
    String components =
        BASE + "components: [../whence/k8s/components/console, ../whence/k8s/components/tracing]\n";
    Map<String, String> defaults = Manifests.parse(render(components)).settings();
    String overrides =
        "configMapGenerator: [{name: whence-settings, behavior: merge, literals: [%s=mine]}]"
            .formatted(String.join("=mine, ", defaults.keySet()));

    Map<String, String> settings = Manifests.parse(render(components + overrides)).settings();

    settings.values().removeIf("mine"::equals);
    assertThat(settings).containsOnlyKeys("WHENCE_ACCESS_POLICY", "WHENCE_GRPC_ALLOW_PLAINTEXT");
  }

  @Test
  void kubernetesApiServer_acceptsAllOverlaysAndRejectsPrivilegedPod() throws IOException {
    List<String> command = new ArrayList<>(List.of("k8s/validate"));
    try (Stream<Path> overlays = Files.list(Path.of("k8s/overlays"))) {
      overlays.forEach(overlay -> command.add(overlay.toString()));
    }
    command.add(overlay("readme", recipes(README).get(0)).toString());
    command.add(overlay("security", BASE + recipes(SECURITY).get(0)).toString());
    command.add(overlay("guide", recipes(GUIDE).get(0)).toString());
    try (Stream<Path> components = Files.list(Path.of("k8s/components"))) {
      List<String> all = components.sorted().map(path -> "../whence/" + path).toList();
      command.add(overlay("components", BASE + "components: " + all).toString());
    }
    // The script stops at the first rejection, so reaching this overlay proves the others valid.
    Path privileged = overlay("privileged", BASE + HOST_NETWORK_PATCH);
    command.add(privileged.toString());

    assertThatThrownBy(() -> Command.run(command, Path.of("."), Duration.ofMinutes(15)))
        .hasMessageContainingAll("== " + privileged, "would violate PodSecurity");
  }

  @Test
  void serverConfiguredFromDeploymentGuide_acceptsOffsetResetOverTlsWithToken() throws Exception {
    Manifests manifests = Manifests.parse(render(recipes(GUIDE).get(0)));
    assertThat(manifests.named(Service.class, "whence-console")).isPresent();
    CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
    CertificateAuthority.Issued issued = ca.issue("server");
    Files.copy(issued.certificate(), mount(manifests, "tls").resolve("tls.crt"));
    Files.copy(issued.key(), mount(manifests, "tls").resolve("tls.key"));
    Files.writeString(mount(manifests, "policy").resolve("policy.yaml"), policy(manifests));
    Files.createFile(mount(manifests, "kafka-client").resolve("client.properties"));
    int port = FreePorts.next();

    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "orders", 1);
      try (ServerProcess server =
          ServerProcess.start(environment(manifests, broker, port), directory.resolve("data"))) {
        assertAccessControl(ca, "https://localhost:" + port);
        assertThat(server.get("/").statusCode()).as("the plaintext port").isEqualTo(404);
        resetBilling(ca, "https://localhost:" + port + "/whence.v1.GroupOffsetsService/");
      }
      assertThat(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
          .containsOnlyKeys(new TopicPartition("orders", 0));
    }
  }

  private void assertAccessControl(CertificateAuthority ca, String console) {
    String topics = console + "/whence.v1.LogService/ListTopics";
    assertThat(status(ca, console, "-HHost: whence.example.com")).isEqualTo("200");
    assertThat(status(ca, console, "-HHost: other.example.com")).isEqualTo("403");
    assertThat(status(ca, topics, "-d{}")).isEqualTo("401");
    assertThat(status(ca, topics, "-d{}", ON_CALL)).isEqualTo("200");
    String large = "-HAuthorization: Bearer " + "x".repeat(24_000);
    for (String version : List.of("--http1.1", "--http2")) {
      assertThat(status(ca, topics, "-d{}", large, version))
          .as("a large token reaches authentication with %s", version)
          .isEqualTo("401");
    }
  }

  private void resetBilling(CertificateAuthority ca, String service) {
    String request =
        """
        -d{"group": "billing", "topics": [{"topic": "orders"}], "target": {"latest": {}}}""";
    String plan = curl(ca, service + "PlanReset", ON_CALL, request);
    Matcher planId = Pattern.compile("\"planId\": ?\"[^\"]+\"").matcher(plan);
    assertThat(planId.find()).as(plan).isTrue();
    assertThat(status(ca, service + "ApplyReset", ON_CALL, "-d{" + planId.group() + "}"))
        .isEqualTo("200");
  }

  /** Returns the pod's environment, with loopback addresses and paths below the test directory. */
  private Map<String, String> environment(Manifests manifests, KafkaBroker broker, int httpsPort) {
    Map<String, String> environment = manifests.settings();
    environment.replaceAll(
        (name, value) ->
            value.startsWith("/") ? directory + value : value.replace("0.0.0.0", "127.0.0.1"));
    environment.put("WHENCE_KAFKA_PROD_BOOTSTRAP", broker.bootstrapServers());
    environment.put("WHENCE_HTTP_TLS_PORT", String.valueOf(httpsPort));
    // Kubernetes derives these from the pod. The zone is empty if the node has no such label.
    environment.put("WHENCE_CLUSTER_NODE_ID", "whence-0");
    environment.put("WHENCE_CLUSTER_ADVERTISE", "127.0.0.1:" + FreePorts.next());
    environment.put("WHENCE_CLUSTER_ZONE", "");
    return environment;
  }

  private Path mount(Manifests manifests, String volume) throws IOException {
    String path =
        manifests.container().getVolumeMounts().stream()
            .filter(mount -> mount.getName().equals(volume))
            .findFirst()
            .orElseThrow()
            .getMountPath();
    return Files.createDirectories(directory.resolve(path.substring(1)));
  }

  private String status(CertificateAuthority ca, String... arguments) {
    List<String> all = new ArrayList<>(List.of("-o/dev/null", "-w%{http_code}"));
    all.addAll(List.of(arguments));
    return curl(ca, all.toArray(String[]::new));
  }

  private String curl(CertificateAuthority ca, String... arguments) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*"));
    command.addAll(List.of("--cacert", ca.file().toString(), "-HContent-Type: application/json"));
    command.addAll(List.of(arguments));
    return Command.run(command, directory, Duration.ofMinutes(1)).strip();
  }

  private static String policy(Manifests manifests) {
    return manifests
        .named(ConfigMap.class, "whence-policy")
        .orElseThrow()
        .getData()
        .get("policy.yaml");
  }

  private String render(String kustomization) throws IOException {
    return Kustomize.render(overlay("my-overlay", kustomization));
  }

  private Path overlay(String name, String kustomization) throws IOException {
    Path overlay = Files.createDirectories(directory.resolve(name));
    Files.writeString(overlay.resolve("policy.yaml"), POLICY);
    Files.writeString(overlay.resolve("kustomization.yaml"), kustomization);
    return overlay;
  }

  private static List<String> recipes(String page) throws IOException {
    return RECIPE
        .matcher(Files.readString(Path.of(page)))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains("configMapGenerator:") || block.contains("components:"))
        .toList();
  }
}
