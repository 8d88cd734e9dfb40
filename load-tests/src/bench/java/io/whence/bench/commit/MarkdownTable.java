package io.whence.bench.commit;

import io.whence.bench.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Formats the results as Markdown, with one row per load configuration and measured system. Thread
 * safety: immutable.
 */
record MarkdownTable(Results results) {
  private static final List<String> HEAD =
      List.of(
          "| partitions | callers | operation | p50 ms | p99 ms | calls/s | entries/s "
              + "| p50: Whence ÷ this | p99: Whence ÷ this | calls/s: Whence ÷ this |",
          "| --: | --: | :-- | --: | --: | --: | --: | --: | --: | --: |");

  List<String> lines() {
    List<String> lines = new ArrayList<>(HEAD);
    for (Result result : results.all()) {
      if (result.role() == Result.Role.KAFKA) {
        lines.add(lowerBoundRow(result.cell()));
      }
      lines.add(line(result));
    }
    return lines;
  }

  /**
   * Formats the lower-bound row: fsync plus no-op latency. It omits p99 and throughput, which are
   * not additive.
   */
  private String lowerBoundRow(Cell cell) {
    return String.format(
        Locale.ROOT,
        "| %,d | %d | sum: fsync of the same bytes + no-op with the same entries | %.3f |  |  |  "
            + "| %.2f |  |  |",
        cell.partitions(),
        cell.callers(),
        results.floorMs(cell, Result.Role.NO_OP),
        results.timesFloor(cell, Result.Role.NO_OP));
  }

  private String line(Result result) {
    Sample sample = result.sample();
    return String.format(
        Locale.ROOT,
        "| %,d | %d | %s | %.3f | %.3f | %,.0f | %s | %s |",
        result.cell().partitions(),
        result.cell().callers(),
        result.peer(),
        sample.p50Ms(),
        sample.p99Ms(),
        sample.callsPerSecond(),
        commits(result) ? String.format(Locale.ROOT, "%,.0f", result.entriesPerSecond()) : "",
        ratios(result));
  }

  private static boolean commits(Result result) {
    return switch (result.role()) {
      case KAFKA, WHENCE, WHENCE_ONE_GROUP -> true;
      case SMALL_FSYNC, FSYNC, SMALLEST_CALL, NO_OP -> false;
    };
  }

  private String ratios(Result result) {
    Sample whence = results.whence(result.cell()).sample();
    Sample baseline = result.sample();
    return String.format(
        Locale.ROOT,
        "%.2f | %.2f | %.2f",
        whence.p50Ms() / baseline.p50Ms(),
        whence.p99Ms() / baseline.p99Ms(),
        whence.callsPerSecond() / baseline.callsPerSecond());
  }
}
