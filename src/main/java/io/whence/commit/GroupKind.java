package io.whence.commit;

/** The membership protocol of a group. */
public enum GroupKind {
  /** The group only stores offsets, and its members are unknown. */
  SIMPLE,
  /** Members of Kafka's classic protocol. */
  CLASSIC,
  /** Members of Kafka's consumer protocol (KIP-848). */
  CONSUMER,
  /** Members of the Kafka Streams protocol (KIP-1071). */
  STREAMS,
  /** A share group (KIP-932), which has no committed offsets. */
  SHARE
}
