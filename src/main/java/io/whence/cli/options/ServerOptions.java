package io.whence.cli.options;

import com.google.common.net.HostAndPort;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.BrokerUnreachableException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.EventTimeNotes;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.ShellText;
import io.whence.cli.output.TopicNames;
import io.whence.cli.serverless.RegistryDefaults;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.TopicSummary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Selects the Whence server and the source, which is a named Kafka cluster or other set of logs on
 * that server. Populated by picocli.
 */
public final class ServerOptions implements TopicNames {
  private static final int DEFAULT_PORT = 9000;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);
  private static final Pattern CONNECTION_OPTION =
      Pattern.compile(
          "--(profile|server|source|bootstrap-server|command-config|dir|tls.*|token-file)");

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      completionCandidates = ProfileNames.class,
      description =
          "Use a saved connection; see 'whence profiles --help'. Default: WHENCE_PROFILE.")
  private @Nullable String profile;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      defaultValue = "${env:WHENCE_SERVER:-localhost:9000}",
      description = "Whence server address. Default: WHENCE_SERVER, or localhost:9000.")
  private String server = "localhost:9000";

  @Option(
      names = "--source",
      paramLabel = "NAME",
      description = "Source name. Optional if the server has only one source.")
  private String source = "";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description = "Request timeout, such as 500ms or 2m. Default: 30s.")
  private String timeout = "30s";

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Mixin private ServerlessOptions serverless = new ServerlessOptions();

  @Mixin private TlsOptions tls = new TlsOptions();

  @Mixin private TokenOptions token = new TokenOptions();

  /** Present if a profile is selected, even if an option replaces its connection. */
  private Optional<ProfileDefaults> defaults = Optional.empty();

  void useProfile(ProfileDefaults profileDefaults) {
    defaults = Optional.of(profileDefaults);
  }

  /** Returns the source name, or an empty string for the default. */
  public String source() {
    return source;
  }

  /** Returns the given connection options, each after a space, for use in a suggested command. */
  public String asArguments() {
    StringBuilder arguments = new StringBuilder();
    Set<String> implied = defaults.map(ProfileDefaults::addedOptions).orElse(Set.of());
    for (OptionSpec option :
        command == null
            ? List.<OptionSpec>of()
            : command.commandLine().getParseResult().matchedOptions()) {
      String name = option.longestName();
      if (CONNECTION_OPTION.matcher(name).matches()
          && (name.equals("--profile") || !implied.contains(name))) {
        arguments.append(' ').append(name);
        if (!option.typeInfo().isBoolean()) {
          option
              .originalStringValues()
              .forEach(value -> arguments.append(' ').append(ShellText.quote(value)));
        } else if (Boolean.FALSE.equals(option.getValue())) {
          arguments.append("=false");
        }
      }
    }
    return arguments.toString();
  }

  /** Returns the command's {@link #asArguments} if a profile is selected, or an empty string. */
  public static String profileArguments(CommandSpec command) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(mixin -> mixin instanceof ServerOptions options && options.defaults.isPresent())
        .map(mixin -> ((ServerOptions) mixin).asArguments())
        .findFirst()
        .orElse("");
  }

  /** Opens a connection; nothing is sent before the first call. */
  public Client connect() {
    Client client =
        open(text -> OutputOptions.defaults(Objects.requireNonNull(command)).warn(text));
    return command == null
        ? client
        : client.forCommand(command).withObserver(new EventTimeNotes(command)::observe);
  }

  @Override
  public List<String> topicNames() {
    if (serverless.readsDirectories()) {
      return List.of(); // Listing the topics would scan every log.
    }
    ListTopicsRequest request = ListTopicsRequest.newBuilder().setSource(source).build();
    // The command's own connection has already printed any warnings.
    try (Client client = open(warning -> {})) {
      return client.log(log -> log.listTopics(request)).getTopicsList().stream()
          .map(TopicSummary::getTopic)
          .toList();
    } catch (CallFailedException | BrokerUnreachableException | BadInputException e) {
      return List.of(); // The command reports the failure that prompted the suggestion.
    }
  }

  private Client open(Consumer<String> warnings) {
    RegistryDefaults registry =
        defaults.map(ProfileDefaults::registry).orElse(RegistryDefaults.NONE);
    return serverless
        .connect(source, timeout(), registry, command, warnings)
        .orElseGet(this::connectToServer);
  }

  private Client connectToServer() {
    // WHENCE_TOKEN may have been issued for another server than the profile's.
    Map<String, String> environment = profile == null ? System.getenv() : Map.of();
    return Client.open(parseAddress(server), timeout(), token.addTo(tls.transport(), environment));
  }

  /** Returns a server's address as HOST:PORT, or throws {@link BadInputException}. */
  public static String parseAddress(String server) {
    try {
      HostAndPort address =
          HostAndPort.fromString(server.strip())
              .requireBracketsForIPv6()
              .withDefaultPort(DEFAULT_PORT);
      if (address.getPort() > 0 && address.getHost().matches("[A-Za-z0-9._:%-]+")) {
        return address.toString();
      }
    } catch (IllegalArgumentException e) {
      // The address is malformed. Fall through to the exception below.
    }
    throw new BadInputException(
        "--server",
        "--server '"
            + server
            + "' is not HOST:PORT with a port from 1 to 65535; put an IPv6 address in"
            + " brackets, such as [::1]:9000");
  }

  private Duration timeout() {
    // As in Kafka's tools, a number without a unit is in milliseconds. Such a number must have at
    // least four digits, because the user might have intended a smaller number as seconds.
    return DurationText.parse(timeout.matches("\\d{4,}") ? timeout + "ms" : timeout)
        .filter(duration -> !duration.isZero() && duration.compareTo(MAX_TIMEOUT) <= 0)
        .orElseThrow(
            () ->
                new BadInputException(
                    "--timeout",
                    "--timeout '"
                        + timeout
                        + "': expected a positive duration of at most 1d, such as 500ms or 2m"));
  }
}
