package io.whence.k8s;

import io.whence.app.config.WhenceConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that the shutdown timeouts of the pod, the sidecar and the server are consistent. */
final class ShutdownRules {
  /**
   * The maximum time after the drain to stop the workers, abort sources that are still opening, and
   * close the logs.
   */
  private static final Duration MAX_CLOSE_TIME = Duration.ofSeconds(30);

  private static final Pattern SIDECAR = Pattern.compile("terminationDrainDuration: (\\d+)s");

  private ShutdownRules() {}

  static void check(Manifests manifests, Problems problems) {
    WhenceConfig config = ServerSettings.of(manifests.settings());
    Duration preStop =
        Optional.ofNullable(manifests.container().getLifecycle())
            .map(lifecycle -> lifecycle.getPreStop().getSleep())
            .map(sleep -> Duration.ofSeconds(sleep.getSeconds()))
            .orElse(Duration.ZERO);
    problems.require(
        preStop.compareTo(Duration.ofSeconds(3)) >= 0,
        "preStop: %s is too short for endpoints to lose the pod",
        preStop);
    problems.require(
        !config.shutdown().delay().isZero(),
        "whence.shutdown.delay: health watchers have no time to react");
    Duration callDrainTime =
        preStop.plus(config.shutdown().delay()).plus(config.shutdown().grace());
    Duration gracePeriod = Duration.ofSeconds(manifests.pod().getTerminationGracePeriodSeconds());
    problems.require(
        callDrainTime.plus(MAX_CLOSE_TIME).compareTo(gracePeriod) < 0,
        "terminationGracePeriodSeconds: %s, but calls may run for %s, and closing takes %s",
        gracePeriod,
        callDrainTime,
        MAX_CLOSE_TIME);
    checkSidecar(manifests, callDrainTime, gracePeriod, problems);
    Duration age = config.grpc().maxConnectionAge();
    problems.require(
        manifests.nodes().getSpec().getReplicas() == 1 || age.compareTo(Duration.ofMinutes(5)) < 0,
        "whence.grpc.max-connection-age: %s until a new node gets load",
        age);
  }

  private static void checkSidecar(
      Manifests manifests, Duration callDrainTime, Duration gracePeriod, Problems problems) {
    if (!manifests.podLabels().containsKey("sidecar.istio.io/inject")) {
      return;
    }
    String proxy = manifests.podAnnotations().getOrDefault("proxy.istio.io/config", "");
    Matcher drain = SIDECAR.matcher(proxy);
    Duration sidecarDrainTime =
        drain.find() ? Duration.ofSeconds(Long.parseLong(drain.group(1))) : Duration.ZERO;
    problems.require(
        sidecarDrainTime.compareTo(callDrainTime) >= 0
            && sidecarDrainTime.compareTo(gracePeriod) < 0,
        "proxy.istio.io/config: the sidecar ends after %s, calls after %s, the pod after %s",
        sidecarDrainTime,
        callDrainTime,
        gracePeriod);
    problems.require(
        proxy.contains("holdApplicationUntilProxyStarts: true"),
        "proxy.istio.io/config: the server would start before its network");
  }
}
