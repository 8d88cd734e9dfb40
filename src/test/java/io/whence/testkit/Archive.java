package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs and unpacks archives with {@code tar}, which preserves sparse files and modification times.
 * Thread-safe.
 */
public final class Archive {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(2);

  private Archive() {}

  /** Unpacks a {@code .tar.gz} into a directory, creating it if necessary, and returns it. */
  public static Path unpack(Path archive, Path into) {
    try {
      Files.createDirectories(into);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Command.run(
        List.of("tar", "-xzSf", archive.toString(), "-C", into.toString()), into, TIME_LIMIT);
    return into;
  }

  /** Packs the named entries of a directory, sorted and with owner and group 0. */
  public static void pack(Path directory, List<String> entries, Path archive) {
    List<String> command =
        new ArrayList<>(
            List.of("tar", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "-cSf"));
    command.addAll(List.of(archive.toString(), "-I", "gzip -9n", "-C", directory.toString()));
    command.addAll(entries);
    Command.run(command, directory, TIME_LIMIT);
  }
}
