package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the rendered manifests against the Kubernetes schema and the server's settings. Mutations
 * show that each rule can fail.
 */
@Tag(Tags.EXTERNAL_TOOLS)
class ManifestsTest {
  /** Maps with arbitrary keys. */
  private static final Set<String> FREE_FORM_MAPS =
      Set.of(
          "annotations",
          "data",
          "labels",
          "limits",
          "matchLabels",
          "portLevelMtls",
          "requests",
          "selector/");

  @ParameterizedTest
  @EnumSource
  void renderedDeployment_passesAllManifestChecks(Deployment deployment) {
    assertThat(deployment.problems(deployment.yaml())).isEmpty();
    assertThat(Manifests.parse(deployment.yaml()).documents())
        .extracting(HasMetadata::getKind)
        .contains("StatefulSet", "Service", "PodDisruptionBudget", "NetworkPolicy", "ConfigMap");
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED_ALL", "MESH_MONITORING"})
  void unknownFieldAnywhereInManifest_isRejected(Deployment deployment) {
    int mutationCount = 0;
    for (JsonNode document : StrictYaml.trees(deployment.yaml())) {
      List<ObjectNode> objects = new ArrayList<>();
      collect("", document, objects);
      for (ObjectNode object : objects) {
        object.put("surprise", "x");
        assertThatThrownBy(() -> StrictYaml.object(document))
            .as("%s", object)
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("surprise");
        object.remove("surprise");
        mutationCount++;
      }
      assertThat(StrictYaml.object(document)).isNotNull();
    }
    assertThat(mutationCount).isGreaterThan(60);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "EMBEDDED | service: whence.v1.ResolverService | service: whence.v1.Resolver | unknown health service",
        "EMBEDDED | containerPort: 9000 | containerPort: 9001 | container port grpc",
        "EMBEDDED | port: 9000\\n            service | port: 9001\\n            service | probe: port 9001",
        "EMBEDDED | /q/health/live | /health | liveness probe: path",
        "EMBEDDED | failureThreshold: 900 | failureThreshold: 30 | startup probe: only waits",
        "EMBEDDED | targetPort: grpc | targetPort: rpc | leads nowhere",
        "EMBEDDED | appProtocol: grpc | appProtocol: http | appProtocol",
        "EMBEDDED | clusterIP: None | clusterIP: 10.0.0.1 | not a headless service",
        "EMBEDDED | terminationGracePeriodSeconds: 90 | terminationGracePeriodSeconds: 60 | calls may run",
        "EMBEDDED | WHENCE_SHUTDOWN_GRACE: 20s | WHENCE_SHUTDOWN_GRACE: 1m | calls may run",
        "EMBEDDED | WHENCE_SHUTDOWN_DELAY: 5s | WHENCE_SHUTDOWN_DELAY: 0s | no time to react",
        "EMBEDDED | WHENCE_SHUTDOWN_DELAY | WHENCE_SHUTDOWN_DELAYS | there is no such setting",
        "EMBEDDED | WHENCE_SHUTDOWN_DELAY: 5s | WHENCE_SHUTDOWN_DELAY: soon | soon",
        "EMBEDDED | seconds: 5 | seconds: 1 | too short",
        "EMBEDDED | MaxRAMPercentage=50 | MaxRAMPercentage=75 | page cache",
        "EMBEDDED | MaxDirectMemorySize=384m | MaxDirectMemorySize=1g | page cache",
        "EMBEDDED | ActiveProcessorCount=2 | ActiveProcessorCount=8 | differ from ActiveProcessorCount",
        "EMBEDDED | readOnlyRootFilesystem: true | readOnlyRootFilesystem: false | readOnlyRootFilesystem",
        "EMBEDDED | runAsNonRoot: true | runAsNonRoot: false | runAsNonRoot",
        "EMBEDDED | runAsUser: 10001 | runAsUser: 0 | runAsUser",
        "EMBEDDED | enableServiceLinks: false | enableServiceLinks: true | enableServiceLinks",
        "EMBEDDED | mountPath: /tmp | mountPath: /temp | are writable",
        "EMBEDDED | WHENCE_DATA: /var/lib/whence/data | WHENCE_DATA: /data | not on a suitable volume",
        "EMBEDDED | WHENCE_DATA: /var/lib/whence/data | WHENCE_DATA: /var/lib/whence | not on a suitable volume",
        "EMBEDDED | WHENCE_GRPC_ALLOW_PLAINTEXT: \"true\" | WHENCE_GRPC_ALLOW_PLAINTEXT: \"false\" | allow-plaintext",
        "EMBEDDED | WHENCE_GRPC_HOST: 0.0.0.0 | WHENCE_GRPC_HOST: 127.0.0.1 | probes couldn't reach",
        "EMBEDDED | maxUnavailable: 1 | maxUnavailable: 0 | PodDisruptionBudget",
        "EMBEDDED | port: grpc | port: rpc | there is no port rpc",
        "EMBEDDED | serviceAccountName: whence | serviceAccountName: other | serviceAccountName",
        "EMBEDDED | configMapRef:\\n            name: whence | configMapRef:\\n            name: other | no ConfigMap",
        "EMBEDDED | kind: PodDisruptionBudget | kind: PodBudget | is not one of",
        "EMBEDDED | replicas: 1 | replicas: one | replicas",
        "EMBEDDED_ALL | WHENCE_GRPC_TLS_KEY: /etc/whence/tls/tls.key | WHENCE_GRPC_TLS_KEY: /tmp/tls.key | not on a suitable volume",
        "EMBEDDED_ALL | path: /q/metrics | path: /metrics | ServiceMonitor: path",
        "EMBEDDED_ALL | path: /q/metrics\\n    port: http | path: /q/metrics\\n    port: grpc | finds each node 2 times",
        "EMBEDDED_ALL | WHENCE_GRPC_TLS_CERTIFICATE: /etc/whence/tls/tls.crt | WHENCE_GRPC_TLS_KEY: /etc/x | uplicate",
        "EMBEDDED_ALL | port: 4317 | port: 4318 | whence.traces.endpoint: otel-collector.monitoring:4317",
        "EMBEDDED_ALL | monitoring:4317 | monitoring:4318 | whence.traces.endpoint: otel-collector.monitoring:4318",
        "EMBEDDED_ALL | port: 53\\n      protocol: UDP | port: 54\\n      protocol: UDP | names",
        "EMBEDDED_ALL | - Egress | - Ingress | whence.traces.endpoint: otel-collector.monitoring:4317",
        "EMBEDDED | WHENCE_DATA: | WHENCE_TRACES_ENDPOINT: http://10.0.0.1:4317\\n  WHENCE_DATA: | whence.traces.endpoint: 10.0.0.1:4317",
        "KAFKA | port: 9092 | port: 9094 | whence.kafka.prod.bootstrap: kafka-bootstrap.kafka:9092",
        "KAFKA | WHENCE_GRPC_MAX_CONNECTION_AGE: 2m | WHENCE_GRPC_MAX_CONNECTION_AGE: 1h | new node",
        "KAFKA | WHENCE_KAFKA_PROD_BOOTSTRAP | WHENCE_KAFKA_TEST_BOOTSTRAP | bootstrap",
        "KAFKA | mountPath: /etc/whence/kafka | mountPath: /etc/kafka | client-properties",
        "KAFKA | nodeTaintsPolicy: Honor | nodeAffinityPolicy: Honor | tainted nodes",
        "MESH | terminationDrainDuration: 40s | terminationDrainDuration: 20s | the sidecar ends",
        "MESH | holdApplicationUntilProxyStarts: true | holdApplicationUntilProxyStarts: false | before its network",
        "MESH | /ResolveOffset | /CommitOffset | retried are",
        "MESH | /ListGroups | /DeleteGroup | retried are",
        "MESH | attempts: 0 | attempts: 2 | retried are",
        "MESH | perTryTimeout: 20s\\n      retryOn | retryOn | a hanging pod",
        "MESH | /ApplyReset | /DeleteGroup | sticky are",
        "MESH | /ResolveWindow | /DeleteGroup | ejecting are",
        "MESH | else\\n    retries:\\n      attempts: 0\\n    route:\\n    - destination:\\n"
            + "        host: whence | else\\n    retries:\\n      attempts: 0\\n    route:\\n"
            + "    - destination:\\n        subset: judged\\n        host: whence | ejecting are",
        "MESH | consecutiveGatewayErrors: 5 | consecutiveGatewayErrors: 0 | ejecting are",
        "MESH | subset: judged | subset: by-client | sticky are",
        "MESH | subset: by-client | subset: judged | sticky are",
        "MESH | whence-[0-9]+ | whence-[0-9] | whence-12.whence-headless leads to any node",
        "MESH | whence-[0-9]+\\.whence | .*whence | whence-headless leads to one node",
        "MESH | host: whence-headless | host: whence | whence-12.whence-headless leads to any node",
        "MESH | port: 8080\\n    name: metrics | port: 8081\\n    name: metrics | port 8080 have no route",
        "MESH | port: 9000\\n    name: everything-else | port: 9001\\n    name: everything-else | port 9000 have no route",
        "MESH | number: 8080 | number: 9000 | port 8080 have no route",
        "MESH | retries:\\n      attempts: 0 | timeout: 10s | Istio would retry twice",
        "MESH | \\n  - whence-headless\\n | \\n | service whence-headless: Istio",
        "MESH | subset: by-client | subset: by-server | no subset",
        "MESH | number: 9000 | number: 9001 | is not a service",
        "MESH | retryOn: connect-failure | retryOn: cancelled,connect-failure | retryOn",
      })
  void misconfiguredManifest_reportsExpectedProblem(
      Deployment deployment, String original, String replacement, String problem) {
    String yaml = deployment.yaml();
    String from = original.replace("\\n", "\n");
    assertThat(yaml).contains(from);
    List<String> problems =
        deployment.problems(yaml.replace(from, replacement.replace("\\n", "\n")));
    assertThat(problems).anySatisfy(message -> assertThat(message).contains(problem));
  }

