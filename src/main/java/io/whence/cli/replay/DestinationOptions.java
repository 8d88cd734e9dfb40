package io.whence.cli.replay;

import io.whence.cli.options.Client;
import io.whence.cli.options.ProfileNames;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.BrokerUnreachableException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.serverless.ClientFile;
import io.whence.cli.serverless.LocalChannel;
import io.whence.v1.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select a replay's destination and how records are written to it. Populated by
 * picocli.
 */
final class DestinationOptions {
  enum Partitioning {
    number,
    key
  }

  enum Timestamps {
    keep,
    now
  }

  enum Codec {
    none,
    gzip,
    snappy,
    lz4,
    zstd
  }

  @Option(
      names = "--to-topic",
      required = true,
      paramLabel = "TOPIC",
      description = "Destination topic, which must exist.")
  String topic = "";

  @Option(
      names = "--to-source",
      paramLabel = "NAME",
      description = "Destination source on the same server. Default: --source.")
  private @Nullable String source;

  // ProfileSelection turns the profile into the next two options.
  @Option(
      names = "--to-profile",
      paramLabel = "NAME",
      completionCandidates = ProfileNames.class,
      description = "Write directly to the Kafka brokers of this saved connection.")
  private @Nullable String unusedProfile;

  @Option(
      names = "--to-bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Write directly to these Kafka brokers.")
  private @Nullable String bootstrap;

  @Option(
      names = "--to-command-config",
      paramLabel = "FILE",
      description = "Kafka client properties for --to-bootstrap-server.")
  private @Nullable Path commandConfig;

  @Option(
      names = "--partition-by",
      paramLabel = "RULE",
      description =
          "How to choose the partition: key (as the destination's producers do) or number (keep the"
              + " partition number). Default: number, if the partition counts are equal.")
  @Nullable Partitioning partitioning;

  @Option(
      names = "--partitioner",
      paramLabel = "RULE",
      description =
          "Hash for --partition-by key: ${COMPLETION-CANDIDATES}. Default: the one that fits the"
              + " destination's recent keys.")
  @Nullable KeyPartitioner partitioner;

  @Option(
      names = "--drop-header",
      paramLabel = "GLOB",
      description = "Remove the headers with matching names, such as 'kafka_dlt-*'. Repeatable.")
  List<String> droppedHeaders = new ArrayList<>();

  @Option(
      names = "--timestamps",
      paramLabel = "WHICH",
      description =
          "Record timestamps: keep (the original ones; default) or now (the current time).")
  Timestamps timestamps = Timestamps.keep;

  @Option(
      names = "--compression",
      paramLabel = "CODEC",
      description = "Compression codec: ${COMPLETION-CANDIDATES}. Default: none.")
  private Codec codec = Codec.none;

  Compression compression() {
    return Compression.valueOf("COMPRESSION_" + codec.name().toUpperCase(Locale.ROOT));
  }

  /**
   * Returns the bootstrap servers of the destination, for a replay that writes directly to Kafka.
   */
  String brokers(OutputOptions output) {
    return bootstrap != null
        ? bootstrap
        : output
            .commandSpec()
            .commandLine()
            .getParseResult()
            .matchedOptionValue("--bootstrap-server", "");
  }

  /**
   * Opens the destination.
   *
   * @param inputTopics the topics that the command line names
   */
  Destination open(
      ServerOptions server, Client inputClient, List<String> inputTopics, OutputOptions output) {
    if (partitioner != null && partitioning != Partitioning.key) {
      throw new BadInputException("--partitioner", "--partitioner requires --partition-by key");
    }
    if (commandConfig != null && bootstrap == null) {
      throw new BadInputException(
          "--to-command-config", "--to-command-config requires --to-bootstrap-server");
    }
    if (source != null && (bootstrap != null || inputClient.localChannel().isPresent())) {
      throw new BadInputException(
          "--to-source",
          "--to-source applies only when writing through a Whence server; remove it, and specify"
              + " the destination cluster with --to-bootstrap-server");
    }
    if (bootstrap == null) {
      if (output.commandSpec().commandLine().getParseResult().hasMatchedOption("--dir")) {
        throw new BadInputException(
            "--dir", "--dir is read-only; name the destination with --to-bootstrap-server");
      }
      return Destination.open(
          connectBeside(server, inputClient, inputTopics),
          source == null ? server.source() : source,
          this,
          output);
    }
    try {
      return Destination.open(connect(bootstrap, inputClient.timeout(), output), "", this, output);
    } catch (BadInputException e) {
      throw new BadInputException(
          withDestinationOptions(e.optionName()), withDestinationOptions(e.getMessage()));
    } catch (BrokerUnreachableException e) {
      output.warn(
          "cannot connect to the destination; check --to-bootstrap-server and --to-command-config");
      throw e;
    }
  }

  /** Shares the input's broker connections if it names topics, which it opens before any append. */
  private static Client connectBeside(
      ServerOptions server, Client input, List<String> inputTopics) {
    if (inputTopics.isEmpty() || input.localChannel().isEmpty()) {
      return server.connect();
    }
    input.localChannel().orElseThrow().expect(inputTopics);
    return input.share();
  }

  private Client connect(String brokers, Duration timeout, OutputOptions output) {
    Map<String, String> settings =
        commandConfig == null ? Map.of() : new ClientFile(commandConfig).settings();
    return Client.inProcess(
            LocalChannel.toCluster(
                "kafka",
                brokers,
                settings,
                timeout,
                text -> output.warn(withDestinationOptions(text))),
            timeout)
        .forCommand(output.commandSpec());
  }

  /**
   * Replaces --bootstrap-server and --command-config in a connection error with
   * --to-bootstrap-server and --to-command-config, so that the error refers to the destination.
   */
  private static String withDestinationOptions(String message) {
    return message.replaceAll("--(bootstrap-server|command-config)", "--to-$1");
  }
}
