package io.whence.cli;

import io.whence.cli.export.ExportCommand;
import io.whence.cli.export.ReadCommand;
import io.whence.cli.group.CommitCommand;
import io.whence.cli.group.GroupsCommand;
import io.whence.cli.group.LagCommand;
import io.whence.cli.group.OffsetsCommand;
import io.whence.cli.group.ResetCommand;
import io.whence.cli.histogram.HistogramCommand;
import io.whence.cli.options.ConditionalOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.FailureHandler;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.policy.PolicyCommand;
import io.whence.cli.profile.ProfileSelection;
import io.whence.cli.profile.ProfilesCommand;
import io.whence.cli.replay.ReplayCommand;
import io.whence.cli.serverless.KafkaClassLoading;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.Spec;

/** The entry point of the CLI. Declares the subcommands and exit codes. */
@Command(
    name = "whence",
    synopsisSubcommandLabel = "COMMAND",
    description = "Resolve timestamps to exact Kafka offsets, and manage consumer group offsets.",
    mixinStandardHelpOptions = true,
    subcommands = {
      ResolveCommand.class,
      WindowCommand.class,
      HistogramCommand.class,
      ExportCommand.class,
      ReplayCommand.class,
      OffsetTimeCommand.class,
      WatchCommand.class,
      TopicsCommand.class,
      DescribeCommand.class,
      IndexCommand.class,
      CreateCommand.class,
      AppendCommand.class,
      ReadCommand.class,
      TrimCommand.class,
      DeleteCommand.class,
      GroupsCommand.class,
      LagCommand.class,
      OffsetsCommand.class,
      ResetCommand.class,
      CommitCommand.class,
      NodesCommand.class,
      ProfilesCommand.class,
      PolicyCommand.class,
      CompletionCommand.class,
      WarmUpCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Success",
      "1:Some partitions or queries failed; the other results are printed",
      "2:Invalid arguments or rejected request; do not retry unchanged",
      "3:Cannot connect to the server or to Kafka",
      "4:No match in any partition",
      "5:Server error, overload or timeout; a retry may succeed",
      "6:Cannot start: Java 17 or newer is missing, or the source build failed",
      "141:The process reading an export closed the pipe"
    },
    footerHeading = HelpLayout.EXAMPLE,
    footer = {
      "  whence window orders --from '2h ago' --for 1h --bootstrap-server kafka:9092",
      "Run 'whence COMMAND --help' for the options of a command.",
      "With --format json, standard output contains exactly one document: the response, or",
      "{\"error\": ...} if the whole request failed. 'watch' prints one document per event."
    })
public final class Whence implements Runnable {
  /**
   * The gRPC logger, which is turned off because commands print gRPC errors themselves. This field
   * keeps a strong reference, because the logger would lose its level if it were garbage collected.
   */
  private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

  @Spec private @Nullable CommandSpec spec;

  /** Runs one command and exits the JVM with its exit code. */
  public static void main(String[] args) {
    if (Stream.of(args).anyMatch(arg -> arg.startsWith("--bootstrap-server"))) {
      KafkaClassLoading.start();
    }
    runAndExit(new Whence(), args);
  }

  /**
   * Runs a command or one of its subcommands using standard output and standard error, and then
   * exits the JVM with the resulting exit code.
   */
  public static void runAndExit(Object command, String[] args) {
    System.exit(run(command, args, System.getenv(), utf8(System.out), utf8(System.err)));
  }

  /** Runs one command, ignoring WHENCE_PROFILE, and returns its exit code. */
  static int run(String[] args, PrintWriter out, PrintWriter err) {
    return run(new Whence(), args, Map.of(), out, err);
  }

  @Override
  public void run() {
    if (spec != null) {
      spec.commandLine().usage(spec.commandLine().getOut());
    }
  }

  @Command(
      name = "demo",
      description = "Run example queries on a temporary server with sample data.",
      mixinStandardHelpOptions = true)
  int demo() {
    throw launcherRequired("demo");
  }

  @Command(name = "serve", description = "Start the server.", mixinStandardHelpOptions = true)
  int serve() {
    throw launcherRequired("serve");
  }

  private static BadInputException launcherRequired(String command) {
    return new BadInputException(
        command, "this command requires the launcher script; run: whence " + command);
  }

  /** Runs one command with the profiles that its arguments and {@code environment} select. */
  static int run(
      Object command,
      String[] args,
      Map<String, String> environment,
      PrintWriter out,
      PrintWriter err) {
    GRPC_LOG.setLevel(Level.OFF);
    ProfileSelection profiles = new ProfileSelection(environment);
    FailureHandler failures = new FailureHandler(profiles::explain);
    CommandLine parser =
        HelpLayout.apply(parser(command, args))
            .setExecutionStrategy(parsed -> execute(parsed, profiles))
            .setOut(out)
            .setErr(err)
            .setExpandAtFiles(false)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setUsageHelpLongOptionsMaxWidth(26)
            .setUsageHelpWidth(100)
            .setExecutionExceptionHandler(failures)
            .setParameterExceptionHandler(failures);
    BuildVersion.addTo(parser);
    int exitCode;
    try {
      String[] expanded = profiles.expand(parser, args);
      if (profiles.addedBrokers()) {
        KafkaClassLoading.start();
      }
      exitCode = parser.execute(expanded);
    } catch (BadInputException e) {
      exitCode =
          failures.handleParseException(new ParameterException(parser, e.getMessage(), e), args);
    }
    err.flush();
    // Do not report success if writing the output failed.
    return out.checkError() && exitCode == ExitCode.SUCCESS ? ExitCode.SOME_FAILED : exitCode;
  }

  private static int execute(ParseResult parsed, ProfileSelection profiles) {
    List<CommandLine> commands = parsed.asCommandLineList();
    CommandLine last = commands.get(commands.size() - 1);
    profiles.applyTo(last.getCommandSpec());
    int exitCode = new RunLast().execute(parsed);
    if (!last.isUsageHelpRequested() && !last.isVersionHelpRequested()) {
      ConditionalOptions.warn(last.getCommandSpec());
    }
    return exitCode;
  }

  /**
   * Creates the argument parser. Only the requested subcommand is registered, because inspecting
   * the annotations of every subcommand slows startup.
   */
  private static CommandLine parser(Object command, String[] args) {
    for (Class<?> subcommand : command.getClass().getAnnotation(Command.class).subcommands()) {
      if (args.length > 0
          && subcommand != CompletionCommand.class
          && subcommand.getAnnotation(Command.class).name().equals(args[0])) {
        return new CommandLine(CommandSpec.create().name("whence")).addSubcommand(subcommand);
      }
    }
    return new CommandLine(command);
  }

  /** Writes UTF-8 regardless of the locale, because tables contain non-ASCII characters. */
  private static PrintWriter utf8(PrintStream stream) {
    return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8));
  }
}
