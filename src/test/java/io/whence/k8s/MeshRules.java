package io.whence.k8s;

import io.fabric8.istio.api.api.networking.v1alpha3.HTTPMatchRequest;
import io.fabric8.istio.api.api.networking.v1alpha3.HTTPRoute;
import io.fabric8.istio.api.api.networking.v1alpha3.StringMatchExact;
import io.fabric8.istio.api.api.networking.v1alpha3.StringMatchRegex;
import io.fabric8.istio.api.networking.v1.DestinationRule;
import io.fabric8.istio.api.networking.v1.VirtualService;
import io.fabric8.kubernetes.api.model.Service;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ResolverServiceGrpc;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the mesh retries only idempotent calls that any pod can serve, ejects pods only for
 * their own failures, and routes a call that names a pod to that pod.
 */
final class MeshRules {
  /** Excludes PlanReset, because the pod that creates a plan must also apply it. */
  private static final Set<String> LOOKUPS =
      Set.of(
          "whence.v1.ResolverService/ResolveTimestamp",
          "whence.v1.ResolverService/ResolveWindow",
          "whence.v1.ResolverService/ResolveOffset",
          "whence.v1.ClusterService/ListNodes",
          "whence.v1.HistogramService/GetHistogram",
          "whence.v1.LogService/ListTopics",
          "whence.v1.LogService/DescribeTopic",
          "whence.v1.LogService/Read",
          "whence.v1.GroupOffsetsService/FetchOffset",
          "whence.v1.GroupOffsetsService/ListGroups",
          "whence.v1.GroupOffsetsService/GetGroupLag");

  /** RPCs that depend on state in one pod's memory. */
  private static final Set<String> STICKY =
      Set.of(
          "whence.v1.GroupOffsetsService/PlanReset",
          "whence.v1.GroupOffsetsService/ApplyReset",
          "whence.v1.GroupOffsetsService/CommitOffset");

  /** RPCs that fail as a whole only because of the pod; broker errors are per partition. */
  private static final Set<String> EJECTING =
      Set.of(
          "whence.v1.ResolverService/ResolveTimestamp",
          "whence.v1.ResolverService/ResolveWindow",
          "whence.v1.ResolverService/ResolveOffset");

  private static final Set<String> RETRY_CONDITIONS =
      Set.of("connect-failure", "refused-stream", "reset", "unavailable");

  private MeshRules() {}

  static void check(Manifests manifests, Problems problems) {
    VirtualService routes = manifests.only(VirtualService.class);
    var destinations = new MeshDestinations(manifests, manifests.only(DestinationRule.class));
    List<HTTPRoute> all = routes.getSpec().getHttp();
    for (HTTPRoute route : all) {
      checkRetries(route, problems);
      destinations.check(route, problems);
    }
    checkNamedPodRoute(manifests, all.get(0), destinations, problems);
    List<HTTPRoute> loadBalancedRoutes = all.subList(1, all.size());
    loadBalancedRoutes.forEach(route -> destinations.checkRule(route, problems));
    checkSameRpcs("retried", LOOKUPS, paths(loadBalancedRoutes, MeshRules::isRetried), problems);
    checkSameRpcs("sticky", STICKY, paths(loadBalancedRoutes, destinations::isSticky), problems);
    checkSameRpcs("ejecting", EJECTING, paths(loadBalancedRoutes, destinations::ejects), problems);
    problems.require(
        methods().containsAll(LOOKUPS) && methods().containsAll(STICKY),
        "there is no such rpc: %s",
        routes);
    manifests.services().forEach(service -> checkService(service, routes, problems));
  }

