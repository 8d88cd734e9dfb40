package io.whence.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginsTest {
  @TempDir Path root;

  private Path file(String name) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.createFile(root.resolve(name));
  }

  @Test
  void missingOrEmptyClassPathEntries_areSkipped() throws IOException {
    file("plugins/README.txt");
    assertThat(new Plugins(root).find(":" + root + "/none/*:" + root + "/none.jar")).isEmpty();
  }

  @Test
  void classLoader_searchesServerJarsThenClassPathThenPluginDirectory() throws IOException {
    Path[] expected = {
      file("quarkus/transformed.jar"),
      file("app/whence.jar"),
      file("lib/main/kafka.jar"),
      file("single.jar"),
      file("my libs/a.jar"),
      file("my libs/b.jar"),
      file("plugins/login.jar")
    };
    Plugins plugins = new Plugins(root);
    String classPath = root + "/single.jar:" + root + "/my libs/*";

    try (var loader = (URLClassLoader) plugins.classLoader(plugins.find(classPath))) {
      assertThat(loader.getURLs())
          .extracting(url -> Path.of(url.toURI()))
          .containsExactly(expected);
    }
  }
}
