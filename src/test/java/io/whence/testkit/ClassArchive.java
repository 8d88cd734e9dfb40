package io.whence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Class data sharing (CDS) archives for child JVMs. Tests start brokers and servers many times, and
 * class loading dominates their startup. Thread-safe, and shared between test forks.
 */
public final class ClassArchive {
  private ClassArchive() {}

  /**
   * Returns the JVM options that use an archive, creating it on first use.
   *
   * @param version changes whenever the archived classes do
   * @param dump writes the archive to the given file
   */
  public static synchronized List<String> options(
      String name, String version, Consumer<Path> dump) {
    if (!System.getProperty("java.vm.info", "").contains("sharing")) {
      return List.of(); // This JDK has no CDS support.
    }
    Path directory = directory(name);
    int key = Objects.hash(version, System.getProperty("java.vm.version"));
    Path archive = directory.resolve(name).resolve(Integer.toHexString(key) + ".jsa");
    try {
      Files.createDirectories(directory.resolve(name));
      try (FileChannel channel =
              FileChannel.open(
                  directory.resolve(name + ".lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          FileLock lock = channel.lock()) {
        if (lock.isValid() && !Files.exists(archive)) {
          Directories.delete(archive.getParent());
          Path partial = Files.createDirectories(archive.getParent()).resolve("partial");
          dump.accept(partial);
          Files.move(partial, archive, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Tests parse the child's output, so CDS warnings must stay out of it.
    return List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off");
  }

  private static Path directory(String name) {
    return name.equals("broker") ? Build.cache() : Build.directory().resolve("target/cds");
  }
}
