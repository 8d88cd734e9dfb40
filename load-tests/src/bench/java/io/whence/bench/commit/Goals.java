package io.whence.bench.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the results with the performance goals for durable commits. Thread safety: immutable.
 */
record Goals(Results results) {
  private static final double MAX_RATIO_TO_FLOOR = 1.3;
  private static final double MIN_RATIO_TO_KAFKA = 1;
  private static final List<Cell> LATENCY = List.of(new Cell(1, 1), new Cell(1000, 1));
  private static final Cell THROUGHPUT = new Cell(1000, 16);

  /** Returns a line for each goal whose load configuration was measured. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Cell cell : LATENCY) {
      if (isMeasured(cell)) {
        lines.add(latency(cell));
      }
    }
    if (isMeasured(THROUGHPUT)) {
      lines.add(throughput());
    }
    return lines;
  }

  private boolean isMeasured(Cell cell) {
    return results.find(cell, Result.Role.WHENCE).isPresent();
  }

  private String latency(Cell cell) {
    double ratioToFloor = results.timesFloor(cell, Result.Role.NO_OP);
    return String.format(
        Locale.ROOT,
        "%s: 1 caller, %,d partitions: p50 <= %.1f x (fsync + no-op); reached %.2f x"
            + " (%.3f ms against %.3f ms); with ListGroups as the no-op %.2f x",
        ratioToFloor <= MAX_RATIO_TO_FLOOR ? "met" : "NOT MET",
        cell.partitions(),
        MAX_RATIO_TO_FLOOR,
        ratioToFloor,
        results.whence(cell).sample().p50Ms(),
        results.floorMs(cell, Result.Role.NO_OP),
        results.timesFloor(cell, Result.Role.SMALLEST_CALL));
  }

  private String throughput() {
    double whenceRate = results.whence(THROUGHPUT).entriesPerSecond();
    double kafkaRate = results.find(THROUGHPUT, Result.Role.KAFKA).orElseThrow().entriesPerSecond();
    return String.format(
        Locale.ROOT,
        "%s: %d callers, %,d partitions: entries/s >= %.0f x Kafka's; reached %.2f x"
            + " (%,.0f against %,.0f)",
        whenceRate >= MIN_RATIO_TO_KAFKA * kafkaRate ? "met" : "NOT MET",
        THROUGHPUT.callers(),
        THROUGHPUT.partitions(),
        MIN_RATIO_TO_KAFKA,
        whenceRate / kafkaRate,
        whenceRate,
        kafkaRate);
  }
}
