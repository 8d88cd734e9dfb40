package io.whence.cli.serverless;

import io.whence.cli.output.BadInputException;
import io.whence.kafka.ClientProperties;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka client properties file that is passed with {@code --command-config}. Its contents are
 * cached, because the file may be a pipe that can be read only once. Thread-safe.
 */
public final class ClientFile {
  static final String OPTION = "--command-config";

  private final Path path;
  private @Nullable Map<String, String> settings;

  public ClientFile(Path path) {
    this.path = path;
  }

  /** Returns whether the file sets {@code isolation.level=read_committed}. */
  public boolean readsCommitted() {
    String level = settings().getOrDefault("isolation.level", "read_uncommitted").strip();
    return switch (level.toLowerCase(Locale.ROOT)) {
      case "read_committed" -> true;
      case "read_uncommitted" -> false;
      default ->
          throw new BadInputException(
              OPTION,
              "%s %s has isolation.level=%s; use read_committed or read_uncommitted"
                  .formatted(OPTION, path, level));
    };
  }

  /** Returns the settings as they are written in the file. */
  public synchronized Map<String, String> settings() {
    try {
      if (settings == null) {
        settings = Map.copyOf(ClientProperties.read(path));
      }
      return settings;
    } catch (FileSystemException e) {
      throw new BadInputException(
          OPTION, OPTION + " " + path + " does not exist or is not readable");
    } catch (IOException e) {
      throw new BadInputException(OPTION, OPTION + " " + e.getMessage());
    }
  }
}
