package io.whence.bench.commit;

/**
 * One load configuration. Thread safety: immutable.
 *
 * @param partitions the number of offsets that each call commits
 * @param callers the number of concurrent calls
 */
record Cell(int partitions, int callers) {
  Cell {
    if (partitions < 1 || callers < 1) {
      throw new IllegalArgumentException(
          "partitions and callers must be positive: partitions="
              + partitions
              + " callers="
              + callers);
    }
  }
}