  @Test
  void kubePrometheusStackDeployment_hasReleaseLabelsAndAlertRunbookUrls() {
    Manifests manifests = Manifests.parse(Deployment.KAFKA_STACK.yaml());
    List<HasMetadata> monitoringResources = new ArrayList<>();
    monitoringResources.add(manifests.only(ServiceMonitor.class));
    monitoringResources.add(manifests.only(PrometheusRule.class));
    assertThat(monitoringResources)
        .allSatisfy(
            resource ->
                assertThat(resource.getMetadata().getLabels())
                    .containsEntry("release", "kube-prometheus-stack")
                    .containsEntry("app.kubernetes.io/name", "whence"));
    assertThat(manifests.only(PrometheusRule.class).getSpec().getGroups().get(0).getRules())
        .filteredOn(rule -> rule.getRecord() == null)
        .hasSizeGreaterThan(20)
        .allSatisfy(
            rule ->
                assertThat(rule.getAnnotations().get("runbook_url"))
                    .isEqualTo(
                        "https://git.example.com/whence/docs/runbooks.md#"
                            + rule.getAlert().toLowerCase(Locale.ROOT)));
  }

  @Test
  void exporterRules_getReleaseLabel() {
    assertThat(Manifests.parse(Deployment.KAFKA_EXPORTER.yaml()).all(PrometheusRule.class))
        .hasSize(2)
        .allSatisfy(rule -> assertThat(rule.getMetadata().getLabels()).containsKey("release"));
  }

