package io.whence.bench.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The size of a topic and of the server that indexes it. Thread safety: immutable. */
record Row(long records, int partitions, String heap, Kind kind) {
  static final List<String> NAMES =
      List.of("100m", "1b", "1b-5000", "sidecar", "48p", "1000p", "single", "late");

  /** The properties of a row other than its size. */
  enum Kind {
    SERVER("heap"),
    SIDECAR("sidecar"),
    /** Like the later kinds, it limits the index memory, so that a short history is on disk. */
    SMALL_INDEX("heap, small index"),
    WIDE_CALLS("heap, calls for up to 1,000 partitions"),
    SINGLE_RECORDS("heap, single-record batches"),
    LATE_RECORDS("heap, late records");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  /** About a fifth of the history fits into this index memory. */
  private static final int RECORDS_PER_INDEX_BYTE = 4;

  /** As with 3 billion records in a 1 GiB heap, where the cache misses 85% of random times. */
  private static final int RECORDS_PER_CACHE_BYTE = 48;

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
      case "100m" -> new Row(100_000_000, 48, "1g", Kind.SERVER);
      case "1b" -> new Row(1_000_000_000, 48, "1g", Kind.SERVER);
      case "1b-5000" -> new Row(1_000_000_000, 5_000, "1g", Kind.SERVER);
      case "miniature" -> new Row(170_000_000, 48, "64m", Kind.SERVER);
      case "sidecar" -> new Row(200_000_000, 63, "128m", Kind.SIDECAR);
      case "48p" -> new Row(100_000_000, 48, "1g", Kind.SMALL_INDEX);
      case "1000p" -> new Row(50_000_000, 1_000, "1g", Kind.WIDE_CALLS);
      case "single" -> new Row(15_000_000, 48, "1g", Kind.SINGLE_RECORDS);
      case "late" -> new Row(48_000_000, 12, "1g", Kind.LATE_RECORDS);
      default ->
          throw new IllegalArgumentException("--rows: '" + name + "' is not one of " + NAMES);
    };
  }

  boolean sidecar() {
    return kind == Kind.SIDECAR;
  }

  boolean hasLateRecords() {
    return kind == Kind.LATE_RECORDS;
  }

  boolean hasSmallIndex() {
    return kind != Kind.SERVER && kind != Kind.SIDECAR;
  }

  int batchRecords() {
    return kind == Kind.SINGLE_RECORDS ? 1 : 100;
  }

  int partitionsPerCall() {
    return Math.min(partitions, kind == Kind.WIDE_CALLS ? 1_000 : 48);
  }

  List<String> jvmOptions() {
    List<String> options = new ArrayList<>(sidecar() ? SIDECAR_OPTIONS : SERVER_OPTIONS);
    if (!sidecar() && heap.equals("64m")) {
      options = new ArrayList<>(MINIATURE_OPTIONS);
    }
    // Neither limit exceeds the server's default.
    long cacheBytes =
        Math.min(records / RECORDS_PER_CACHE_BYTE, Math.min(heapBytes() / 16, 64 << 20));
    if (hasSmallIndex()) {
      long indexBytes = Math.min(records / RECORDS_PER_INDEX_BYTE, heapBytes() / 4);
      // Active segments need some memory however small they are.
      long minBytes = Math.max(2 << 20, 18_000L * partitions);
      options.add("-Dwhence.preload.memory=" + Math.max(indexBytes, minBytes));
    }
    if (kind == Kind.WIDE_CALLS) {
      // With one Fetch and so one segment for each partition, memory would not hold the newest
      // times.
      long fetchBytes = Math.min(4 * records / partitions, 1 << 20);
      options.add("-Dwhence.kafka.prod.client.max.partition.fetch.bytes=" + fetchBytes);
    }
    options.addAll(
        List.of(
            "-Xms" + heap,
            "-Xmx" + heap,
            "-XX:+ExitOnOutOfMemoryError",
            "-Dwhence.index-cache.memory=" + cacheBytes,
            "-Dwhence.preload.warm-up=0s", // It would hide the differences between restarts.
            "-XX:ActiveProcessorCount=2"));
    return options;
  }

  /** Returns the options that override {@link #jvmOptions}, so that the whole index is loaded. */
  List<String> wholeIndexOptions() {
    long indexMebibytes = 64 + (8 * records >> 20);
    return List.of(
        "-Xms64m",
        "-Xmx" + 4 * indexMebibytes + "m",
        "-Dwhence.preload.memory=" + indexMebibytes + "M");
  }

  private long heapBytes() {
    long number = Long.parseLong(heap.substring(0, heap.length() - 1));
    return number << (heap.toLowerCase(Locale.ROOT).endsWith("g") ? 30 : 20);
  }

  Map<String, String> environment() {
    return sidecar() ? Map.of("MALLOC_ARENA_MAX", "2") : Map.of();
  }

  /** Omits the heap, so that kept data can be opened with another one. */
  String directoryName() {
    String suffix = kind == Kind.SERVER ? "" : "-" + kind.name().toLowerCase(Locale.ROOT);
    return records + "-" + partitions + suffix;
  }

  String label() {
    return String.format(
        Locale.ROOT,
        "%,d million, %,d partitions, %s %s",
        records / 1_000_000,
        partitions,
        heap,
        kind.label);
  }
}
