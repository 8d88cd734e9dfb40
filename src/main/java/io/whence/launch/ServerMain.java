package io.whence.launch;

import io.quarkus.bootstrap.forkjoin.QuarkusForkJoinWorkerThread;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jboss.logging.Logger;

/** The main class of {@code whence serve}, {@code quarkus-run.jar} and the container image. */
@QuarkusMain
public final class ServerMain {
  private ServerMain() {}

  /** Applies the options as system properties and runs the server until it shuts down. */
  public static void main(String... args) throws ReflectiveOperationException, URISyntaxException {
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    if (args.length > 0) {
      PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
      new ServeOptions(System::setProperty).apply(args, out, err).ifPresent(System::exit);
    }
    Path jar =
        Path.of(ServerMain.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Plugins plugins = new Plugins(jar.resolve("../..").normalize());
    try {
      List<Path> found = plugins.find(System.getenv().getOrDefault("CLASSPATH", ""));
      // Quarkus dev mode runs from a class directory and manages its own class loaders.
      if (found.isEmpty() || !jar.toString().endsWith(".jar")) {
        Quarkus.run();
        return;
      }
      ClassLoader loader = plugins.classLoader(found);
      Thread.currentThread().setContextClassLoader(loader);
      QuarkusForkJoinWorkerThread.setQuarkusAppClassloader(loader);
      Logger.getLogger(ServerMain.class).infof("Plugin class path: %s", found);
      loader
          .loadClass(Quarkus.class.getName())
          .getMethod("run", String[].class)
          .invoke(null, (Object) new String[0]);
    } catch (IOException e) {
      err.println(
          "whence serve: Cannot read plugins in " + e.getMessage() + ". Check its permissions.");
      System.exit(1);
    }
  }
}
