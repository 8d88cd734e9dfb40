package io.whence.testkit;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Sends signals to child processes. */
public final class Signals {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private Signals() {}

  /**
   * Sends a signal, named without SIG. For STOP, it also waits until every thread has stopped: on a
   * busy machine, threads can still serve requests after {@code kill} returns.
   */
  public static void send(Process process, String name) {
    // The shell's builtin, because /bin/kill may be missing.
    Command.run(List.of("sh", "-c", "kill -" + name + " " + process.pid()), Path.of("."), LIMIT);
    Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
    if (name.equals("STOP") && Files.isDirectory(threads)) {
      await("process " + process.pid() + " stops")
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(5))
          .atMost(LIMIT)
          .until(() -> !process.isAlive() || allStopped(threads));
    }
  }

  private static boolean allStopped(Path threads) {
    try (Stream<Path> listed = Files.list(threads)) {
      for (Path thread : listed.toList()) {
        // The state follows the thread's name, which is in parentheses.
        String stat = Files.readString(thread.resolve("stat"));
        if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false; // A thread has exited since the listing.
    }
  }
}
