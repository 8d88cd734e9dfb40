package io.whence.k8s;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.whence.app.config.WhenceConfig;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that the pod is unprivileged and that each configured path is on a suitable volume. */
final class PodRules {
  private static final Set<Path> WRITABLE = Set.of(Path.of("/tmp"), Path.of("/var/lib/whence"));

  private PodRules() {}

  static void check(Manifests manifests, Problems problems) {
    PodSpec pod = manifests.pod();
    problems.require(
        Boolean.FALSE.equals(pod.getEnableServiceLinks()),
        "enableServiceLinks: injected WHENCE_* variables would collide with settings");
    problems.require(
        Boolean.FALSE.equals(pod.getAutomountServiceAccountToken()),
        "automountServiceAccountToken: the server does not use the Kubernetes API");
    checkSecurityContext(pod.getSecurityContext(), problems);
    checkSecurityContext(manifests.container().getSecurityContext(), problems);
    checkVolumes(manifests, problems);
    checkConfiguredPaths(manifests, problems);
  }

  private static void checkSecurityContext(PodSecurityContext context, Problems problems) {
    problems.require(Boolean.TRUE.equals(context.getRunAsNonRoot()), "runAsNonRoot: is not set");
    problems.require(context.getRunAsUser() >= 10_000, "runAsUser: may collide with a host user");
    problems.require(
        context.getRunAsGroup().equals(context.getFsGroup()), "fsGroup: can't write to volumes");
    problems.require(
        "RuntimeDefault".equals(context.getSeccompProfile().getType()), "seccompProfile: is off");
  }

  private static void checkSecurityContext(SecurityContext context, Problems problems) {
    problems.require(
        Boolean.FALSE.equals(context.getAllowPrivilegeEscalation()),
        "allowPrivilegeEscalation: is not off");
    problems.require(
        Boolean.TRUE.equals(context.getReadOnlyRootFilesystem()),
        "readOnlyRootFilesystem: is not set");
    problems.require(
        context.getCapabilities().getDrop().equals(List.of("ALL"))
            && context.getCapabilities().getAdd().isEmpty(),
        "capabilities: some are left");
  }

  private static void checkVolumes(Manifests manifests, Problems problems) {
    Container container = manifests.container();
    Set<Path> writable =
        container.getVolumeMounts().stream()
            .filter(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
            .map(mount -> Path.of(mount.getMountPath()))
            .collect(Collectors.toSet());
    problems.require(
        writable.equals(WRITABLE), "volumeMounts: %s are writable, not %s", writable, WRITABLE);
    Set<String> volumes =
        manifests.pod().getVolumes().stream()
            .map(volume -> volume.getName())
            .collect(Collectors.toSet());
    manifests
        .nodes()
        .getSpec()
        .getVolumeClaimTemplates()
        .forEach(claim -> volumes.add(claim.getMetadata().getName()));
    for (VolumeMount mount : container.getVolumeMounts()) {
      problems.require(
          volumes.contains(mount.getName()), "volumeMounts: no volume %s", mount.getName());
    }
  }

  /** Data must be on a writable volume, and credentials on a read-only one. */
  private static void checkConfiguredPaths(Manifests manifests, Problems problems) {
    WhenceConfig config = ServerSettings.of(manifests.settings());
    if (config.embedded().enabled()) {
      requireVolume(manifests, "whence.data", config.data(), true, problems);
    }
    config
        .kafka()
        .forEach(
            (name, kafka) -> {
              String key = "whence.kafka." + name;
              kafka
                  .dir()
                  .ifPresent(dir -> requireVolume(manifests, key + ".dir", dir, true, problems));
              kafka
                  .clientProperties()
                  .ifPresent(
                      file ->
                          requireVolume(
                              manifests, key + ".client-properties", file, false, problems));
            });
    for (String variable : List.of("WHENCE_GRPC_TLS_CERTIFICATE", "WHENCE_GRPC_TLS_KEY")) {
      Optional.ofNullable(manifests.settings().get(variable))
          .ifPresent(file -> requireVolume(manifests, variable, Path.of(file), false, problems));
    }
    Map<String, String> settings = manifests.settings();
    problems.require(
        "true".equals(settings.get("WHENCE_GRPC_ALLOW_PLAINTEXT"))
            != settings.containsKey("WHENCE_GRPC_TLS_CERTIFICATE"),
        "whence.grpc.allow-plaintext: must be true without TLS, and only then");
  }

  private static void requireVolume(
      Manifests manifests, String key, Path path, boolean writable, Problems problems) {
    Optional<VolumeMount> mount =
        manifests.container().getVolumeMounts().stream()
            .filter(candidate -> path.startsWith(candidate.getMountPath()))
            .max(Comparator.comparingInt(candidate -> candidate.getMountPath().length()));
    problems.require(
        mount
            .filter(candidate -> writable != Boolean.TRUE.equals(candidate.getReadOnly()))
            .filter(candidate -> !path.equals(Path.of(candidate.getMountPath())))
            .isPresent(),
        "%s: %s is not on a suitable volume",
        key,
        path);
  }
}
