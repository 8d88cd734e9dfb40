package io.whence.launch;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adds Kafka client plugins, such as SASL login modules, to the server's class path.
 *
 * <p>Quarkus's class loader only searches the jars that it indexed at build time, and a plugin on
 * the JVM's class path cannot see {@code kafka-clients}. A server with plugins therefore runs in
 * one flat class loader, as Kafka's tools do.
 *
 * @param root the directory that contains {@code quarkus-run.jar}
 */
record Plugins(Path root) {
  /**
   * Returns the entries of a class path, followed by the jars in {@code root/plugins}. As in the
   * JVM, {@code DIR/*} means all jars in a directory, and missing entries are skipped.
   */
  List<Path> find(String classPath) throws IOException {
    List<Path> found = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      if (entry.equals("*") || entry.endsWith(File.separator + "*")) {
        found.addAll(jars(Path.of(entry.substring(0, entry.length() - 1))));
      } else if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
        found.add(Path.of(entry));
      }
    }
    found.addAll(jars(root.resolve("plugins")));
    return found;
  }

  /** Returns a loader that searches the server's jars first, so plugins cannot replace them. */
  ClassLoader classLoader(List<Path> plugins) throws IOException {
    List<Path> paths = new ArrayList<>();
    // Classes that Quarkus transformed must precede their originals. The parent class loader
    // provides lib/boot.
    for (String directory : List.of("quarkus", "app", "lib/main")) {
      paths.addAll(jars(root.resolve(directory)));
    }
    paths.addAll(plugins);
    URL[] urls = new URL[paths.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = paths.get(i).toUri().toURL();
    }
    return new URLClassLoader(urls, ClassLoader.getSystemClassLoader());
  }

  private static List<Path> jars(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().matches(".*\\.(jar|JAR)")).sorted().toList();
    }
  }
}
