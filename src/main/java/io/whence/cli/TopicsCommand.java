package io.whence.cli;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.text.ByteSizes;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.SourceInfo;
import io.whence.v1.TopicSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the configured data sources, such as Kafka clusters, and their topics. Not thread-safe. */
@Command(
    name = "topics",
    description = "List sources and topics.",
    mixinStandardHelpOptions = true,
    footerHeading = HelpLayout.EXAMPLE,
    footer = "  whence topics --bootstrap-server kafka:9092")
@Formats(Format.csv)
final class TopicsCommand implements Callable<Integer> {
  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() {
    ListTopicsRequest request = ListTopicsRequest.newBuilder().setSource(server.source()).build();
    try (Client client = server.connect()) {
      ListTopicsResponse response = client.log(log -> log.listTopics(request));
      if (output.json()) {
        output.printJson(response);
      } else if (output.format() == Format.csv) {
        CsvTable csv = CsvTable.start(output, "source,topic,partitions,topic_id");
        for (TopicSummary topic : response.getTopicsList()) {
          csv.row(
              topic.getSource(), topic.getTopic(), topic.getPartitionCount(), topic.getTopicId());
        }
        response.getSourcesList().forEach(source -> source.getWarningsList().forEach(output::warn));
      } else {
        print(response);
      }
      return ExitCode.SUCCESS;
    }
  }

  private void print(ListTopicsResponse response) {
    boolean showIndexedColumn =
        response.getSourcesList().stream().anyMatch(SourceInfo::getIndexesOnDemand);
    List<TextTable.Column> columns =
        new ArrayList<>(
            List.of(
                TextTable.left("source"),
                TextTable.left("topic"),
                TextTable.right("partitions"),
                TextTable.left("topic id")));
    if (showIndexedColumn) {
      columns.add(TextTable.left("indexed"));
    }
    TextTable topics = new TextTable(columns.toArray(TextTable.Column[]::new));
    for (TopicSummary topic : response.getTopicsList()) {
      List<Object> cells =
          new ArrayList<>(
              List.of(
                  topic.getSource(),
                  topic.getTopic(),
                  topic.getPartitionCount(),
                  topic.getTopicId()));
      if (showIndexedColumn) {
        // Only Kafka sources set the "indexed" field. Other sources index all of their topics.
        cells.add(!topic.hasIndexed() || topic.getIndexed() ? "yes" : "no");
      }
      topics.add(cells.toArray());
    }
    output.table(topics);
    output.line("");
    for (SourceInfo source : response.getSourcesList()) {
      printSource(response, source);
    }
  }

  private void printSource(ListTopicsResponse response, SourceInfo source) {
    long topics =
        response.getTopicsList().stream()
            .filter(t -> t.getSource().equals(source.getName()))
            .count();
    String kind =
        source.getKind().name().replaceFirst("^SOURCE_KIND_", "").toLowerCase(Locale.ROOT);
    Cell state =
        source.getReady()
            ? new Cell("ready", TextStyle.GREEN)
            : new Cell("loading", TextStyle.YELLOW);
    output.line(
        "  source "
            + DisplayText.printable(source.getName())
            + (kind.equals(source.getName()) ? "" : " (" + kind + ")")
            + ": "
            + state.style().paint(state.text(), output.useColor())
            + ", "
            + topics
            + (topics == 1 ? " topic" : " topics")
            + (source.getEventTime().isEmpty()
                ? ""
                : ", by event time " + DisplayText.printable(source.getEventTime())));
    String downloads =
        source.getDownloadsList().stream()
            .filter(volume -> volume.getLastDayBytes() > 0)
            .map(
                volume ->
                    Cells.enumLabel(volume.getPurpose(), "DOWNLOAD_PURPOSE_")
                        + " "
                        + ByteSizes.format(volume.getLastDayBytes()))
            .collect(Collectors.joining(", "));
    if (!downloads.isEmpty()) {
      output.line("    downloaded in the last 24 hours: " + downloads);
    }
    source
        .getWarningsList()
        .forEach(w -> output.line("    warning: " + DisplayText.printable(w), TextStyle.YELLOW));
  }
}
