package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The scale benchmark. {@code load-tests/scale} builds and runs it, and documents the options.
 * Thread safety: single-writer.
 */
@Command(name = "load-tests/scale")
final class ScaleBenchmark implements Callable<Integer> {
  /** A strong reference keeps the logger, and so its level, from being garbage collected. */
  private static final Logger ROOT_LOG = Logger.getLogger("");

  @Option(names = "--rows", split = ",")
  private List<String> names = new ArrayList<>();

  @Option(names = "--records")
  private Optional<String> records = Optional.empty();

  @Option(names = "--partitions")
  private Optional<Integer> partitions = Optional.empty();

  @Option(names = "--heap")
  private Optional<String> heap = Optional.empty();

  @Option(names = "--quick")
  private boolean quick;

  @Option(names = "--jvm-option")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(names = "--server")
  private Optional<Path> server = Optional.empty();

  @Option(names = "--baseline")
  private Optional<Path> baseline = Optional.empty();

  @Option(names = "--repeats")
  private int repeats = 1;

  @Option(names = "--keep")
  private Optional<Path> keep = Optional.empty();

  @Option(names = "--reindex")
  private boolean reindex;

  private ScaleBenchmark() {}

  public static void main(String[] args) {
    // Otherwise the clients format debug messages for every request.
    ROOT_LOG.setLevel(Level.WARNING);
    System.exit(new CommandLine(new ScaleBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    List<Row> rows;
    RowRun.Options options;
    try {
      rows = rows();
      Path ownBuild = Path.of(System.getProperty("whence.jar")).getParent();
      options =
          new RowRun.Options(
              jar("--server", server.orElse(ownBuild)),
              baseline.map(build -> jar("--baseline", build)),
              jvmOptions,
              repeats,
              quick,
              keep.isPresent(),
              reindex);
    } catch (IllegalArgumentException e) {
      System.err.println("load-tests/scale: " + e.getMessage());
      return 2;
    }
    Machine.progress(Machine.conditions().toString());
    return measureAll(rows, options);
  }

  private int measureAll(List<Row> rows, RowRun.Options options) {
    List<Figures> results = new ArrayList<>();
    int exitCode = 0;
    for (Row row : rows) {
      Machine.progress(row.label());
      Figures figures = new Figures(row.label(), "");
      Figures baselineFigures = new Figures("Baseline", "baseline: ");
      try {
        measure(row, options, figures, baselineFigures);
        figures.put("Checks", "passed");
      } catch (Exception e) {
        e.printStackTrace();
        figures.put("Checks", "FAILED");
        exitCode = 1;
      }
      results.add(figures);
      if (baseline.isPresent()) {
        results.addAll(List.of(baselineFigures, figures.dividedBy(baselineFigures)));
      }
    }
    Figures.table(results).lines().forEach(System.out::println);
    return exitCode;
  }

  private void measure(Row row, RowRun.Options options, Figures figures, Figures baselineFigures)
      throws Exception {
    Path parent = keep.orElse(Path.of(System.getProperty("java.io.tmpdir")));
    Path directory = parent.toAbsolutePath().resolve(row.directoryName());
    try {
      HistoryBroker broker = HistoryBroker.start(row, directory);
      // A clean stop spares the next run a log recovery.
      AutoCloseable stop = keep.isPresent() ? broker.process()::stop : () -> {};
      KafkaBroker process = broker.process();
      try (process;
          stop) {
        new RowRun(row, options, directory, broker).run(figures, baselineFigures);
      }
    } finally {
      if (keep.isEmpty()) {
        Directories.delete(directory);
      }
    }
  }

  private List<Row> rows() {
    boolean resized = records.isPresent() || partitions.isPresent() || heap.isPresent();
    List<String> defaults = resized ? Row.NAMES.subList(0, 1) : Row.NAMES;
    if (quick) {
      defaults = List.of("miniature");
    }
    return (names.isEmpty() ? defaults : names).stream().map(Row::named).map(this::resize).toList();
  }

  private Row resize(Row row) {
    return new Row(
        records.map(ScaleBenchmark::count).orElse(row.records()),
        partitions.orElse(row.partitions()),
        heap.orElse(row.heap()),
        row.kind());
  }

  private static long count(String text) {
    if (!text.matches("(?i)\\d{1,12}|\\d{1,6}[mb]")) {
      throw new IllegalArgumentException("--records must be a number such as 20000000, 20m or 1b");
    }
    return Long.parseLong(
        text.toLowerCase(Locale.ROOT).replace("m", "000000").replace("b", "000000000"));
  }

  private static Path jar(String option, Path directory) {
    Path build = directory.toAbsolutePath();
    return Stream.of("quarkus-run.jar", "target/quarkus-app/quarkus-run.jar")
        .map(build::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException(option + ": no packaged server in " + build));
  }
}
