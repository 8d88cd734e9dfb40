package io.whence.bench.commit;

/**
 * One load configuration. Thread safety: immutable.
 *
 * @param partitions the number of offsets that each call commits
 * @param callers the number of concurrent calls
 */
record Cell(int partitions, int callers) {}