  /** The first route must match every form of a pod's DNS name, and no other authority. */
  private static void checkNamedPodRoute(
      Manifests manifests, HTTPRoute route, MeshDestinations destinations, Problems problems) {
    String headless = manifests.nodes().getSpec().getServiceName();
    String pod = manifests.nodes().getMetadata().getName() + "-12." + headless;
    List<String> domains = List.of("", ".whence", ".whence.svc", ".whence.svc.cluster.local");
    for (String domain : domains) {
      for (String port : List.of("", ":9000")) {
        problems.require(
            matchesAuthority(route, pod + domain + port) && destinations.routesToNamedPod(route),
            "%s leads to any node",
            pod + domain + port);
        problems.require(
            !matchesAuthority(route, headless + domain + port),
            "%s leads to one node",
            headless + domain);
      }
    }
    problems.require(
        !isRetried(route), "route %s: must not retry calls to a named pod", route.getName());
  }

  private static boolean matchesAuthority(HTTPRoute route, String authority) {
    return route.getMatch().stream()
        .map(HTTPMatchRequest::getAuthority)
        .filter(Objects::nonNull)
        .anyMatch(
            match ->
                match.getMatchType() instanceof StringMatchRegex regex
                    && authority.matches(regex.getRegex()));
  }

  private static void checkRetries(HTTPRoute route, Problems problems) {
    if (route.getRetries() == null || route.getRetries().getAttempts() == null) {
      problems.require(false, "route %s: Istio would retry twice by default", route.getName());
    } else if (isRetried(route)) {
      problems.require(
          route.getRetries().getPerTryTimeout() != null,
          "route %s: a hanging pod is never retried",
          route.getName());
      String conditions = Objects.requireNonNullElse(route.getRetries().getRetryOn(), "");
      problems.require(
          RETRY_CONDITIONS.equals(new TreeSet<>(List.of(conditions.split(",", -1)))),
          "route %s: retryOn %s",
          route.getName(),
          conditions);
    }
  }

  private static boolean isRetried(HTTPRoute route) {
    return route.getRetries() != null
        && Objects.requireNonNullElse(route.getRetries().getAttempts(), 0) > 0;
  }

  /** Each port of a service needs a catch-all route. */
  private static void checkService(Service service, VirtualService routes, Problems problems) {
    String name = service.getMetadata().getName();
    problems.require(
        routes.getSpec().getHosts().contains(name),
        "service %s: Istio would retry its calls twice by default",
        name);
    for (var port : service.getSpec().getPorts()) {
      long number = port.getPort();
      problems.require(
          routes.getSpec().getHttp().stream()
              .filter(
                  route -> route.getMatch().stream().anyMatch(match -> isCatchAll(match, number)))
              .anyMatch(route -> MeshDestinations.port(route) == number),
          "service %s: some calls to port %s have no route",
          name,
          number);
    }
  }

  private static boolean isCatchAll(HTTPMatchRequest match, long port) {
    return match.getUri() == null
        && match.getAuthority() == null
        && Long.valueOf(port).equals(match.getPort());
  }

  private static void checkSameRpcs(
      String description, Set<String> expected, Set<String> actual, Problems problems) {
    problems.require(expected.equals(actual), "%s are %s, not %s", description, actual, expected);
  }

  private static Set<String> paths(List<HTTPRoute> routes, Predicate<HTTPRoute> filter) {
    return routes.stream()
        .filter(filter)
        .flatMap(route -> route.getMatch().stream())
        .map(MeshRules::path)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String path(HTTPMatchRequest match) {
    return match.getUri() != null && match.getUri().getMatchType() instanceof StringMatchExact exact
        ? exact.getExact().substring(1)
        : "everything";
  }

  private static Set<String> methods() {
    return Stream.of(
            ResolverServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            HistogramServiceGrpc.getServiceDescriptor(),
            LogServiceGrpc.getServiceDescriptor(),
            GroupOffsetsServiceGrpc.getServiceDescriptor())
        .map(ServiceDescriptor::getMethods)
        .flatMap(Collection::stream)
        .map(MethodDescriptor::getFullMethodName)
        .collect(Collectors.toSet());
  }
}
