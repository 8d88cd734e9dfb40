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
record MeshDestinations(Rendered rendered, DestinationRule rule) {
  /** Checks that the route's service, port and subset exist. */
  void check(HTTPRoute route, Problems problems) {
    Destination to = destination(route);
    problems.unless(
        rendered
            .services()
            .filter(one -> one.getMetadata().getName().equals(to.getHost()))
            .flatMap(one -> one.getSpec().getPorts().stream())
            .anyMatch(port -> port.getPort().longValue() == to.getPort().getNumber()),
        "route %s: %s:%s is not a service",
        route.getName(),
        to.getHost(),
        to.getPort().getNumber());
    problems.unless(
        to.getSubset() == null
            || subset(route).filter(one -> rendered.selectsPods(one.getLabels())).isPresent(),
        "route %s: there is no subset %s",
        route.getName(),
        to.getSubset());
  }

  /** Checks that the DestinationRule applies to the route's host. */
  void checkRule(HTTPRoute route, Problems problems) {
    problems.unless(
        rule.getSpec().getHost().equals(destination(route).getHost()),
        "DestinationRule: applies to another host");
  }

  /** Whether the route uses the headless service, so that a call reaches the pod that it names. */
  boolean leadsToNamedNode(HTTPRoute route) {
    return destination(route).getHost().equals(rendered.nodes().getSpec().getServiceName());
  }

  /** Whether the route pins each client to one pod. */
  boolean keepsToOneNode(HTTPRoute route) {
    return subset(route).map(Subset::getTrafficPolicy).map(TrafficPolicy::getLoadBalancer).stream()
        .anyMatch(one -> one.getLbPolicy() instanceof LoadBalancerSettingsConsistentHash);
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

  /** Returns the port of a service that a route leads to. */
  static long port(HTTPRoute route) {
    return destination(route).getPort().getNumber();
  }

  private static Destination destination(HTTPRoute route) {
    return route.getRoute().get(0).getDestination();
  }

  private Optional<Subset> subset(HTTPRoute route) {
    Stream<Subset> subsets = rule.getSpec().getSubsets().stream();
    return subsets.filter(one -> one.getName().equals(destination(route).getSubset())).findFirst();
  }
}
