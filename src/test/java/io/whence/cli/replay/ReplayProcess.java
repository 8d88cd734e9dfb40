package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.whence.cli.Whence;
import io.whence.cli.export.RecordsCluster;
import io.whence.testkit.ShortLivedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs a replay in its own process, in order to kill it. */
final class ReplayProcess {
  private ReplayProcess() {}

  /** Kills a replay once it has saved new progress in {@code state}, and has written beyond it. */
  static void killAfterProgress(
      String replay, Path state, RecordsCluster cluster, String destination)
      throws IOException, InterruptedException {
    long saved = copied(state);
    Path log = Path.of(state + ".log");
    Process process = launch(replay + " --rate 100 --bootstrap-server " + cluster.address(), log);
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> copied(state) > saved || !process.isAlive());
      long acknowledged = cluster.read(destination).size();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.read(destination).size() > acknowledged || !process.isAlive());
      assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static Process launch(String arguments, Path log) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ShortLivedJvm.options("-Xmx256m"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Whence.class.getName()));
    command.addAll(List.of(arguments.split(" ", -1)));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  /** Returns the number of acknowledged records in a resume file, or 0 if there is no file. */
  static long copied(Path state) throws IOException {
    return Files.exists(state)
        ? JsonParser.parseString(Files.readString(state))
            .getAsJsonObject()
            .get("copied")
            .getAsLong()
        : 0;
  }
}
