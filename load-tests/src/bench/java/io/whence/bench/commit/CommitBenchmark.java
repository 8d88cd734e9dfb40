package io.whence.bench.commit;

import io.whence.bench.Machine;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
 * The offset commit benchmark. {@code load-tests/commits} builds and runs it, and documents the
 * options. It exits with 1 if a call fails or a committed offset is missing. Thread safety:
 * single-writer.
 */
@Command(name = "load-tests/commits")
final class CommitBenchmark implements Callable<Integer> {
  /** Restores the broker default; the test kit uses one partition. */
  private static final Map<String, String> KAFKA_SETTINGS =
      Map.of("offsets.topic.num.partitions", "50");

  /** A strong reference keeps the logger, and so its level, from being garbage collected. */
  private static final Logger ROOT_LOG = Logger.getLogger("");

  @Option(names = "--rounds", defaultValue = "3")
  private int rounds;

  @Option(names = "--seconds", defaultValue = "0.4")
  private double seconds;

  @Option(names = "--quick")
  private boolean quick;

  @Option(names = "--scaling")
  private boolean scalingOnly;

  @Option(names = "--json")
  private Path json = Path.of("");

  @Spec private CommandSpec spec = CommandSpec.create();

  private CommitBenchmark() {}

  public static void main(String[] args) {
    // Otherwise the clients format debug messages for every request.
    ROOT_LOG.setLevel(Level.WARNING);
    System.exit(new CommandLine(new CommitBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    validateOptions();
    if (quick) {
      rounds = 1;
      seconds = 0.1;
    }
    Report report = new Report(Conditions.of(rounds, seconds), measure());
    Machine.progress("finished; all committed offsets verified");
    report.lines().forEach(System.out::println);
    if (!json.toString().isEmpty()) {
      report.write(json);
    }
    return 0;
  }

  /** Validates the options early, so that a long run does not fail at its end. */
  private void validateOptions() {
    Path parent = json.toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      throw new ParameterException(spec.commandLine(), "--json: no such directory: " + parent);
    }
    if (rounds < 1 || seconds <= 0) {
      throw new ParameterException(spec.commandLine(), "--rounds and --seconds must be positive");
    }
  }

  private List<Comparison> measure() throws Exception {
    Path directory = Directories.temporary("whence-load");
    Machine.progress("starting Kafka and Whence, creating topics");
    try (KafkaBroker broker = KafkaBroker.start(KAFKA_SETTINGS, Machine.SERVER_OPTIONS)) {
      KafkaPeer kafka = KafkaPeer.on(broker, Workloads.BULK.partitions());
      Workloads workloads = new Workloads(kafka, rounds, seconds, quick);
      workloads.measureKafkaSource(directory.resolve("whence-source"), scalingOnly);
      if (!scalingOnly) {
        workloads.measureEmbedded(directory.resolve("whence-data"));
      }
      return workloads.rows();
    } finally {
      Directories.delete(directory);
    }
  }
}
