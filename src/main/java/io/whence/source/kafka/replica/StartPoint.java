package io.whence.source.kafka.replica;

import java.time.Duration;

/**
 * Where to start replicating a partition that existed before this server first listed the topics.
 */
public sealed interface StartPoint {
  /** Starts at the log start. */
  record Earliest() implements StartPoint {}

  /** Starts at the log end. */
  record Latest() implements StartPoint {}

  /**
   * Starts at the log end once queries need the topic's index, and then fetches older records back
   * to the queried times.
   */
  record OnDemand() implements StartPoint {}

  /** Disables replication. Nothing is indexed or stored, and the brokers serve every query. */
  record Never() implements StartPoint {}

  /** Returns whether all topics are indexed from startup. */
  default boolean isEager() {
    return !(this instanceof OnDemand || this instanceof Never);
  }

  /**
   * Starts at the first record that is at most {@code span} old by the source's clock, or else at
   * the log end.
   */
  record Ago(Duration span) implements StartPoint {
    public Ago {
      if (span.isNegative() || span.isZero()) {
        throw new IllegalArgumentException("span " + span + " is not positive");
      }
    }
  }
}
