package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.Kustomize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the sidecar overlay's command and probes, changing only paths, ports and the broker. */
final class SidecarProcess implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  final int grpcPort = FreePorts.next();
  final int httpPort = FreePorts.next();
  final Container container;

  /** Changes take effect in {@link #start}. */
  final Map<String, String> environment;

  private final Path directory;
  private Process process;

  SidecarProcess(Manifests manifests, Path directory) {
    this.directory = directory;
    container = container(manifests);
    environment = manifests.settings(container);
    container
        .getEnv()
        .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
    environment.replaceAll((name, value) -> value.startsWith("/") ? directory + value : value);
    environment.replace("WHENCE_GRPC_PORT", String.valueOf(grpcPort));
    environment.replace("WHENCE_HTTP_PORT", String.valueOf(httpPort));
    environment.put("PATH", System.getProperty("java.home") + "/bin:/usr/bin:/bin");
  }

  static Manifests overlay() {
    return Manifests.parse(Kustomize.render(Path.of("k8s/overlays/sidecar")));
  }

  static Container container(Manifests manifests) {
    return manifests
        .only(Deployment.class)
        .getSpec()
        .getTemplate()
        .getSpec()
        .getInitContainers()
        .get(0);
  }

  /** Returns before the server is ready. */
  Process start(String bootstrap) throws IOException {
    environment.replace("WHENCE_KAFKA_PROD_BOOTSTRAP", bootstrap);
    for (VolumeMount mount : container.getVolumeMounts()) {
      Files.createDirectories(Path.of(directory + mount.getMountPath()));
    }
    Files.createFile(directory.resolve("etc/whence/kafka/client.properties"));
    Path app = Path.of("target/quarkus-app").toAbsolutePath();
    List<String> command = new ArrayList<>(container.getCommand());
    command.replaceAll(argument -> argument.replace("/app/", app + "/"));
    if (Runtime.version().feature() < 23) {
      command.remove("--sun-misc-unsafe-memory-access=allow");
    }
    process =
        new ProcessBuilder(withEnvironment(command))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("server.log").toFile())
            .start();
    return process;
  }

  void awaitSuccess(Probe probe) {
    await()
        .atMost(LIMIT)
        .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
        .ignoreException(IllegalStateException.class)
        .untilAsserted(() -> run(probe));
  }

  void run(Probe probe) {
    Command.run(withEnvironment(probe.getExec().getCommand()), directory, LIMIT);
  }

  private List<String> withEnvironment(List<String> command) {
    List<String> all = new ArrayList<>(List.of("env", "-i"));
    environment.forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return all;
  }

  String log() throws IOException {
    return Files.readString(directory.resolve("server.log"));
  }

  long peakResidentBytes() throws IOException {
    String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
    return 1024 * Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
  }

  long memoryLimitBytes() {
    return Quantity.getAmountInBytes(container.getResources().getLimits().get("memory"))
        .longValue();
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
