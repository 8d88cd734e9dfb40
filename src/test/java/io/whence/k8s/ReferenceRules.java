package io.whence.k8s;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.Endpoint;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.whence.app.config.WhenceConfig;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that ports, names and label selectors refer to existing ports, resources and pods. */
final class ReferenceRules {
  private static final String METRICS = "/q/metrics";

  private ReferenceRules() {}

  static void check(Manifests manifests, Problems problems) {
    WhenceConfig config = ServerSettings.of(manifests.settings());
    Map<String, Integer> ports =
        Map.of(
            "grpc",
            config.grpc().port(),
            "http",
            config.http().port(),
            "https",
            config.http().tlsPort());
    for (ContainerPort port : manifests.container().getPorts()) {
      problems.require(
          port.getContainerPort().equals(ports.get(port.getName())),
          "container port %s: %s, but the server has %s",
          port.getName(),
          port.getContainerPort(),
          ports);
    }
    problems.require(
        !config.grpc().host().startsWith("127."), "whence.grpc.host: probes couldn't reach it");
    manifests.services().forEach(service -> checkService(manifests, service, ports, problems));
    problems.require(
        manifests
            .named(Service.class, manifests.nodes().getSpec().getServiceName())
            .filter(service -> "None".equals(service.getSpec().getClusterIP()))
            .isPresent(),
        "serviceName: %s is not a headless service",
        manifests.nodes().getSpec().getServiceName());
    problems.require(
        manifests.named(ServiceAccount.class, manifests.pod().getServiceAccountName()).isPresent(),
        "serviceAccountName: there is no %s",
        manifests.pod().getServiceAccountName());
    checkSelectors(manifests, problems);
    checkNetworkPolicies(manifests, problems);
    manifests
        .all(ServiceMonitor.class)
        .forEach(monitor -> checkServiceMonitor(manifests, monitor, problems));
  }

  private static void checkService(
      Manifests manifests, Service service, Map<String, Integer> ports, Problems problems) {
    String name = service.getMetadata().getName();
    problems.require(
        manifests.selectsPods(service.getSpec().getSelector()), "service %s: finds no pod", name);
    for (ServicePort port : service.getSpec().getPorts()) {
      Integer serverPort = ports.get(port.getName());
      problems.require(
          serverPort != null && manifests.port(port.getTargetPort()) == serverPort,
          "service %s: port %s leads nowhere",
          name,
          port.getName());
      problems.require(
          port.getName().equals(port.getAppProtocol()),
          "service %s: port %s has appProtocol %s",
          name,
          port.getName(),
          port.getAppProtocol());
      problems.require(
          port.getPort().equals(serverPort),
          "service %s: port %s is not %s",
          name,
          port.getPort(),
          serverPort);
    }
  }

  private static void checkSelectors(Manifests manifests, Problems problems) {
    problems.require(
        manifests.selectsPods(manifests.nodes().getSpec().getSelector().getMatchLabels()),
        "StatefulSet: selects other pods than its own");
    PodDisruptionBudget budget = manifests.only(PodDisruptionBudget.class);
    problems.require(
        manifests.selectsPods(budget.getSpec().getSelector().getMatchLabels()),
        "PodDisruptionBudget: finds no pod");
    problems.require(
        budget.getSpec().getMaxUnavailable().getIntVal() == 1,
        "PodDisruptionBudget: maxUnavailable must be 1");
    problems.require(
        manifests.pod().getTopologySpreadConstraints().stream()
            .map(spread -> spread.getLabelSelector().getMatchLabels())
            .allMatch(manifests::selectsPods),
        "topologySpreadConstraints: spread other pods");
    problems.require(
        manifests.pod().getTopologySpreadConstraints().stream()
            .allMatch(spread -> "Honor".equals(spread.getNodeTaintsPolicy())),
        "topologySpreadConstraints: tainted nodes would count toward the skew");
    problems.require(
        manifests.pod().getTopologySpreadConstraints().stream()
                .map(spread -> spread.getTopologyKey())
                .distinct()
                .count()
            == manifests.pod().getTopologySpreadConstraints().size(),
        "topologySpreadConstraints: duplicate topologyKey");
  }

  private static void checkNetworkPolicies(Manifests manifests, Problems problems) {
    manifests
        .all(NetworkPolicy.class)
        .forEach(
            policy -> {
              String name = policy.getMetadata().getName();
              problems.require(
                  manifests.selectsPods(policy.getSpec().getPodSelector().getMatchLabels()),
                  "NetworkPolicy %s: finds no pod",
                  name);
              policy.getSpec().getIngress().stream()
                  .flatMap(ReferenceRules::ports)
                  .forEach(
                      port ->
                          problems.require(
                              manifests.port(port) > 0,
                              "NetworkPolicy %s: there is no port %s",
                              name,
                              port.getValue()));
            });
  }

  private static Stream<IntOrString> ports(NetworkPolicyIngressRule rule) {
    return rule.getPorts().stream().map(port -> port.getPort());
  }

  private static void checkServiceMonitor(
      Manifests manifests, ServiceMonitor monitor, Problems problems) {
    Map<String, String> selector = monitor.getSpec().getSelector().getMatchLabels();
    for (Endpoint endpoint : monitor.getSpec().getEndpoints()) {
      long matchingPorts =
          manifests
              .services()
              .filter(service -> Manifests.selects(selector, service.getMetadata().getLabels()))
              .flatMap(service -> service.getSpec().getPorts().stream())
              .filter(port -> port.getName().equals(endpoint.getPort()))
              .count();
      problems.require(
          matchingPorts == 1, "ServiceMonitor: finds each node %s times", matchingPorts);
      problems.require(
          METRICS.equals(endpoint.getPath()),
          "ServiceMonitor: path %s instead of %s",
          endpoint.getPath(),
          METRICS);
    }
  }
}
