package io.whence.bench.report;

import java.util.Locale;

/** Draws the median latencies of Whence and Kafka as an SVG bar chart with a linear scale. */
final class LatencyChart {
  private static final int TOP = 50;
  private static final int GROUP_HEIGHT = 60;
  private static final int BAR_STEP = 22;
  private static final int LEFT = 140;
  private static final double LONGEST_BAR = 440;
  private static final String WHENCE = "Whence " + Summaries.P50;
  private static final String KAFKA = "Kafka " + Summaries.P50;
  private static final String HEADER =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="720" height="%d" font-family="sans-serif" font-size="14">
      <rect width="100%%" height="100%%" fill="white"/>
      <text x="16" y="28" font-weight="bold">Median lookup latency: embedded source, ordered topic, warm cache</text>
      """;
  private static final String LABEL = "<text x=\"16\" y=\"%d\">%,.0f %s</text>\n";
  private static final String BAR =
      """
      <rect x="%d" y="%d" width="%.1f" height="20" fill="%s"/>
      <text x="%.1f" y="%d">%s %s ms</text>
      """;

  private LatencyChart() {}

  static String svg(Table latency) {
    Table table =
        Summaries.compare(latency, Summaries.P50).where(Summaries.TOPIC, "ordered"::equals);
    int groups = table.rows().size();
    double maxMs = 0;
    for (int i = 0; i < groups; i++) {
      maxMs = Math.max(maxMs, Math.max(table.number(i, WHENCE), table.number(i, KAFKA)));
    }
    StringBuilder svg =
        new StringBuilder(String.format(Locale.ROOT, HEADER, TOP + groups * GROUP_HEIGHT));
    for (int i = 0; i < groups; i++) {
      int y = TOP + i * GROUP_HEIGHT;
      double partitions = table.number(i, Summaries.PARTITIONS);
      String unit = partitions == 1 ? "partition" : "partitions";
      svg.append(String.format(Locale.ROOT, LABEL, y + 26, partitions, unit));
      svg.append(bar(y, "Whence", "#1f6feb", table.number(i, WHENCE), maxMs));
      svg.append(bar(y + BAR_STEP, "Kafka", "#8c959f", table.number(i, KAFKA), maxMs));
    }
    return svg.append("</svg>\n").toString();
  }

  private static String bar(int y, String name, String color, double ms, double maxMs) {
    double width = LONGEST_BAR * ms / maxMs;
    return String.format(
        Locale.ROOT, BAR, LEFT, y, width, color, LEFT + width + 6, y + 15, name, Table.text(ms));
  }
}
