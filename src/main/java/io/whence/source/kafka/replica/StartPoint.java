package io.whence.source.kafka.replica;

import java.time.Duration;

/**
 * Where to start replicating a partition that existed before this server first listed the topics.
 */
public sealed interface StartPoint {
  /** At the log start. */
  record Earliest() implements StartPoint {}

  /** At the log end. */
  record Latest() implements StartPoint {}

  /** At the end once the topic is queried, and then backwards to the times that are queried. */
  record OnDemand() implements StartPoint {}

  /** Nowhere: nothing is indexed or stored, and every query goes to the brokers. */
  record Never() implements StartPoint {}

  /** Returns whether all topics are indexed from startup. */
  default boolean isEager() {
    return !(this instanceof OnDemand || this instanceof Never);
  }

  /**
   * At the first record that is at most {@code span} old by the source's clock, or else at the log
   * end.
   */
  record Ago(Duration span) implements StartPoint {
    public Ago {
      if (span.isNegative() || span.isZero()) {
        throw new IllegalArgumentException("span " + span + " is not positive");
      }
    }
  }
}
