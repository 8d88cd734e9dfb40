package io.whence.compat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.whence.cli.Invocation;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A home directory with a baseline's profiles file, which points to a server and its broker. */
record SavedConnections(Path home, String server, String brokers) {
  /** Writes the profiles file and the files that it names. */
  static SavedConnections install(
      Baseline baseline, Path home, RecordsServer server, KafkaBroker broker) throws IOException {
    Path directory = Files.createDirectories(home.resolve(".config/whence"));
    Files.writeString(
        directory.resolve("profiles.yaml"),
        Files.readString(baseline.file("profiles.yaml"))
            .replace("SERVER", server.address())
            .replace("BROKERS", broker.bootstrapServers())
            .replace("REGISTRY", server.registryUrl())
            .replace("HOME", home.toString()));
    Files.writeString(directory.resolve("client.properties"), "security.protocol=PLAINTEXT");
    Files.writeString(directory.resolve("registry.properties"), "basic.auth.user.info=user:secret");
    for (String name : List.of("token", "ca.pem", "client.pem", "client.key")) {
      Files.writeString(home.resolve(name), "placeholder");
    }
    return new SavedConnections(home, server.address(), broker.bootstrapServers());
  }

  /** Runs a command with WHENCE_PROFILE=events, and restores the placeholders in its output. */
  CliResult run(String command) {
    Map<String, String> environment = Map.of("HOME", home.toString(), "WHENCE_PROFILE", "events");
    StringWriter out = new StringWriter();
    String[] args = (command + " --format json").split(" ");
    int exitCode = Invocation.run(environment, out, new StringWriter(), args);
    JsonArray output = new JsonArray();
    output.add(
        JsonParser.parseString(
            out.toString()
                .replace(server, "SERVER")
                .replace(brokers, "BROKERS")
                .replace(home.toString(), "HOME")));
    return CliResult.masked(command, exitCode, output, Set.of());
  }
}
