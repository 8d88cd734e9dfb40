package io.whence.bench.commit;

import io.whence.bench.Machine;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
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
  /** Enough for several callers to commit disjoint partitions for one group. */
  private static final int SHARED_GROUP_PARTITIONS = 2000;

  /** Restores the broker default; the test kit uses one partition. */
  private static final Map<String, String> KAFKA_SETTINGS =
      Map.of("offsets.topic.num.partitions", "50");

  private static final int SMALL_BYTES = 100;

  /** A strong reference keeps the logger, and so its level, from being garbage collected. */
  private static final Logger ROOT_LOG = Logger.getLogger("");

  @Option(names = "--partitions", split = ",", defaultValue = "1,100,1000")
  private List<Integer> partitions = List.of();

  @Option(names = "--callers", split = ",", defaultValue = "1,4,16,64")
  private List<Integer> callers = List.of();

  @Option(names = "--rounds", defaultValue = "3")
  private int rounds;

  @Option(names = "--seconds", defaultValue = "5")
  private double seconds;

  @Option(names = "--quick")
  private boolean quick;

  @Option(names = "--headlines")
  private boolean headlinesOnly;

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
    Plan plan = plan();
    Map<String, String> conditions = Conditions.of(plan);
    Report report = measure(plan, conditions);
    Machine.progress("finished; all committed offsets verified");
    report.lines().forEach(System.out::println);
    if (!json.toString().isEmpty()) {
      report.write(json);
    }
    return 0;
  }

  /** Validates the options early, so that a long run does not fail at its end. */
  private Plan plan() {
    Path parent = json.toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      throw new ParameterException(spec.commandLine(), "--json: no such directory: " + parent);
    }
    try {
      return quick ? Plan.quick() : Plan.of(partitions, callers, rounds, seconds);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
  }

  private Report measure(Plan plan, Map<String, String> conditions) throws Exception {
    Path directory = Directories.temporary("whence-load");
    int maxPartitions = Math.max(plan.maxPartitions(), Headlines.BULK.partitions());
    int embeddedPartitions =
        quick || headlinesOnly ? maxPartitions : Math.max(maxPartitions, SHARED_GROUP_PARTITIONS);
    Machine.progress("starting Kafka and Whence, creating topics");
    try (KafkaBroker broker = KafkaBroker.start(KAFKA_SETTINGS, Machine.SERVER_OPTIONS)) {
      KafkaPeer kafka = KafkaPeer.on(broker, maxPartitions);
      Headlines headlines = new Headlines(kafka, plan, quick);
      headlines.measureKafkaSource(directory.resolve("whence-source"));
      try (CommitServer server =
          CommitServer.start(directory.resolve("whence-data"), embeddedPartitions)) {
        headlines.measureEmbedded(server);
        return new Report(
            conditions,
            headlines.rows(),
            headlinesOnly
                ? new Results(List.of())
                : new Run(plan, peers(kafka, server, directory), Machine::progress).measure());
      }
    } finally {
      Directories.delete(directory);
    }
  }

  private static Map<Result.Role, Peer> peers(
      KafkaPeer kafka, CommitServer server, Path directory) {
    Map<Integer, Integer> bytes = new LinkedHashMap<>();
    ToIntFunction<Cell> bytesOf =
        cell -> bytes.computeIfAbsent(cell.partitions(), server::commitBytes);
    Map<Result.Role, Peer> peers = new EnumMap<>(Result.Role.class);
    peers.put(Result.Role.SMALL_FSYNC, new FsyncPeer(directory, cell -> SMALL_BYTES));
    peers.put(Result.Role.FSYNC, new FsyncPeer(directory, bytesOf));
    peers.put(Result.Role.SMALLEST_CALL, new ListGroupsPeer(server.port()));
    peers.put(Result.Role.NO_OP, new WhencePeer(server, WhencePeer.Kind.DRY_RUN));
    peers.put(Result.Role.KAFKA, kafka);
    peers.put(Result.Role.WHENCE, new WhencePeer(server, WhencePeer.Kind.OWN_GROUPS));
    peers.put(Result.Role.WHENCE_ONE_GROUP, new WhencePeer(server, WhencePeer.Kind.ONE_GROUP));
    return peers;
  }
}
