package io.whence.k8s;

import io.fabric8.istio.api.api.networking.v1alpha3.Destination;
import io.fabric8.istio.api.api.networking.v1alpha3.HTTPRoute;
import io.fabric8.istio.api.api.networking.v1alpha3.LoadBalancerSettingsConsistentHash;
import io.fabric8.istio.api.api.networking.v1alpha3.OutlierDetection;
import io.fabric8.istio.api.api.networking.v1alpha3.Subset;
import io.fabric8.istio.api.api.networking.v1alpha3.TrafficPolicy;
import io.fabric8.istio.api.networking.v1.DestinationRule;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The destinations of Istio routes and their traffic policies. A subset inherits what it does not
 * set from the DestinationRule. Thread safety: immutable.
 */
record MeshDestinations(Manifests manifests, DestinationRule rule) {
  /** Checks that the route's service, port and subset exist. */
  void check(HTTPRoute route, Problems problems) {
    Destination target = destination(route);
    problems.require(
        manifests
            .services()
            .filter(service -> service.getMetadata().getName().equals(target.getHost()))
            .flatMap(service -> service.getSpec().getPorts().stream())
            .anyMatch(port -> port.getPort().longValue() == target.getPort().getNumber()),
        "route %s: %s:%s is not a service",
        route.getName(),
        target.getHost(),
        target.getPort().getNumber());
    problems.require(
        target.getSubset() == null
            || subset(route)
                .filter(subset -> manifests.selectsPods(subset.getLabels()))
                .isPresent(),
        "route %s: there is no subset %s",
        route.getName(),
        target.getSubset());
  }

  /** Checks that the DestinationRule applies to the route's host. */
  void checkRule(HTTPRoute route, Problems problems) {
    problems.require(
        rule.getSpec().getHost().equals(destination(route).getHost()),
        "DestinationRule: applies to another host");
  }

  /** Whether the route uses the headless service, so that a call reaches the pod that it names. */
  boolean routesToNamedPod(HTTPRoute route) {
    return destination(route).getHost().equals(manifests.nodes().getSpec().getServiceName());
  }

  /** Whether the route pins each client to one pod. */
  boolean isSticky(HTTPRoute route) {
    return subset(route).map(Subset::getTrafficPolicy).map(TrafficPolicy::getLoadBalancer).stream()
        .anyMatch(balancer -> balancer.getLbPolicy() instanceof LoadBalancerSettingsConsistentHash);
  }

  /** Whether outlier detection ejects pods on this route. */
  boolean ejects(HTTPRoute route) {
    OutlierDetection detection =
        subset(route)
            .map(Subset::getTrafficPolicy)
            .map(TrafficPolicy::getOutlierDetection)
            .orElse(rule.getSpec().getTrafficPolicy().getOutlierDetection());
    if (detection == null) {
      return false;
    }
    // Istio defaults to five consecutive 5xx errors.
    return Objects.requireNonNullElse(detection.getConsecutiveGatewayErrors(), 0) > 0
        || Objects.requireNonNullElse(detection.getConsecutive5xxErrors(), 5) > 0;
  }

  /** Returns the service port that a route targets. */
  static long port(HTTPRoute route) {
    return destination(route).getPort().getNumber();
  }

  private static Destination destination(HTTPRoute route) {
    return route.getRoute().get(0).getDestination();
  }

  private Optional<Subset> subset(HTTPRoute route) {
    Stream<Subset> subsets = rule.getSpec().getSubsets().stream();
    return subsets
        .filter(subset -> subset.getName().equals(destination(route).getSubset()))
        .findFirst();
  }
}
