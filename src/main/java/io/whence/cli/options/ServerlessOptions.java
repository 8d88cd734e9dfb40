package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.serverless.LocalChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Selects a cluster or directory to use without a Whence server. Filled once by the parser. */
final class ServerlessOptions {
  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Use these Kafka brokers directly, without a Whence server.")
  private @Nullable String bootstrap;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description = "Kafka client properties for --bootstrap-server.")
  private @Nullable Path commandConfig;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Read a Kafka log directory, without a Whence server. Repeatable.")
  private List<Path> directories = List.of();

  /** Returns an in-process client, or nothing if the command uses a server. */
  Optional<Client> connect(String source, Duration timeout, @Nullable CommandSpec command) {
    if (commandConfig != null && bootstrap == null) {
      throw new BadInputException(
          "--command-config", "--command-config requires --bootstrap-server");
    }
    if (bootstrap == null && directories.isEmpty()) {
      return Optional.empty();
    }
    rejectConflicts(Objects.requireNonNull(command));
    LocalChannel channel =
        bootstrap != null
            ? LocalChannel.toCluster(
                source.isEmpty() ? "kafka" : source,
                bootstrap,
                commandConfig,
                timeout,
                OutputOptions.defaults(command)::warn)
            : LocalChannel.toDirectories(
                source.isEmpty() ? "archive" : source, directories, timeout);
    return Optional.of(new Client(channel.authority(), timeout, channel, channel::close));
  }

  /** Ignoring an option such as --tls would leave the user believing that it applies to Kafka. */
  private void rejectConflicts(CommandSpec command) {
    String mode = bootstrap != null ? "--bootstrap-server" : "--dir";
    for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
      String name = option.longestName();
      if (!name.equals(mode) && name.matches("--(server|dir|tls.*|token-file)")) {
        throw new BadInputException(
            name,
            name
                + " cannot be combined with "
                + mode
                + (name.startsWith("--tls")
                    ? "; configure TLS for Kafka in --command-config"
                    : ""));
      }
    }
  }
}
