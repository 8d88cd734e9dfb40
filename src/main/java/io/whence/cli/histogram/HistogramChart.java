package io.whence.cli.histogram;

import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.TopicWords;
import io.whence.v1.GetHistogramResponse;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/** Draws one horizontal bar per bucket. Immutable. */
record HistogramChart(OutputOptions output, TimeDisplay times) {
  private static final int MAX_BAR_COLUMNS = 60;
  private static final String EIGHTHS = "▏▎▍▌▋▊▉█";

  void print(GetHistogramResponse response, String isolation) {
    output.line(
        DisplayText.printable(response.getTopic())
            + ": "
            + times.text(response.getFromMs())
            + " to "
            + times.text(response.getToMs()),
        TextStyle.BOLD);
    output.line(
        "  source %s, %s, %s, %s per bucket"
            .formatted(
                DisplayText.printable(response.getSource()),
                isolation,
                TopicWords.count(response.getPartitionsCount(), "partition"),
                TimeDisplay.formatDuration(response.getBucketMs())),
        TextStyle.DIM);
    output.line("");
    List<String> labels = labels(response);
    long peak = Collections.max(response.getTotalsList());
    String sum =
        count(
            response.getTotalsList().stream().mapToLong(Long::longValue).sum(),
            response.getIncompleteBuckets() > 0);
    int labelWidth = labels.stream().mapToInt(String::length).max().orElseThrow();
    String format = "  %-" + labelWidth + "s  %" + sum.length() + "s";
    for (int bucket = 0; bucket < labels.size(); bucket++) {
      long total = response.getTotals(bucket);
      boolean incomplete = bucket < response.getIncompleteBuckets();
      String text = format.formatted(labels.get(bucket), count(total, incomplete)) + " │";
      String bar = bar(total, peak, Math.min(MAX_BAR_COLUMNS, output.columns() - text.length()));
      output.line(
          text + (incomplete ? TextStyle.YELLOW : TextStyle.GREEN).paint(bar, output.colour()));
    }
    output.line(TextStyle.BOLD.paint(format.formatted("sum", sum), output.colour()));
    output.line("");
  }

  private List<String> labels(GetHistogramResponse response) {
    boolean oneDay = times.isSameDay(response.getFromMs(), response.getToMs() - 1);
    return LongStream.range(0, response.getTotalsCount())
        .map(bucket -> response.getFromMs() + bucket * response.getBucketMs())
        .mapToObj(startMs -> oneDay ? times.timeOfDay(startMs) : times.text(startMs))
        .toList();
  }

  private static String count(long count, boolean lowerBound) {
    return (lowerBound ? "≥" : "") + count;
  }

  /** Returns a bar scaled to the largest bucket. A non-empty bucket always gets a visible bar. */
  private static String bar(long count, long peak, int columns) {
    if (count == 0) {
      return "";
    }
    int steps = EIGHTHS.length();
    int length = (int) Math.max(1, Math.round((double) count / peak * columns * steps));
    return "█".repeat((length - 1) / steps) + EIGHTHS.charAt((length - 1) % steps);
  }
}
