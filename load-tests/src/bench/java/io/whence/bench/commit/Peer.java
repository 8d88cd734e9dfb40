package io.whence.bench.commit;

import io.whence.bench.Session;

/** A system under test: Whence's commits, or a baseline for them. */
interface Peer {
  /** Returns whether the system supports this load configuration. */
  default boolean fits(Cell cell) {
    return true;
  }

  /** Returns whether a short measurement suffices, because its calls neither contend nor queue. */
  default boolean isBrief() {
    return false;
  }

  /** Creates the callers for a load configuration. */
  Session open(Cell cell) throws Exception;

  /** Returns a precise label for the results table. */
  String name(Cell cell);
}
