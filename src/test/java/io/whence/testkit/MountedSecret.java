package io.whence.testkit;

import io.whence.kafka.ClientSecurity;
import io.whence.kafka.ReloadingSettings;
import io.whence.kafka.connection.ClientCredentials;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A directory that is updated as the kubelet updates a Secret volume. Not thread-safe. */
public final class MountedSecret {
  private final Path directory;
  private final Map<String, byte[]> files = new HashMap<>();

  public MountedSecret(Path directory) {
    this.directory = directory;
  }

  public Path path(String name) {
    return directory.resolve(name);
  }

  /** Stages a file for the next {@link #publish}. */
  public MountedSecret put(String name, String text) {
    files.put(name, text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /** Stages the concatenation of other files. */
  public MountedSecret copy(String name, Path... parts) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Path part : parts) {
      Files.copy(part, bytes);
    }
    files.put(name, bytes.toByteArray());
    return this;
  }

  /** Replaces all files at once. Their modification times do not change. */
  public void publish() throws IOException {
    Path version = Files.createTempDirectory(Files.createDirectories(directory), "..");
    for (var file : files.entrySet()) {
      String name = file.getKey();
      Files.setLastModifiedTime(
          Files.write(version.resolve(name), file.getValue()), FileTime.fromMillis(0));
      if (!Files.isSymbolicLink(path(name))) {
        Files.createSymbolicLink(path(name), Path.of("..data", name));
      }
    }
    Files.move(
        Files.createSymbolicLink(path("..data_tmp"), version.getFileName()),
        path("..data"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** Opens the credentials of the file {@code client.properties}. */
  public ClientCredentials credentials(String bootstrapServers) throws IOException {
    return ClientCredentials.open(
        "test",
        ReloadingSettings.Source.of(
            Optional.of(path("client.properties")), Map.of("bootstrap.servers", bootstrapServers)),
        (settings, atStartup) -> {
          Map<String, Object> normalized = new HashMap<>(settings);
          ClientSecurity.normalize(normalized, warning -> {});
          return normalized;
        },
        Thread::new);
  }
}
