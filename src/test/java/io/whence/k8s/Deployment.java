package io.whence.k8s;

import io.whence.testkit.Kustomize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A combination of a Kustomize overlay and components. */
enum Deployment {
  EMBEDDED("embedded"),
  EMBEDDED_ALL("embedded", "tls", "monitoring", "tracing", "access"),
  EMBEDDED_OAUTH("embedded", "oauth"),
  EMBEDDED_REGISTRY("embedded", "schema-registry"),
  EMBEDDED_LINKERD("embedded", "linkerd"),
  KAFKA("kafka"),
  KAFKA_TLS("kafka", "tls", "oauth"),
  KAFKA_MONITORING("kafka", "monitoring"),
  KAFKA_STACK("kafka", "monitoring", "prometheus-stack"),
  KAFKA_EXPORTER("kafka", "monitoring", "exporter-names", "prometheus-stack"),
  CLUSTER("cluster"),
  CLUSTER_AMBIENT("cluster", "ambient"),
  CLUSTER_ALL("cluster", "tls", "monitoring", "access"),
  CLUSTER_CONSOLE("cluster", "console", "monitoring"),
  // Listing the components that the console includes is harmless.
  KAFKA_CONSOLE("kafka", "tls", "access", "console"),
  MESH("mesh"),
  MESH_MONITORING("mesh", "monitoring"),
  MESH_TRACING("mesh", "tracing", "access");

  private static final Path SCRATCH = Path.of("target/kustomize/deployments");
  private static final Map<Deployment, String> YAML = new ConcurrentHashMap<>();

  private final String overlay;
  private final List<String> components;

  Deployment(String overlay, String... components) {
    this.overlay = overlay;
    this.components = List.of(components);
  }

  /** Returns the rendered manifests. */
  String yaml() {
    return YAML.computeIfAbsent(this, Deployment::render);
  }

  boolean isMesh() {
    return overlay.equals("mesh");
  }

  /** Returns the rule violations in manifests of this deployment. */
  List<String> problems(String yaml) {
    Problems problems = new Problems();
    try {
      Manifests manifests = Manifests.parse(yaml);
      ProbeRules.check(manifests, problems);
      ShutdownRules.check(manifests, problems);
      ReferenceRules.check(manifests, problems);
      EgressRules.check(manifests, problems);
      PodRules.check(manifests, problems);
      MemoryRules.check(manifests, problems);
      if (isMesh()) {
        MeshRules.check(manifests, problems);
      }
    } catch (IllegalArgumentException e) {
      problems.require(false, "%s", e.getMessage());
    }
    return problems.found();
  }

  private String render() {
    if (components.isEmpty()) {
      return Kustomize.render(Path.of("k8s/overlays").resolve(overlay));
    }
    StringBuilder text = new StringBuilder("kind: Kustomization\n");
    text.append("apiVersion: kustomize.config.k8s.io/v1beta1\nresources:\n");
    text.append("  - ../../../../k8s/overlays/").append(overlay).append("\ncomponents:\n");
    components.forEach(
        component -> text.append("  - ../../../../k8s/components/" + component + "\n"));
    try {
      Path directory = Files.createDirectories(SCRATCH.resolve(name()));
      Files.writeString(directory.resolve("kustomization.yaml"), text);
      return Kustomize.render(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
