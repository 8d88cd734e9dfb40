package io.whence.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A small in-memory file system that tests can fill. Tests that use it must have the tag {@link
 * Tags#ROOT}.
 */
public record Tmpfs(Path directory) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * Mounts a tmpfs on an existing directory. Without permission to mount, the test is skipped,
   * unless the environment variable {@code CI} is set: then it fails.
   */
  public static Tmpfs mount(Path directory, int mebibytes) {
    try {
      Command.run(
          List.of("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", "" + directory),
          directory.getParent(),
          TIMEOUT);
    } catch (IllegalStateException e) {
      if (System.getenv("CI") != null) {
        throw new AssertionError("CI must run as root with permission to mount", e);
      }
      Assumptions.abort("mounting needs root: " + e.getMessage());
    }
    return new Tmpfs(directory);
  }

  @Override
  public void close() {
    Command.run(List.of("umount", "--lazy", directory.toString()), directory.getParent(), TIMEOUT);
  }
}
