package io.whence.k8s;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.whence.app.config.WhenceConfig;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the network policies allow egress to every address in the settings. */
final class EgressRules {
  private static final Pattern IP = Pattern.compile("[0-9.]+|\\[[0-9a-f:]+]");
  private static final int DNS = 53;

  private EgressRules() {}

  static void check(Manifests manifests, Problems problems) {
    WhenceConfig config = ServerSettings.of(manifests.settings());
    config
        .traces()
        .endpoint()
        .ifPresent(
            endpoint -> checkAddress(manifests, "whence.traces.endpoint", endpoint, problems));
    config
        .kafka()
        .forEach(
            (name, kafka) -> {
              String setting = "whence.kafka." + name + ".bootstrap";
              for (String broker : kafka.bootstrap()) {
                checkAddress(manifests, setting, URI.create("kafka://" + broker), problems);
              }
            });
  }

  private static void checkAddress(
      Manifests manifests, String setting, URI address, Problems problems) {
    problems.require(
        allowsEgress(manifests, "TCP", address.getPort()),
        "%s: %s:%s can't be reached",
        setting,
        address.getHost(),
        address.getPort());
    boolean isName = !IP.matcher(address.getHost()).matches();
    problems.require(
        !isName || allowsEgress(manifests, "UDP", DNS) && allowsEgress(manifests, "TCP", DNS),
        "%s: DNS is blocked, so the pod cannot resolve names such as %s",
        setting,
        address.getHost());
  }

  static boolean allowsEgress(Manifests manifests, String protocol, int port) {
    return manifests
        .all(NetworkPolicy.class)
        .filter(policy -> policy.getSpec().getPolicyTypes().contains("Egress"))
        .flatMap(policy -> streamOrEmpty(policy.getSpec().getEgress()))
        .flatMap((NetworkPolicyEgressRule rule) -> streamOrEmpty(rule.getPorts()))
        .anyMatch(allowed -> matchesPort(allowed, protocol, port));
  }

  private static boolean matchesPort(NetworkPolicyPort allowed, String protocol, int port) {
    return protocol.equals(allowed.getProtocol())
        && allowed.getPort() != null
        && Integer.valueOf(port).equals(allowed.getPort().getIntVal());
  }

  private static <T> Stream<T> streamOrEmpty(List<T> list) {
    return list == null ? Stream.empty() : list.stream();
  }
}
