package io.whence.cli;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.ScanSize;
import io.whence.v1.BoundedResult;
import io.whence.v1.OffsetRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the bounded results in a lookup response and describes them to the user. A "bounded" result
 * is one that may be incomplete, because the server stopped scanning for late (out-of-order)
 * records before it had searched every offset.
 */
final class BoundedResults {
  private BoundedResults() {}

  static Map<Integer, BoundedResult> byPartition(List<ResultView> results) {
    Map<Integer, BoundedResult> bounded = new TreeMap<>();
    results.forEach(result -> result.bounded().ifPresent(b -> bounded.put(result.partition(), b)));
    return bounded;
  }

  /** Returns the note for a table row, or empty text if every offset was searched. */
  static String note(BoundedResult bounded) {
    OffsetRange range = bounded.getUnsearched();
    return bounded.hasUnsearched()
        ? "unsearched [" + range.getStartOffset() + ", " + range.getEndOffset() + ")"
        : "";
  }

  /** Prints a single note that summarizes the bounded results of all queries, if there are any. */
  static void printSummaryNote(List<BoundedResult> results, OutputOptions output) {
    if (results.isEmpty()) {
      return;
    }
    long unsearched = results.stream().mapToLong(BoundedResults::unsearchedOffsets).sum();
    double unsearchedBytes =
        results.stream()
            .mapToDouble(
                bounded ->
                    (double) bounded.getRemainingBytes()
                        * (double) unsearchedOffsets(bounded)
                        / (double) Math.max(1, bounded.getRemainingOffsets()))
            .sum();
    boolean atMaxLateness = results.stream().allMatch(BoundedResult::getMaxLatenessReached);
    boolean countsUnknown = results.stream().anyMatch(BoundedResult::getCountsUnknown);
    output.note(
        "bounded result: the scan stopped "
            + (atMaxLateness && unsearched > 0 ? "at --max-lateness in " : "early in ")
            + Plurals.count(results.size(), "partition")
            + (unsearched == 0
                ? ". The offsets are exact."
                : ", leaving "
                    + ScanSize.of(unsearched, unsearchedBytes)
                    + " unsearched for late records. The offsets are exact if "
                    + (atMaxLateness
                        ? "no record exceeds that lateness."
                        : "timestamps are in order."))
            + (countsUnknown ? " Some counts are unknown." : "")
            + (atMaxLateness && !countsUnknown
                ? ""
                : " Use --exact to finish the scan, or raise --scan-budget."
                    + latenessHint(output)));
  }

  private static String latenessHint(OutputOptions output) {
    var option = output.commandSpec().findOption("--max-lateness");
    return option == null || option.getValue() != null
        ? ""
        : " --max-lateness 5m searches only five minutes past the window.";
  }

  private static long unsearchedOffsets(BoundedResult bounded) {
    return bounded.getUnsearched().getEndOffset() - bounded.getUnsearched().getStartOffset();
  }
}
