package io.whence.commit;

/** The membership protocol of a group. */
public enum GroupKind {
  /**
   * The group is used only to store offsets, as with manually assigned consumers, so its members
   * are unknown.
   */
  SIMPLE,
  /** The members use Kafka's classic rebalance protocol. */
  CLASSIC,
  /** The members use Kafka's consumer rebalance protocol (KIP-848). */
  CONSUMER,
  /** The members use the Kafka Streams rebalance protocol (KIP-1071). */
  STREAMS,
  /** A share group (KIP-932), which has no committed offsets. */
  SHARE
}
