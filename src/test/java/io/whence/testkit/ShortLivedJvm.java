package io.whence.testkit;

import java.util.ArrayList;
import java.util.List;

/** Options for the JVMs that tests start, which spend most of their CPU time on starting. */
public final class ShortLivedJvm {
  private static final List<String> OPTIONS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          // Avoids the full collections that class loading would trigger.
          "-XX:MetaspaceSize=128m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          // Huge pages speed up virtual machines, and exist only on Linux.
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "-Xlog:pagesize=off");

  private ShortLivedJvm() {}

  /** Returns the common options, followed by the given ones. */
  public static List<String> options(String... more) {
    List<String> options = new ArrayList<>(OPTIONS);
    options.addAll(List.of(more));
    return List.copyOf(options);
  }
}
