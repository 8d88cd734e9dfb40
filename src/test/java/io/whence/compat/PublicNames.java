package io.whence.compat;

import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.whence.app.config.WhenceConfig;
import io.whence.cli.Whence;
import io.whence.ops.MetricNames;
import io.whence.server.ServerProcess;
import io.whence.testkit.Command;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.TextCalls;
import io.whence.v1.ErrorReason;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.LogBounds;
import io.whence.v1.LogServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists the identifiers of the current build that users depend on, keyed by baseline file name. */
final class PublicNames {
  private static final Pattern FLAG_IN_HELP =
      Pattern.compile("(?m)(?:^ {1,8}|(?<=-\\w), )(--[a-z][a-z-]*|-[a-zA-Z])");
  private static final List<String> ROUTES =
      List.of(
          "/", "/q/health", "/q/health/live", "/q/health/ready", "/q/health/started", "/q/metrics");

  private PublicNames() {}

  static Map<String, List<String>> ofBuild() throws IOException {
    return Map.of(
        "cli.txt",
            sorted(
                Stream.concat(
                    commands(new CommandLine(new Whence()).getCommandSpec()),
                    Stream.of("serve", "demo").flatMap(PublicNames::launcherFlags))),
        "exit-codes.txt", exitCodes(),
        "json-fields.txt", sorted(jsonFields()),
        "settings.txt", sorted(settings()),
        "metrics.txt", sorted(MetricNames.withLabels()),
        "error-reasons.txt",
            sorted(ErrorReason.getDescriptor().getValues().stream().map(value -> value.getName())));
  }

  /** Adds a group that has caught up to the broker, because an unknown trend has no gauge. */
  static Map<String, List<String>> ofServer(ServerProcess server, KafkaBroker broker)
      throws ExecutionException, InterruptedException {
    Workload.addCaughtUpGroup(broker);
    // The lag gauges appear after the first poll.
    String metrics =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> server.get("/q/metrics").body(),
                body ->
                    body.contains("whence_group_lag_messages{")
                        && body.contains("whence_group_lag_seconds{")
                        && body.contains("whence_group_lag_trend{")
                        && body.contains("whence_group_lag_catch_up_seconds{"));
    return Map.of(
        "http-routes.txt",
            sorted(ROUTES.stream().filter(route -> server.get(route).statusCode() == 200)),
        "exported-metrics.txt",
            sorted(
                metrics
                    .lines()
                    .filter(line -> line.startsWith("# TYPE whence_"))
                    .map(line -> line.substring("# TYPE ".length()))));
  }

  private static Stream<String> commands(CommandSpec command) {
    String name = command.qualifiedName();
    Stream<String> flags =
        command.options().stream()
            .filter(option -> !option.hidden())
            .flatMap(PublicNames::spellings)
            .map(flag -> name + " " + flag);
    Stream<String> subcommands =
        command.subcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .filter(
                child ->
                    !child.usageMessage().hidden()
                        && !Set.of("serve", "demo").contains(child.name()))
            .flatMap(PublicNames::commands);
    return Stream.concat(Stream.of(name), Stream.concat(flags, subcommands));
  }

  private static Stream<String> spellings(OptionSpec option) {
    List<String> values = new ArrayList<>();
    if (option.arity().min() == 0) {
      values.add("");
    }
    if (option.completionCandidates() != null) {
      option.completionCandidates().forEach(value -> values.add(" " + value));
    } else if (option.arity().max() > 0) {
      values.add(" VALUE");
    }
    return Arrays.stream(option.names()).flatMap(name -> values.stream().map(name::concat));
  }

  /**
   * Reads the help text, so that it does not matter whether the script or Java parses the flags.
   */
  private static Stream<String> launcherFlags(String command) {
    return FLAG_IN_HELP
        .matcher(shell("./whence " + command + " --help"))
        .results()
        .map(flag -> "whence " + command + " " + flag.group(1));
  }

  /**
   * Triggers the exit codes that the recorded commands cannot produce, because they run against a
   * healthy server.
   */
  private static List<String> exitCodes() throws IOException {
    Server failing =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new FailingLogService())
            .build()
            .start();
    try {
      return List.of(
          shell("./whence serve --no-such-flag >/dev/null 2>&1; echo $?") + " invalid serve flag",
          CliResult.run(FreePorts.next(), "topics").exitCode() + " server unreachable",
          CliResult.run(failing.getPort(), "topics").exitCode() + " server error",
          shell("JAVA_HOME=no-such-jdk ./whence --version >/dev/null 2>&1; echo $?") + " no Java");
    } finally {
      failing.shutdownNow();
    }
  }

  private static Stream<String> jsonFields() {
    return Stream.concat(
            Stream.of(LogBounds.getDescriptor().getFile()),
            TextCalls.RPCS.stream().map(rpc -> rpc.getFile()))
        .flatMap(file -> file.getMessageTypes().stream())
        .flatMap(message -> message.getFields().stream())
        .map(field -> field.getContainingType().getName() + "." + field.getJsonName());
  }

  private static Stream<String> settings() {
    return ConfigMappings.getProperties(ConfigClass.configClass(WhenceConfig.class))
        .entrySet()
        .stream()
        .filter(setting -> !setting.getValue().isGroup())
        .map(Map.Entry::getKey);
  }

  /** Runs a script that may use the launcher of the packaged build, and returns its output. */
  static String shell(String script) {
    return Command.run(
            List.of(
                "env",
                "WHENCE_SKIP_BUILD=1",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "bash",
                "-c",
                script),
            Path.of("."),
            Duration.ofMinutes(1))
        .strip();
  }

  private static List<String> sorted(Stream<String> names) {
    return names.distinct().sorted().toList();
  }

  private static final class FailingLogService extends LogServiceGrpc.LogServiceImplBase {
    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> response) {
      response.onError(Status.INTERNAL.asException());
    }
  }
}