  @ParameterizedTest
  @EnumSource(names = {"CLUSTER", "CLUSTER_ALL", "CLUSTER_CONSOLE"})
  void clusterRollout_outlastsDnsCachesWithoutChangingImmutablePolicy(Deployment deployment) {
    Manifests manifests = Manifests.parse(deployment.yaml());
    assertThat(manifests.container().getReadinessProbe().getInitialDelaySeconds()).isEqualTo(60);
    assertThat(manifests.nodes().getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
  }

  @ParameterizedTest
  @CsvSource({
    "CLUSTER_AMBIENT, 15008",
    "EMBEDDED_LINKERD, 4143",
    "EMBEDDED_LINKERD, 8080",
    "EMBEDDED_LINKERD, 8086",
    "EMBEDDED_LINKERD, 8090",
    "EMBEDDED_REGISTRY, 8081",
    "EMBEDDED_OAUTH, 443"
  })
  void component_allowsEgressToItsPortAndDns(Deployment deployment, int port) {
    Manifests manifests = Manifests.parse(deployment.yaml());
    assertThat(EgressRules.allowsEgress(manifests, "TCP", port)).isTrue();
    assertThat(EgressRules.allowsEgress(manifests, "UDP", 53)).isTrue();
    assertThat(EgressRules.allowsEgress(Manifests.parse(Deployment.CLUSTER.yaml()), "TCP", port))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"CLUSTER_AMBIENT, whence-ambient, 15008", "EMBEDDED_LINKERD, whence-linkerd, 4143"})
  void meshTunnel_admitsSameClientsAsGrpcPort(Deployment deployment, String policy, int port) {
    Manifests manifests = Manifests.parse(deployment.yaml());
    NetworkPolicyIngressRule tunnel = ingress(manifests, policy);
    assertThat(tunnel.getFrom()).isEqualTo(ingress(manifests, "whence").getFrom());
    assertThat(tunnel.getPorts())
        .extracting(allowed -> allowed.getPort().getIntVal())
        .containsExactly(port);
  }

