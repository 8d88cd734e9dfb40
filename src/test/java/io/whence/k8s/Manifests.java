package io.whence.k8s;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The Kubernetes resources rendered from a Kustomize overlay. Thread safety: immutable. */
record Manifests(List<HasMetadata> documents) {
  Manifests {
    documents = List.copyOf(documents);
  }

  /** Parses rendered YAML, rejecting unknown and duplicate fields. */
  static Manifests parse(String yaml) {
    return new Manifests(StrictYaml.trees(yaml).stream().map(StrictYaml::object).toList());
  }

  <T> Stream<T> all(Class<T> type) {
    return documents.stream().filter(type::isInstance).map(type::cast);
  }

  <T> T only(Class<T> type) {
    List<T> found = all(type).toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(found.size() + " documents are a " + type.getSimpleName());
    }
    return found.get(0);
  }

  <T extends HasMetadata> Optional<T> named(Class<T> type, String name) {
    return all(type)
        .filter(candidate -> name.equals(candidate.getMetadata().getName()))
        .findFirst();
  }

  StatefulSet nodes() {
    return only(StatefulSet.class);
  }

  PodSpec pod() {
    return nodes().getSpec().getTemplate().getSpec();
  }

  Map<String, String> podLabels() {
    return nodes().getSpec().getTemplate().getMetadata().getLabels();
  }

  Map<String, String> podAnnotations() {
    return nodes().getSpec().getTemplate().getMetadata().getAnnotations();
  }

  Container container() {
    List<Container> containers = pod().getContainers();
    if (containers.size() != 1) {
      throw new IllegalArgumentException(containers.size() + " containers");
    }
    return containers.get(0);
  }

  /** Returns the container's variables from ConfigMaps. As in a pod, the last source wins. */
  Map<String, String> settings() {
    return settings(container());
  }

  Map<String, String> settings(Container container) {
    Map<String, String> settings = new HashMap<>();
    for (EnvFromSource source : container.getEnvFrom()) {
      String name = source.getConfigMapRef().getName();
      settings.putAll(
          named(ConfigMap.class, name)
              .orElseThrow(() -> new IllegalArgumentException("no ConfigMap is named " + name))
              .getData());
    }
    return settings;
  }

  /** Returns a variable from the container's {@code env}, or empty. */
  String variable(String name) {
    return container().getEnv().stream()
        .filter(variable -> variable.getName().equals(name))
        .map(variable -> Objects.requireNonNullElse(variable.getValue(), ""))
        .findFirst()
        .orElse("");
  }

  /** Resolves a container port's name or number to its number. Returns 0 for an unknown name. */
  int port(IntOrString port) {
    if (port.getStrVal() == null) {
      return port.getIntVal();
    }
    return container().getPorts().stream()
        .filter(candidate -> port.getStrVal().equals(candidate.getName()))
        .mapToInt(candidate -> candidate.getContainerPort())
        .findFirst()
        .orElse(0);
  }

  Stream<Service> services() {
    return all(Service.class);
  }

  /** Returns whether a label selector matches the server's pods. */
  boolean selectsPods(Map<String, String> selector) {
    return selects(selector, podLabels());
  }

  static boolean selects(Map<String, String> selector, Map<String, String> labels) {
    return !selector.isEmpty() && labels.entrySet().containsAll(selector.entrySet());
  }
}
