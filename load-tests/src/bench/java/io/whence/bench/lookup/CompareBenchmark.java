package io.whence.bench.lookup;

import io.whence.bench.Machine;
import io.whence.bench.report.Medians;
import io.whence.bench.report.Report;
import io.whence.bench.report.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The lookup benchmark. {@code load-tests/compare} builds and runs it, and documents the options.
 * It exits with 1 if a call fails or a result is wrong. Thread safety: single-writer.
 */
@Command(name = "load-tests/compare")
final class CompareBenchmark implements Callable<Integer> {
  /** All measurements in report order. */
  private static final List<Measurement> ALL =
      List.of(
          new KafkaMeasurement(),
          new JitterMeasurement(),
          new MemoryMeasurement(),
          new StartMeasurement());

  /** A strong reference keeps the logger, and so its level, from being garbage collected. */
  private static final Logger ROOT_LOG = Logger.getLogger("");

  @Option(names = "--only", split = ",")
  private List<String> only = List.of();

  @Option(names = "--partitions", defaultValue = "1000")
  private int partitions;

  @Option(names = "--rounds", defaultValue = "3")
  private int rounds;

  @Option(names = "--seconds", defaultValue = "1")
  private double seconds;

  @Option(names = "--jitter-records", defaultValue = "4000")
  private long jitterRecords;

  @Option(names = "--quick")
  private boolean quick;

  @Option(names = "--json")
  private Path json = Path.of("");

  @Option(names = "--write-docs")
  private boolean writeDocs;

  @Option(names = "--from", split = ",")
  private List<Path> from = List.of();

  @Spec private CommandSpec spec = CommandSpec.create();

  private CompareBenchmark() {}

  public static void main(String[] args) {
    // Otherwise the clients format debug messages for every request.
    ROOT_LOG.setLevel(Level.WARNING);
    System.exit(new CommandLine(new CompareBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    List<Measurement> selectedMeasurements = selectedMeasurements();
    requireDirectory();
    Report report = from.isEmpty() ? measure(selectedMeasurements) : readRuns();
    Machine.progress("finished; all checked results are correct");
    report.lines().forEach(System.out::println);
    if (!json.toString().isEmpty()) {
      report.write(json);
    }
    if (writeDocs) {
      report.writeDocs();
    }
    return 0;
  }

  private Report readRuns() throws IOException {
    List<Report> runs = new ArrayList<>();
    for (Path file : from) {
      if (!Files.isRegularFile(file)) {
        throw new ParameterException(spec.commandLine(), "--from: no such file: " + file);
      }
      runs.add(Report.read(file));
    }
    return Medians.of(runs);
  }

  private List<Measurement> selectedMeasurements() {
    List<String> names = ALL.stream().map(Measurement::name).toList();
    for (String name : only) {
      if (!names.contains(name)) {
        throw new ParameterException(
            spec.commandLine(), "--only: unknown benchmark '" + name + "'; choose from " + names);
      }
    }
    return ALL.stream()
        .filter(measurement -> only.isEmpty() || only.contains(measurement.name()))
        .toList();
  }

  /** Validates the output directory early, so that a long run does not fail at its end. */
  private void requireDirectory() {
    Path parent = json.toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      throw new ParameterException(spec.commandLine(), "--json: no such directory: " + parent);
    }
  }

  private Settings settings() {
    try {
      return quick
          ? Settings.quick()
          : new Settings(partitions, rounds, seconds, jitterRecords, Settings.MEMORY_RECORDS);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
  }

  private Report measure(List<Measurement> selectedMeasurements) throws Exception {
    List<Section> sections = new ArrayList<>();
    Settings settings = settings();
    for (Measurement measurement : selectedMeasurements) {
      sections.add(measurement.measure(settings));
    }
    return new Report(sections);
  }
}
