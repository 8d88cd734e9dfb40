package io.whence.cli;

import io.whence.cli.options.ChangesCluster;
import io.whence.cli.options.Client;
import io.whence.cli.options.ClientTime;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.TopicNameOption;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OptionHelp;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.UserConfirmation;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.DownloadEstimate;
import io.whence.v1.DropIndexRequest;
import io.whence.v1.DropIndexResponse;
import io.whence.v1.StartIndexRequest;
import io.whence.v1.StartIndexResponse;
import io.whence.v1.TopicIndex;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The parent of the commands that start indexing a topic and drop its index. They apply only to a
 * server that is configured to index topics on demand.
 */
@Command(
    name = "index",
    description = "Start or stop indexing a topic (on-demand indexing only).",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {IndexCommand.Start.class, IndexCommand.Drop.class},
    footerHeading = HelpLayout.EXAMPLE,
    footer = "  whence index start orders --from '2d ago'")
final class IndexCommand {
  /** Shows the estimated download size and starts indexing a topic. Not thread-safe. */
  @Command(
      name = "start",
      description = "Show the estimated download size, then index a topic until 'index drop'.",
      mixinStandardHelpOptions = true,
      footerHeading = HelpLayout.EXAMPLE,
      footer = "  whence index start orders --from '2d ago' --dry-run")
  @OptionHelp(
      option = "--bootstrap-server",
      description = "Not supported: this command needs a server.")
  static final class Start implements Callable<Integer>, ChangesCluster {
    private static final long CONFIRMATION_THRESHOLD_BYTES = 10_000_000_000L;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private OutputOptions output = new OutputOptions();
    @Mixin private TimeOptions time = new TimeOptions();
    @Mixin private TopicNameOption target = new TopicNameOption();

    @Option(
        names = "--from",
        paramLabel = "TIME",
        description = "Index records from this time onward. Default: all.")
    private @Nullable String from;

    @Option(names = "--dry-run", description = "Only show the estimate.")
    private boolean dryRun;

    @Option(
        names = {"-y", "--yes"},
        description = "Do not prompt if the download exceeds 10 GB or its size is unknown.")
    private boolean confirmed;

    @Override
    public Integer call() {
      long fromMs =
          from == null ? 0 : Math.max(0, ClientTime.epochMs("--from", from, time, Instant.now()));
      DescribeTopicRequest describeRequest =
          DescribeTopicRequest.newBuilder()
              .setSource(server.source())
              .setTopic(target.topic())
              .setIncludeIndexEstimate(true)
              .setEstimateFromMs(fromMs)
              .build();
      try (Client client = server.connect()) {
        DescribeTopicResponse description = client.log(log -> log.describeTopic(describeRequest));
        if (!description.hasIndex()) {
          throw new BadInputException(
              "--source",
              "this source does not index on demand, or the server is too old; use --server with a"
                  + " Whence server whose Kafka source has start=on-demand");
        }
        if (dryRun && output.json()) {
          output.printJson(description.getIndex());
        } else if (dryRun) {
          output.line(describeEstimate(description.getIndex()));
        } else {
          confirm(description.getIndex());
          start(client, fromMs);
        }
        return ExitCode.SUCCESS;
      }
    }

    private static String describeEstimate(TopicIndex index) {
      return "indexing downloads "
          + (index.hasEstimate()
              ? IndexSummary.formatDownloadSize(index.getEstimate())
              : "an unknown size (the brokers did not respond)")
          + ", and then every new record";
    }

    private void confirm(TopicIndex index) {
      DownloadEstimate estimate = index.getEstimate();
      boolean isSmallDownload =
          index.hasEstimate()
              && estimate.getUnsizedPartitionCount() == 0
              && estimate.getSizeBytes() <= CONFIRMATION_THRESHOLD_BYTES;
      if (isSmallDownload || confirmed) {
        if (!output.json()) {
          output.line(describeEstimate(index));
        }
      } else if (!UserConfirmation.canPrompt()) {
        throw new BadInputException(
            "--yes",
            describeEstimate(index)
                + ". Nothing was started; set a later --from, or add --yes to confirm");
      } else if (!UserConfirmation.promptForConfirmation(
          describeEstimate(index) + ". Continue?", output)) {
        throw new BadInputException("--yes", "cancelled; nothing was started");
      }
    }

    private void start(Client client, long fromMs) {
      StartIndexRequest request =
          StartIndexRequest.newBuilder()
              .setSource(server.source())
              .setTopic(target.topic())
              .setFromMs(fromMs)
              .build();
      StartIndexResponse response = client.log(log -> log.startIndex(request));
      if (output.json()) {
        output.printJson(response);
      } else {
        String topic = DisplayText.printable(response.getTopic().getTopic());
        output.line(
            "indexing "
                + topic
                + ": "
                + new IndexSummary(output, time.display()).describeState(response.getIndex()));
        output.note(
            "for progress, run: whence describe "
                + topic
                + ServerOptions.profileArguments(output.commandSpec()));
      }
    }
  }

  /** Drops an index. Not thread-safe. */
  @Command(
      name = "drop",
      description = "Stop indexing a topic and delete its index. The topic in Kafka is unchanged.",
      mixinStandardHelpOptions = true,
      footerHeading = HelpLayout.EXAMPLE,
      footer = "  whence index drop orders")
  @OptionHelp(
      option = "--bootstrap-server",
      description = "Not supported: this command needs a server.")
  static final class Drop implements Callable<Integer>, ChangesCluster {
    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private OutputOptions output = new OutputOptions();
    @Mixin private TopicNameOption target = new TopicNameOption();

    @Override
    public Integer call() {
      DropIndexRequest request =
          DropIndexRequest.newBuilder().setSource(server.source()).setTopic(target.topic()).build();
      try (Client client = server.connect()) {
        DropIndexResponse response = client.log(log -> log.dropIndex(request));
        if (output.json()) {
          output.printJson(response);
        } else {
          output.line(
              "dropped the index of " + DisplayText.printable(response.getTopic().getTopic()));
          output.note(
              "repeated lookups, a histogram request or a running watch will index the topic again");
        }
        return ExitCode.SUCCESS;
      }
    }
  }
}
