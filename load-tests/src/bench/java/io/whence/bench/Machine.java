package io.whence.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Describes the benchmark environment. Thread safety: thread-safe. */
public final class Machine {
  /** Heap and GC options for both servers, as Kafka's scripts set them for a broker. */
  public static final List<String> SERVER_OPTIONS =
      List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20");

  private Machine() {}

  /** Returns the commit, time, hardware and file system. Call it before applying load. */
  public static Map<String, String> conditions() throws IOException {
    Map<String, String> conditions = new LinkedHashMap<>();
    conditions.put("commit", System.getProperty("whence.commit", "unknown"));
    conditions.put("when", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    conditions.put(
        "machine",
        String.format(
            Locale.ROOT,
            "%d processors, %s; load average %.1f before",
            system.getAvailableProcessors(),
            system.getArch(),
            system.getSystemLoadAverage()));
    conditions.put(
        "disk", Files.getFileStore(Path.of(System.getProperty("java.io.tmpdir"))).type());
    return conditions;
  }

  /** Prints a progress message with the elapsed time to standard error. */
  public static void progress(String message) {
    long ms = ManagementFactory.getRuntimeMXBean().getUptime();
    System.err.printf(Locale.ROOT, "-- %5.1f s: %s%n", ms / 1000.0, message);
  }
}