  @Test
  void duplicateManifestField_isRejected() {
    String yaml = Deployment.EMBEDDED.yaml();
    assertThat(
            Deployment.EMBEDDED.problems(yaml.replace("replicas: 1", "replicas: 1\n  replicas: 1")))
        .anySatisfy(message -> assertThat(message).containsIgnoringCase("duplicate"));
  }

  @Test
  void jvmOptions_areAcceptedByTheJvm() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(MemoryRules.options(Manifests.parse(Deployment.EMBEDDED.yaml())));
    command.add("-version");
    assertThat(exitCode(command)).isZero();
    command.add(1, "-XX:MaxRAMPercentages=50");
    assertThat(exitCode(command)).isEqualTo(1);
  }

  @Test
  void imageMemoryOptions_matchPodJvmOptions() throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));
    String options = between(pom, "<JDK_JAVA_OPTIONS>", "</JDK_JAVA_OPTIONS>");
    assertThat(options.split(" ", -1))
        .isSubsetOf(MemoryRules.options(Manifests.parse(Deployment.EMBEDDED.yaml())))
        .anyMatch(option -> option.startsWith("-XX:MaxRAMPercentage="))
        .anyMatch(option -> option.startsWith("-XX:MaxDirectMemorySize="));
  }

  @Test
  void baseImage_isPinnedToTheDocumentedVersion() throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));
    String base = between(pom, "<whence.image.base>", "</whence.image.base>");
    assertThat(base)
        .matches("eclipse-temurin:25\\.[0-9.]+_[0-9]+-jre-[a-z]+(@sha256:[0-9a-f]{64})?");
    assertThat(Files.readString(Path.of("k8s/image/build"))).contains("Default: " + base + ".");
    assertThat(Files.readString(Path.of("k8s/README.md"))).contains("`" + base + "`");
  }

  @Test
  void imageTag_equalsProjectVersion() throws IOException {
    String pom = Files.readString(Path.of("pom.xml"));
    String version = between(pom, "<version>", "</version>");
    assertThat(Manifests.parse(Deployment.KAFKA.yaml()).container().getImage())
        .isEqualTo("whence:" + version);
  }

  @Test
  void everyManifestFile_isReferencedByAKustomization() throws IOException {
    Set<String> used = new TreeSet<>();
    Set<String> files;
    try (var tree = Files.walk(Path.of("k8s"))) {
      files =
          tree.filter(Files::isRegularFile)
              .map(file -> Path.of("k8s").relativize(file).toString())
              .filter(name -> name.endsWith(".yaml") || name.endsWith(".env"))
              .collect(Collectors.toCollection(TreeSet::new));
    }
    for (String name : files) {
      if (name.endsWith("kustomization.yaml")) {
        used.add(name);
        String text = Files.readString(Path.of("k8s", name));
        files.stream()
            .filter(candidate -> Path.of(candidate).getParent().equals(Path.of(name).getParent()))
            .filter(
                candidate ->
                    text.contains("- " + Path.of(candidate).getFileName())
                        || text.contains("path: " + Path.of(candidate).getFileName()))
            .forEach(used::add);
      }
    }
    assertThat(used).isEqualTo(files);
  }

  private static NetworkPolicyIngressRule ingress(Manifests manifests, String policy) {
    return manifests.named(NetworkPolicy.class, policy).orElseThrow().getSpec().getIngress().get(0);
  }

  private static String between(String text, String start, String end) {
    int from = text.indexOf(start) + start.length();
    return text.substring(from, text.indexOf(end, from));
  }

  private static int exitCode(List<String> command) {
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static void collect(String name, JsonNode node, List<ObjectNode> objects) {
    if (node instanceof ObjectNode object && !isFreeFormMap(name, object)) {
      objects.add(object);
    }
    if (!FREE_FORM_MAPS.contains(name)) {
      node.properties().forEach(field -> collect(field.getKey(), field.getValue(), objects));
      if (node.isArray()) {
        node.forEach(element -> collect("", element, objects));
      }
    }
  }

  /**
   * Returns whether an object may have arbitrary keys. This includes a Service's selector, which
   * lists its labels without matchLabels.
   */
  private static boolean isFreeFormMap(String name, ObjectNode object) {
    return FREE_FORM_MAPS.contains(name)
        || name.equals("selector") && !object.isEmpty() && !object.has("matchLabels");
  }
}
