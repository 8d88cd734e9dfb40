package io.whence.launch;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Translates the options of {@code whence serve} to settings. If a setting is given twice, the last
 * value wins.
 *
 * <p>A <i>source</i> is a named set of topics: a Kafka cluster, an <i>archive</i> (a broker's log
 * directories, opened read-only), or the <i>embedded</i> source, whose logs this server stores
 * itself.
 */
@Command(
    name = "whence serve",
    abbreviateSynopsis = true,
    description = {
      "Start the server. By default it serves the embedded source at localhost:9000.",
      "",
      "Example:",
      "  whence serve --kafka prod=kafka:9092",
      ""
    },
    footer = {
      "  -Dkey=value                    Set any configuration key. Repeatable.",
      "",
      "Set JVM options in WHENCE_JAVA_OPTS. Add Kafka login plugins to CLASSPATH or the plugins",
      "directory. Ctrl-C or SIGTERM shuts the server down gracefully."
    })
public final class ServeOptions {
  private static final int MAX_PORT = 65_535;

  private final BiConsumer<String, String> settings;
  private final Set<String> sources = new HashSet<>();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  private boolean help;

  /** Creates options that pass each configuration key and value to {@code settings}. */
  public ServeOptions(BiConsumer<String, String> settings) {
    this.settings = settings;
  }

  /** Applies the arguments. Returns an exit code after printing help or a usage error. */
  OptionalInt apply(String[] args, PrintWriter out, PrintWriter err) {
    CommandLine parser =
        new CommandLine(this)
            .setOverwrittenOptionsAllowed(true)
            .setExpandAtFiles(false)
            .setUsageHelpLongOptionsMaxWidth(26)
            .setUsageHelpWidth(100);
    try {
      parser.parseArgs(args);
    } catch (ParameterException e) {
      err.println("whence serve: " + e.getMessage());
      err.println("  Run 'whence serve --help' for usage.");
      return OptionalInt.of(CommandLine.ExitCode.USAGE);
    }
    if (help) {
      parser.usage(out);
      return OptionalInt.of(CommandLine.ExitCode.OK);
    }
    return OptionalInt.empty();
  }

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory of the embedded source. Default: ./whence-data.")
  void data(String value) {
    set("--data", "whence.data", value);
  }

  @Option(
      names = "--archive",
      paramLabel = "NAME=DIR[,DIR]",
      description = "Open one broker's log directories read-only as source NAME. Repeatable.")
  void archive(String value) {
    addSource("archive", "dirs", "DIR", value);
  }

  @Option(
      names = "--kafka",
      paramLabel = "NAME=HOST:PORT[,HOST:PORT]",
      description = "Index a Kafka cluster as source NAME. Repeatable.")
  void kafka(String value) {
    addSource("kafka", "bootstrap", "HOST:PORT", value);
  }

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Share the Kafka sources with the other nodes of cluster NAME.")
  void cluster(String value) {
    set("--cluster", "whence.cluster.name", value);
  }

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description = "Address at which other nodes reach this one. Default: the listen address.")
  void advertise(String value) {
    set("--advertise", "whence.cluster.advertise", value);
  }

  @Option(
      names = "--salvage",
      paramLabel = "NAME",
      description = "Skip corrupt batches in archive NAME and keep the later records. Repeatable.")
  void salvage(String value) {
    settings.accept("whence.archive." + sourceName("--salvage", value) + ".salvage", "true");
  }

  @Option(names = "--port", paramLabel = "N", description = "gRPC port. Default: 9000.")
  void port(String value) {
    setPort("--port", "whence.grpc.port", value);
  }

  @Option(
      names = "--http-port",
      paramLabel = "N",
      description = "HTTP port for the console, API, health and metrics. Default: 8080.")
  void httpPort(String value) {
    setPort("--http-port", "whence.http.port", value);
  }

  @Option(
      names = "--bind",
      paramLabel = "ADDR",
      description = "Address to listen on. Default: 127.0.0.1.")
  void bind(String value) {
    set("--bind", "whence.grpc.host", value);
  }

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Serve gRPC over TLS with this certificate chain (PEM).")
  void tlsCert(String value) {
    set("--tls-cert", "whence.grpc.tls.certificate", value);
  }

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Private key for --tls-cert (PEM, PKCS#8).")
  void tlsKey(String value) {
    set("--tls-key", "whence.grpc.tls.key", value);
  }

  @Option(
      names = "--tls-client-ca",
      paramLabel = "FILE",
      description = "Require client certificates signed by these CAs (PEM).")
  void tlsClientCa(String value) {
    set("--tls-client-ca", "whence.grpc.tls.client-ca", value);
  }

  @Option(
      names = "--allow-plaintext",
      arity = "0",
      description = "Allow a non-loopback --bind address without TLS.")
  void allowPlaintext(boolean value) {
    settings.accept("whence.grpc.allow-plaintext", String.valueOf(value));
  }

  @Option(
      names = "--policy",
      paramLabel = "FILE",
      description = "Authenticate clients and enforce this access policy (YAML).")
  void policy(String value) {
    set("--policy", "whence.access.policy", value);
  }

  @Option(
      names = "--read-only",
      arity = "0",
      description = "Reject commits, resets and all other changes.")
  void readOnly(boolean value) {
    settings.accept("whence.access.read-only", String.valueOf(value));
  }

  @Option(names = "--no-embedded", arity = "0", description = "Disable the embedded source.")
  void noEmbedded(boolean value) {
    settings.accept("whence.embedded.enabled", String.valueOf(!value));
  }

  // This option is hidden and documented in the help footer instead, because picocli would print it
  // as -D=KEY=VALUE.
  @Option(names = "-D", paramLabel = "KEY=VALUE", hidden = true)
  void property(String value) {
    String[] parts = value.split("=", 2);
    require(parts.length == 2 && !parts[0].isEmpty(), "-D" + value + ": expected -DKEY=VALUE");
    settings.accept(parts[0], parts[1]);
  }

  private void addSource(String kind, String key, String label, String value) {
    String option = "--" + kind;
    String[] parts = value.split("=", 2);
    require(
        parts.length == 2 && !parts[1].isEmpty(),
        option + " '" + value + "': expected NAME=" + label);
    String name = sourceName(option, parts[0]);
    String example = option + " " + name + "=" + label + "," + label;
    require(
        sources.add(name),
        "source '" + name + "' is defined twice; rename one, or combine them: " + example);
    settings.accept("whence." + kind + "." + name + "." + key, parts[1]);
  }

  private String sourceName(String option, String name) {
    require(!name.equals("embedded"), option + ": 'embedded' is reserved; choose another name");
    require(
        name.matches("[a-z0-9][a-z0-9-]{0,62}"),
        option
            + ": invalid source name '"
            + name
            + "'; use 1 to 63 of a-z, 0-9 and '-', starting with a letter or digit");
    return name;
  }

  private void setPort(String option, String key, String value) {
    require(
        value.matches("[0-9]{1,5}") && Integer.parseInt(value) <= MAX_PORT,
        option + " '" + value + "': expected a port from 0 to " + MAX_PORT);
    settings.accept(key, value);
  }

  private void set(String option, String key, String value) {
    require(!value.isEmpty(), option + " requires a value");
    settings.accept(key, value);
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(new CommandLine(this), message);
    }
  }
}
