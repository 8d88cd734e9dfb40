package io.whence.source.kafka;

/** A kind of work that has its own broker connections. */
public enum BrokerUse {
  LOOKUPS,
  READS,
  APPENDS,
  COMMITS
}
