package io.whence.bench.commit;

import java.util.ArrayList;
import java.util.List;

/**
 * The load configurations and durations of a run. Thread safety: immutable.
 *
 * @param cells the load configurations, in table order
 * @param rounds how often each system is measured in each load configuration
 * @param seconds the duration of one measurement of commits
 * @param warmUpSeconds the duration of each system's initial warm-up; the warm-up before each load
 *     configuration takes a fifth of that
 */
record Plan(List<Cell> cells, int rounds, double seconds, double warmUpSeconds) {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int WARM_UP_PARTITIONS = 100;
  private static final int SHORT_RUN_DIVISOR = 5;
  private static final double MIN_SECONDS = 0.2;

  Plan {
    cells = cells.stream().distinct().toList();
    if (cells.isEmpty() || rounds < 1 || seconds <= 0 || warmUpSeconds <= 0) {
      throw new IllegalArgumentException(
          "--partitions, --callers, --rounds and --seconds must be positive");
    }
  }

  /** Returns all combinations, with a warm-up as long as one measurement. */
  static Plan of(List<Integer> partitions, List<Integer> callers, int rounds, double seconds) {
    List<Cell> cells = new ArrayList<>();
    for (int perCall : partitions) {
      callers.forEach(concurrency -> cells.add(new Cell(perCall, concurrency)));
    }
    return new Plan(cells, rounds, seconds, seconds);
  }

  /** Returns a smoke test that gives only rough results. */
  static Plan quick() {
    return new Plan(
        List.of(new Cell(1, 1), new Cell(100, 4), new Cell(1000, 1), new Cell(1000, 16)),
        1,
        0.5,
        0.5);
  }

  /**
   * Returns a warm-up load configuration that differs from all measured ones, so that its groups
   * are not reused.
   */
  Cell warmUp() {
    Cell cell = new Cell(WARM_UP_PARTITIONS, 4);
    while (cells.contains(cell)) {
      cell = new Cell(WARM_UP_PARTITIONS, cell.callers() + 1);
    }
    return cell;
  }

  /** Returns the duration of one measurement. */
  long nanos(Peer peer) {
    double brief = Math.min(seconds, Math.max(seconds / SHORT_RUN_DIVISOR, MIN_SECONDS));
    return (long) (NANOS_PER_SECOND * (peer.isBrief() ? brief : seconds));
  }

  /** Returns the duration of a system's initial warm-up. */
  long warmUpNanos() {
    return (long) (NANOS_PER_SECOND * warmUpSeconds);
  }

  /** Returns the duration of a system's warm-up before each load configuration. */
  long cellWarmUpNanos() {
    return warmUpNanos() / SHORT_RUN_DIVISOR;
  }

  /** Returns the largest number of partitions that one call commits. */
  int maxPartitions() {
    int measured = cells.stream().mapToInt(Cell::partitions).max().orElseThrow();
    return Math.max(measured, WARM_UP_PARTITIONS);
  }
}
