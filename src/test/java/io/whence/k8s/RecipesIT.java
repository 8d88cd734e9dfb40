package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Service;
import io.whence.server.ServerProcess;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.Kustomize;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders the manual's kustomize recipes as written, and checks that the user's values win. */
@Tag(Tags.EXTERNAL_TOOLS)
class RecipesIT {
  private static final String README = "k8s/README.md";
  private static final String SECURITY = "docs/security.md";
  private static final String GUIDE = "docs/guides/deploy.md";
  private static final String BASE = "resources: [../whence/k8s/overlays/kafka]\n";
  private static final String POLICY =
      TextCalls.tokens("oncall")
          + "grants: {principals: token:oncall, permissions: reset, sources: '*', topics: '*', groups: '*'}\n";
  private static final Pattern RECIPE =
      Pattern.compile("(?s)(?:```yaml|kustomization.yaml <<'END')\n(.*?)(?:```|END)\n");

  @TempDir private Path directory;

  @BeforeEach
  void linkCheckout() throws IOException {
    Files.createSymbolicLink(directory.resolve("whence"), Path.of("").toAbsolutePath());
  }

  @Test
  void everyRecipe_isTestedHere() throws IOException {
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
  void overlay_hasTheUsersImageAndSettings(String page) throws IOException {
    String recipe = recipes(page).get(0);
    String yaml = render(recipe);
    Rendered rendered = Rendered.parse(yaml);

    Map<String, String> literals = new HashMap<>();
    Matcher literal = Pattern.compile("- (WHENCE_\\w+)=(.*)").matcher(recipe);
    while (literal.find()) {
      literals.put(literal.group(1), literal.group(2));
    }
    assertThat(literals).hasSizeGreaterThan(1);
    assertThat(rendered.settings()).containsAllEntriesOf(literals);
    assertThat(rendered.container().getImage()).isEqualTo("registry.example.com/whence:0.1.0");
    assertThat(Deployment.KAFKA.problems(yaml)).isEmpty();
  }

  @Test
  void policy_isRenderedOnlyWithTheAccessComponent() throws IOException {
    assertThat(policy(Rendered.parse(render(BASE + recipes(SECURITY).get(0))))).isEqualTo(POLICY);
    assertThat(policy(Rendered.parse(Deployment.CLUSTER_ALL.yaml()))).endsWith("grants: []\n");
    assertThat(render(BASE)).doesNotContain("whence-policy");
  }

  @Test
  void componentDefaults_canAllBeOverridden() throws IOException {
    String components =
        BASE + "components: [../whence/k8s/components/console, ../whence/k8s/components/tracing]\n";
    Map<String, String> defaults = Rendered.parse(render(components)).settings();
    String overrides =
        "configMapGenerator: [{name: whence-settings, behavior: merge, literals: [%s=mine]}]"
            .formatted(String.join("=mine, ", defaults.keySet()));

    Map<String, String> settings = Rendered.parse(render(components + overrides)).settings();

    settings.values().removeIf("mine"::equals);
    assertThat(settings).containsOnlyKeys("WHENCE_ACCESS_POLICY", "WHENCE_GRPC_ALLOW_PLAINTEXT");
  }

  @Test
  void guide_startsAServerWhoseConsoleNeedsTlsAndAToken() throws Exception {
    Rendered rendered = Rendered.parse(render(recipes(GUIDE).get(0)));
    assertThat(rendered.named(Service.class, "whence-console")).isPresent();
    CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
    CertificateAuthority.Issued issued = ca.issue("server");
    Files.copy(issued.certificate(), mount(rendered, "tls").resolve("tls.crt"));
    Files.copy(issued.key(), mount(rendered, "tls").resolve("tls.key"));
    Files.writeString(mount(rendered, "policy").resolve("policy.yaml"), policy(rendered));
    int port = FreePorts.next();

    try (ServerProcess server =
        ServerProcess.start(directory.resolve("data"), localSettings(rendered, port))) {
      String console = "https://localhost:" + port;
      String topics = console + "/whence.v1.LogService/ListTopics";
      assertThat(status(ca, console, "-HHost: whence.example.com")).isEqualTo("200");
      assertThat(status(ca, console, "-HHost: other.example.com")).isEqualTo("403");
      assertThat(status(ca, topics, "-d{}")).isEqualTo("401");
      assertThat(status(ca, topics, "-d{}", "-HAuthorization: Bearer secret-oncall"))
          .isEqualTo("200");
      String large = "-HAuthorization: Bearer " + "x".repeat(24_000);
      for (String version : List.of("--http1.1", "--http2")) {
        assertThat(status(ca, topics, "-d{}", large, version))
            .as("a large token reaches authentication with %s", version)
            .isEqualTo("401");
      }
      assertThat(server.get("/").statusCode()).as("the plaintext port").isEqualTo(404);
    }
  }

  /** Keeps the server on loopback, with the embedded source in place of the Kafka cluster. */
  private String[] localSettings(Rendered rendered, int httpsPort) {
    Map<String, String> settings = ServerSettings.byKey(rendered.settings());
    settings.keySet().removeIf(key -> key.matches("whence\\.(kafka|cluster|embedded)\\..*"));
    settings.put("whence.http.tls-port", String.valueOf(httpsPort));
    return settings.entrySet().stream()
        .map(setting -> setting.getKey() + "=" + setting.getValue())
        .map(
            setting -> setting.replace("0.0.0.0", "127.0.0.1").replace("=/", "=" + directory + "/"))
        .toArray(String[]::new);
  }

  private Path mount(Rendered rendered, String volume) throws IOException {
    String path =
        rendered.container().getVolumeMounts().stream()
            .filter(mount -> mount.getName().equals(volume))
            .findFirst()
            .orElseThrow()
            .getMountPath();
    return Files.createDirectories(directory.resolve(path.substring(1)));
  }

  private String status(CertificateAuthority ca, String... arguments) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*"));
    command.addAll(List.of("--cacert", ca.file().toString(), "-o/dev/null", "-w%{http_code}"));
    command.add("-HContent-Type: application/json");
    command.addAll(List.of(arguments));
    return Command.run(command, directory, Duration.ofMinutes(1)).strip();
  }

  private static String policy(Rendered rendered) {
    return rendered
        .named(ConfigMap.class, "whence-policy")
        .orElseThrow()
        .getData()
        .get("policy.yaml");
  }

  private String render(String kustomization) throws IOException {
    Path overlay = Files.createDirectories(directory.resolve("my-overlay"));
    Files.writeString(overlay.resolve("policy.yaml"), POLICY);
    Files.writeString(overlay.resolve("kustomization.yaml"), kustomization);
    return Kustomize.render(overlay);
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
