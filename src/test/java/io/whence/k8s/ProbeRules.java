package io.whence.k8s;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import io.whence.app.config.WhenceConfig;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ResolverServiceGrpc;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks that the probes use the server's real ports, paths and services, and wait long enough. */
final class ProbeRules {
  private static final Set<String> HEALTH_NAMES =
      Set.of(
          "",
          ResolverServiceGrpc.SERVICE_NAME,
          LogServiceGrpc.SERVICE_NAME,
          GroupOffsetsServiceGrpc.SERVICE_NAME);

  /** Quarkus's default paths. */
  private static final String READY = "/q/health/ready";

  private static final String LIVE = "/q/health/live";
  private static final Duration LONGEST_PRELOAD = Duration.ofMinutes(10);

  private ProbeRules() {}

  static void check(Manifests manifests, Problems problems) {
    WhenceConfig config = ServerSettings.of(manifests.settings());
    boolean tls = manifests.settings().containsKey("WHENCE_GRPC_TLS_CERTIFICATE");
    Container container = manifests.container();
    Map<String, Probe> readiness =
        Map.of("startup", container.getStartupProbe(), "readiness", container.getReadinessProbe());
    readiness.forEach(
        (name, probe) -> {
          problems.require(
              tls == (probe.getGrpc() == null),
              "%s probe: use gRPC without TLS and HTTP with it, because gRPC probes do not support TLS",
              name);
          if (probe.getGrpc() == null) {
            checkHttpProbe(manifests, name, probe, READY, config, problems);
          } else {
            checkGrpcProbe(name, probe, config, problems);
          }
        });
    Probe liveness = container.getLivenessProbe();
    problems.require(
        liveness.getGrpc() == null, "liveness probe: gRPC health is NOT_SERVING during a drain");
    if (liveness.getHttpGet() != null) {
      checkHttpProbe(manifests, "liveness", liveness, LIVE, config, problems);
    }
    Duration allowance =
        Duration.ofSeconds(
            (long) container.getStartupProbe().getPeriodSeconds()
                * container.getStartupProbe().getFailureThreshold());
    problems.require(
        allowance.compareTo(LONGEST_PRELOAD) >= 0, "startup probe: only waits for %s", allowance);
  }

  private static void checkGrpcProbe(
      String name, Probe probe, WhenceConfig config, Problems problems) {
    problems.require(
        probe.getGrpc().getPort() == config.grpc().port(),
        "%s probe: port %s, but gRPC listens at %s",
        name,
        probe.getGrpc().getPort(),
        config.grpc().port());
    String service = Objects.requireNonNullElse(probe.getGrpc().getService(), "");
    problems.require(
        HEALTH_NAMES.contains(service), "%s probe: unknown health service %s", name, service);
  }

  private static void checkHttpProbe(
      Manifests manifests,
      String name,
      Probe probe,
      String path,
      WhenceConfig config,
      Problems problems) {
    int port = manifests.port(probe.getHttpGet().getPort());
    problems.require(
        port == config.http().port(),
        "%s probe: port %s, but HTTP listens at %s",
        name,
        port,
        config.http().port());
    problems.require(
        path.equals(probe.getHttpGet().getPath()),
        "%s probe: path %s instead of %s",
        name,
        probe.getHttpGet().getPath(),
        path);
  }
}
