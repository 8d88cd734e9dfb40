package io.whence.source.kafka.replica;

import java.time.Duration;
import java.util.Locale;

/**
 * The position at which replication starts, for partitions that already existed when this server
 * first loaded the cluster's topic list.
 */
public sealed interface StartPoint {
  /** Starts at the log start. */
  record Earliest() implements StartPoint {}

  /** Starts at the log end. */
  record Latest() implements StartPoint {}

  /**
   * Delays replication until queries need a local index of the topic. Replication then starts at
   * the log end, and older records are backfilled as far back as the queried timestamps.
   */
  record OnDemand() implements StartPoint {}

  /** Disables replication. Nothing is indexed or stored, and the brokers serve every query. */
  record Never() implements StartPoint {}

  /** Returns the value of the {@code start} setting. */
  default String label() {
    String name =
        this instanceof Ago ago ? ago.span().toString().substring(2) : getClass().getSimpleName();
    return this instanceof OnDemand ? "on-demand" : name.toLowerCase(Locale.ROOT);
  }

  /** Returns whether all topics are indexed from startup. */
  default boolean isEager() {
    return !(this instanceof OnDemand || this instanceof Never);
  }

  /**
   * Starts at the first record whose timestamp is no more than {@code span} before the current
   * time. Starts at the log end if there is no such record.
   */
  record Ago(Duration span) implements StartPoint {
    public Ago {
      if (span.isNegative() || span.isZero()) {
        throw new IllegalArgumentException("span " + span + " is not positive");
      }
    }
  }
}
