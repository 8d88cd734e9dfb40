package io.whence.bench.lookup;

/** A system under test and the client that calls it. */
enum PeerKind {
  /** Kafka, through the admin client. */
  KAFKA("Kafka: `Admin.listOffsets`"),
  /** Kafka, with serialized requests over a socket. */
  KAFKA_BYTES("Kafka: the same request as bytes, over a socket"),
  /** Whence, through the generated client. */
  WHENCE("Whence: `ResolveTimestamp`, generated client"),
  /** The same, with serialized requests and unparsed responses. */
  WHENCE_BYTES("Whence: `ResolveTimestamp`, bytes"),
  /** A no-op method, through the generated client. */
  NO_OP("no-op method: same messages, generated client"),
  /** The same, with serialized requests and unparsed responses. */
  NO_OP_BYTES("no-op method: same bytes both ways");

  private final String title;

  PeerKind(String title) {
    this.title = title;
  }

  /** Returns a precise label for tables. */
  String title() {
    return title;
  }

  /** Returns the Whence variant with the same kind of client: generated messages or raw bytes. */
  PeerKind comparedWith() {
    return switch (this) {
      case KAFKA, WHENCE, NO_OP -> WHENCE;
      case KAFKA_BYTES, WHENCE_BYTES, NO_OP_BYTES -> WHENCE_BYTES;
    };
  }
}
