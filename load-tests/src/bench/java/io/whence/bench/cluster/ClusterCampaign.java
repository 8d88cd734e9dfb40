package io.whence.bench.cluster;

import io.whence.multinode.BrokerRestartRun;
import io.whence.multinode.FaultRun;
import io.whence.multinode.HistoryRun;
import io.whence.multinode.LinkedCluster;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs the checks of {@code load-tests/cluster} on a cluster of Whence nodes. */
@Command(
    name = "load-tests/cluster",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Check packaged nodes against real brokers.")
public final class ClusterCampaign implements Callable<Integer> {
  private enum Mode {
    FAULTS,
    RESTARTS,
    HISTORY,
    CONFORMANCE
  }

  @Spec private CommandLine.Model.CommandSpec spec;

  @Parameters(paramLabel = "MODE", description = "faults, restarts, history or conformance.")
  private Mode mode;

  @Option(names = "--minutes", description = "faults: duration. Every fault occurs at least once.")
  private int minutes = 10;

  @Option(names = "--rounds", description = "restarts: rolling restarts, and leader kills.")
  private int rounds = 10;

  @Option(names = "--deployments", split = ",", description = "restarts: how Whence runs.")
  private Set<BrokerRestartRun.Mode> deployments = EnumSet.allOf(BrokerRestartRun.Mode.class);

  @Option(names = "--commits", description = "history: guarded commits.")
  private int commits = 10_000;

  @Option(names = "--kills", description = "history: node kills.")
  private int kills = 6;

  @Option(names = "--nodes", description = "conformance: nodes.")
  private int nodes = 3;

  @Option(
      names = "--seed",
      description = "Seed for the data and the fault order.",
      showDefaultValue = CommandLine.Help.Visibility.NEVER)
  private long seed = System.nanoTime();

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new ClusterCampaign())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (IntStream.of(minutes, rounds, commits, kills, nodes).anyMatch(size -> size < 1)) {
      throw new CommandLine.ParameterException(spec.commandLine(), "Sizes must be positive.");
    }
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    switch (mode) {
      case FAULTS -> {
        try (LinkedCluster cluster = new LinkedCluster()) {
          new FaultRun(cluster, random).run(Duration.ofMinutes(minutes));
        }
      }
      case RESTARTS -> {
        try (BrokerRestartRun run = new BrokerRestartRun()) {
          run.prepare();
          run.run(deployments, rounds, rounds);
        }
      }
      case HISTORY -> HistoryRun.run(commits, kills, random);
      case CONFORMANCE -> ConformanceRun.run(nodes);
    }
    return 0;
  }
}
