package io.whence.bench.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The size of a topic and of the server that indexes it. Thread safety: immutable. */
record Row(long records, int partitions, String heap, boolean sidecar) {
  static final List<String> NAMES = List.of("100m", "1b", "1b-5000", "sidecar");

  /** As in {@code k8s/base} and the image. */
  private static final List<String> SERVER_OPTIONS =
      List.of("-XX:+UseG1GC", "-XX:MaxDirectMemorySize=384m");

  /** As in {@code k8s/overlays/sidecar}, whose default bandwidth would cap the indexing rate. */
  private static final List<String> SIDECAR_OPTIONS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:MaxDirectMemorySize=64m",
          "-Dwhence.kafka.prod.start=on-demand",
          "-Dwhence.kafka.prod.index-retention=1d",
          "-Dwhence.kafka.prod.lag-interval=0s",
          "-Dwhence.kafka.prod.bandwidth=1G");

  /** In 64 MB, G1 is slow, and two Fetch responses of the default size would take a quarter. */
  private static final List<String> MINIATURE_OPTIONS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:NewRatio=4",
          "-Dwhence.kafka.prod.client.fetch.max.bytes=2000000");

  Row {
    if (records < 1_000_000) {
      throw new IllegalArgumentException("--records must be at least 1m");
    }
    if (partitions < 10 || partitions > 5_000) {
      throw new IllegalArgumentException("--partitions must be between 10 and 5000");
    }
    if (!heap.matches("[1-9]\\d*[mMgG]")) {
      throw new IllegalArgumentException("--heap must be a size such as 256m or 1g");
    }
  }

  static Row named(String name) {
    return switch (name) {
      case "100m" -> new Row(100_000_000, 48, "1g", false);
      case "1b" -> new Row(1_000_000_000, 48, "1g", false);
      case "1b-5000" -> new Row(1_000_000_000, 5_000, "1g", false);
      case "miniature" -> new Row(170_000_000, 48, "64m", false);
      case "sidecar" -> new Row(200_000_000, 63, "128m", true);
      default ->
          throw new IllegalArgumentException("--rows: '" + name + "' is not one of " + NAMES);
    };
  }

  List<String> jvmOptions() {
    List<String> options = new ArrayList<>(sidecar ? SIDECAR_OPTIONS : SERVER_OPTIONS);
    if (!sidecar && heap.equals("64m")) {
      options = new ArrayList<>(MINIATURE_OPTIONS);
    }
    options.addAll(
        List.of(
            "-Xms" + heap,
            "-Xmx" + heap,
            "-XX:+ExitOnOutOfMemoryError",
            "-Dwhence.preload.warm-up=0s", // It would hide the differences between restarts.
            "-XX:ActiveProcessorCount=2"));

    return options;
  }

  Map<String, String> environment() {
    return sidecar ? Map.of("MALLOC_ARENA_MAX", "2") : Map.of();
  }

  /** Omits the heap, so that kept data can be opened with another one. */
  String directoryName() {
    return records + "-" + partitions + (sidecar ? "-sidecar" : "");
  }

  String label() {
    return String.format(
        Locale.ROOT,
        "%,d million, %,d partitions, %s %s",
        records / 1_000_000,
        partitions,
        heap,
        sidecar ? "sidecar" : "heap");
  }
}
