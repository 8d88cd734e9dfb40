package io.whence.bench.commit;

import io.whence.bench.Sample;

/**
 * One row of the results table. Thread safety: immutable.
 *
 * @param role how the row is used in ratios and goals
 * @param peer the label of the measured system
 * @param sample the medians over the rounds
 */
record Result(Cell cell, Role role, String peer, Sample sample) {
  /** A measured system's role in the comparison. */
  enum Role {
    /** An fsync of a few bytes. */
    SMALL_FSYNC,
    /** An fsync of as many bytes as a commit writes. */
    FSYNC,
    /** The server's cheapest call. */
    SMALLEST_CALL,
    /** A call with the same entries that commits nothing. */
    NO_OP,
    /** Kafka's commitSync. */
    KAFKA,
    /** Whence, one group per caller. */
    WHENCE,
    /** Whence, one group for all callers. */
    WHENCE_ONE_GROUP
  }

  /** Returns the offsets committed per second, or the equivalent rate for a baseline. */
  double entriesPerSecond() {
    return sample.callsPerSecond() * cell.partitions();
  }
}
