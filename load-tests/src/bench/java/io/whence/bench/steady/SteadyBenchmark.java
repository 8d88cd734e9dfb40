package io.whence.bench.steady;

import io.whence.bench.Machine;
import io.whence.bench.Sample;
import io.whence.bench.WhenceServer;
import io.whence.bench.report.Report;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import io.whence.testkit.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The soak test. {@code load-tests/steady} builds and runs it, and documents the options. It exits
 * with 1 if resource use or latency grows, or if a call fails. Thread safety: single-writer.
 */
@Command(name = "load-tests/steady")
final class SteadyBenchmark implements Callable<Integer> {
  private static final double MEGABYTE = 1 << 20;
  private static final int MAX_WINDOWS = 20;
  private static final double MIN_WINDOW_SECONDS = 3;

  /** The fraction of the run that trends exclude, while caches fill and the JIT compiles. */
  private static final double WARM_UP = 0.3;

  /** With fewer windows than these, noise looks like growth. */
  private static final int MIN_TREND_WINDOWS = 6;

  @Option(names = "--minutes", defaultValue = "10")
  private double minutes;

  @Option(names = "--lookups", defaultValue = "200")
  private double lookups;

  @Option(names = "--appends", defaultValue = "100")
  private double appends;

  @Option(names = "--commits", defaultValue = "50")
  private double commits;

  @Option(names = "--json")
  private Path json = Path.of("");

  @Option(names = "--write-docs")
  private boolean writeDocs;

  @Spec private CommandSpec spec = CommandSpec.create();

  private SteadyBenchmark() {}

  public static void main(String[] args) {
    System.exit(new CommandLine(new SteadyBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (minutes <= 0 || lookups <= 0 || appends <= 0 || commits <= 0) {
      throw new ParameterException(
          spec.commandLine(), "--minutes and the request rates must be positive");
    }
    Map<String, String> conditions = Machine.conditions();
    conditions.put("server", "Whence with " + String.join(" ", Machine.SERVER_OPTIONS));
    conditions.put(
        "load",
        "%s lookups, %s appends and %s commits per second, for %s minutes"
            .formatted(lookups, appends, commits, minutes));
    List<Window> windows = run();
    List<Window> afterWarmUp = windows.subList((int) (windows.size() * WARM_UP), windows.size());
    List<Trend> trends = trends(afterWarmUp);
    List<String> notes = new ArrayList<>(trends.stream().map(Trend::toString).toList());
    boolean hasEnoughWindows = afterWarmUp.size() >= MIN_TREND_WINDOWS;
    notes.add(
        hasEnoughWindows
            ? "trend: the last " + afterWarmUp.size() + " windows, by the median of all slopes"
            : "run for at least a minute to get a trend");
    Report report =
        new Report(
            List.of(new Section("steady", conditions, List.of(table(windows)), List.of(), notes)));
    write(report);
    return hasEnoughWindows && !trends.stream().allMatch(Trend::isFlat) ? 1 : 0;
  }

  private List<Window> run() throws Exception {
    double seconds = minutes * 60;
    int count = (int) Math.max(2, Math.min(MAX_WINDOWS, seconds / MIN_WINDOW_SECONDS));
    Map<Kind, Double> rates = new EnumMap<>(Kind.class);
    rates.put(Kind.LOOKUP, lookups);
    rates.put(Kind.APPEND, appends);
    rates.put(Kind.COMMIT, commits);
    Path directory = Directories.temporary("whence-load");
    try (WhenceServer server =
        WhenceServer.start(directory.resolve("data"), SteadyTopic.SERVER_SETTINGS)) {
      long windowNanos = (long) (seconds / count * TimeUnit.SECONDS.toNanos(1));
      return new SteadyRun(server, rates, count, windowNanos).windows();
    } finally {
      Directories.delete(directory);
    }
  }

  private static List<Trend> trends(List<Window> windows) {
    List<Trend> trends = new ArrayList<>();
    trends.add(Trend.of("heap MB", windows, w -> w.heapBytes() / MEGABYTE, 0.05, 2));
    trends.add(Trend.of("resident MB", windows, w -> w.residentBytes() / MEGABYTE, 0.05, 16));
    trends.add(Trend.of("open files", windows, Window::openFiles, 0.1, 50));
    trends.add(Trend.of("threads", windows, Window::threads, 0.1, 10));
    for (Kind kind : Kind.values()) {
      trends.add(
          Trend.of(kind.title() + " p99 ms", windows, w -> w.calls().get(kind).p99Ms(), 0.25, 1));
    }
    return trends;
  }

  private static Table table(List<Window> windows) {
    List<String> columns =
        new ArrayList<>(List.of("minutes", "heap MB", "resident MB", "open files", "threads"));
    for (Kind kind : Kind.values()) {
      columns.add(kind.title() + "/s");
      columns.add(kind.title() + " p50 ms");
      columns.add(kind.title() + " p99 ms");
    }
    List<List<Object>> rows = new ArrayList<>();
    for (Window window : windows) {
      List<Object> row =
          new ArrayList<>(
              List.of(
                  window.minutes(),
                  window.heapBytes() / MEGABYTE,
                  window.residentBytes() / MEGABYTE,
                  window.openFiles(),
                  window.threads()));
      for (Kind kind : Kind.values()) {
        Sample sample = window.calls().get(kind);
        row.addAll(List.of(sample.callsPerSecond(), sample.p50Ms(), sample.p99Ms()));
      }
      rows.add(row);
    }
    return new Table("Steady load; latency measured from the scheduled send time", columns, rows);
  }

  private void write(Report report) throws IOException {
    report.lines().forEach(System.out::println);
    if (!json.toString().isEmpty()) {
      report.write(json);
    }
    if (writeDocs) {
      report.writeDocs();
    }
  }
}
