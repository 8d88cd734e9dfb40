package io.whence.commit.format;

import java.nio.charset.StandardCharsets;

/**
 * The key of a record in the offsets topic. Immutable.
 *
 * <pre>
 *   int16 type, then
 *   0, 1    STRING group, STRING topic, int32 partition   a committed offset (0 is the legacy type)
 *   2       STRING group                                  metadata of a classic group
 *   3       STRING group                                  metadata of a consumer group (KIP-848)
 *   5       STRING group, STRING member                   a member of a consumer group
 *   17      STRING group                                  metadata of a Streams group (KIP-1071)
 *   19      STRING group, STRING member                   a member of a Streams group
 *   22344   STRING group, STRING request id               a stored response (Whence only)
 * </pre>
 *
 * Kafka ignores record types that it does not know, including the Whence-specific type.
 */
public sealed interface OffsetsKey {
  /** A committed offset. */
  record Offset(String group, String topic, int partition) implements OffsetsKey {}

  /** Metadata of a classic group. */
  record ClassicGroup(String group) implements OffsetsKey {}

  /** Metadata of a consumer group. */
  record ConsumerGroup(String group) implements OffsetsKey {}

  /** Metadata of a Streams group. */
  record StreamsGroup(String group) implements OffsetsKey {}

  /** A member of a consumer or Streams group. */
  record ConsumerMember(String group, String member) implements OffsetsKey {}

  /**
   * The stored response to a commit request, which is returned again if the client retries with the
   * same request ID.
   */
  record Request(String group, String requestId) implements OffsetsKey {}

  /** A record type that does not affect offsets. */
  record Other(short type) implements OffsetsKey {}

  static OffsetsKey parse(byte[] key) {
    BytesReader in = new BytesReader(key, "key");
    short type = in.readShort();
    return switch (type) {
      case Types.OLD_OFFSET, Types.OFFSET ->
          new Offset(in.readString(), in.readString(), in.readInt());
      case Types.CLASSIC_GROUP -> new ClassicGroup(in.readString());
      case Types.CONSUMER_GROUP -> new ConsumerGroup(in.readString());
      case Types.STREAMS_GROUP -> new StreamsGroup(in.readString());
      case Types.CONSUMER_MEMBER, Types.STREAMS_MEMBER ->
          new ConsumerMember(in.readString(), in.readString());
      case Types.REQUEST -> new Request(in.readString(), in.readString());
      default -> new Other(type);
    };
  }

  /** Encodes an offset key from UTF-8 group and topic names. */
  static byte[] offset(byte[] group, byte[] topic, int partition) {
    return new BytesWriter(group.length + topic.length + 10)
        .writeShort(Types.OFFSET)
        .writeString(group)
        .writeString(topic)
        .writeInt(partition)
        .toBytes();
  }

  static byte[] request(byte[] group, String requestId) {
    byte[] id = requestId.getBytes(StandardCharsets.UTF_8);
    return new BytesWriter(group.length + id.length + 6)
        .writeShort(Types.REQUEST)
        .writeString(group)
        .writeString(id)
        .toBytes();
  }

  /** The record type IDs. */
  final class Types {
    static final short OLD_OFFSET = 0;
    static final short OFFSET = 1;
    static final short CLASSIC_GROUP = 2;
    static final short CONSUMER_GROUP = 3;
    static final short CONSUMER_MEMBER = 5;
    static final short STREAMS_GROUP = 17;
    static final short STREAMS_MEMBER = 19;
    static final short REQUEST = 0x5748;

    private Types() {}
  }
}
