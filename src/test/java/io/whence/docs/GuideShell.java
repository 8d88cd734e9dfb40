package io.whence.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs guide steps in Bash on free loopback ports. Servers run until the shell is closed. */
final class GuideShell implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int grpcPort = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final List<Process> processes = new ArrayList<>();
  private final Path home;
  private final Path directory;
  private final Map<String, String> replacements;

  /** {@code replacements} maps the guides' example addresses and paths to real ones. */
  GuideShell(Path home, Path directory, Map<String, String> replacements) {
    this.home = home;
    this.directory = directory;
    this.replacements = new HashMap<>(replacements);
    this.replacements.put("localhost:8080", "127.0.0.1:" + httpPort);
    this.replacements.put("localhost:9000", "localhost:" + grpcPort);
    int httpsPort = FreePorts.next();
    this.replacements.put("localhost:8443", "localhost:" + httpsPort);
    this.replacements.put("tls-port=8443", "tls-port=" + httpsPort);
    this.replacements.put("0.0.0.0", "127.0.0.1");
  }

  void run(GuideStep step) throws IOException {
    String script = localize(step.script());
    if (script.contains("whence serve")) {
      serve(script);
    } else if (step.directive().equals("eventually")) {
      await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> execute(step, script));
    } else {
      execute(step, script);
    }
  }

  private String localize(String script) {
    String result = script;
    for (Map.Entry<String, String> entry : replacements.entrySet()) {
      result = result.replace(entry.getKey(), entry.getValue());
    }
    return result;
  }

  private void serve(String script) throws IOException {
    Path log = Files.createTempFile(directory, "server", ".log");
    Process server = start("exec env " + script, log);
    await()
        .atMost(TIMEOUT)
        .failFast(() -> assertThat(server.isAlive()).as("%s", Files.readString(log)).isTrue())
        .untilAsserted(() -> assertThat(log).content().contains(" ready: ", "Listening on: "));
  }

  private void execute(GuideStep step, String script) throws IOException {
    Path log = Files.createTempFile(directory, "command", ".log");
    Process process = start(script, log);
    await(script).atMost(TIMEOUT).until(() -> !process.isAlive());
    String output = Files.readString(log);
    assertThat(process.exitValue()).as("%s%s", script, output).isEqualTo(step.exitCode());
    step.verify(output);
  }

  private Process start(String script, Path log) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("(?i)WHENCE_.*|XDG_.*|.*_proxy"));
    environment.put("HOME", home.toString());
    environment.put("PATH", installedBin() + environment.get("PATH"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("WHENCE_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    environment.put("WHENCE_GRPC_PORT", String.valueOf(grpcPort));
    environment.put("WHENCE_HTTP_PORT", String.valueOf(httpPort));
    environment.put("WHENCE_SERVER", "localhost:" + grpcPort);
    Process process = builder.start();
    processes.add(process);
    process.getOutputStream().close();
    return process;
  }

  /** Returns the PATH prefix for the unpacked release and the tools in {@code ~/opt}. */
  private String installedBin() throws IOException {
    try (Stream<Path> releases = Files.list(Files.createDirectories(home.resolve("opt")))) {
      return releases.map(release -> release.resolve("bin") + ":").collect(Collectors.joining());
    }
  }

  @Override
  public void close() {
    for (Process process : processes) {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
