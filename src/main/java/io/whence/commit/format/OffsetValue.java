package io.whence.commit.format;

import io.whence.model.TopicId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The value of an offset commit record. Immutable.
 *
 * <pre>
 * int16 version, followed by:
 * v0, v2  int64 offset, STRING metadata, int64 commit time
 * v1      int64 offset, STRING metadata, int64 commit time, int64 expiry time
 * v3      int64 offset, int32 leader epoch, STRING metadata, int64 commit time
 * v4      int64 offset, int32 leader epoch, compact string metadata, int64 commit time,
 *         tagged fields (tag 0 is the 16-byte topic ID, omitted if there is none)
 * </pre>
 *
 * @param nextOffset the offset of the next record to consume
 * @param leaderEpoch the leader epoch; negative if there is none
 * @param commitTimeMs epoch milliseconds
 * @param expiryMs the explicit expiry time, in epoch milliseconds; negative if there is none
 * @param storedTopicId the topic ID; null if there is none
 */
public record OffsetValue(
    long nextOffset,
    int leaderEpoch,
    String metadata,
    long commitTimeMs,
    long expiryMs,
    @Nullable TopicId storedTopicId) {
  private static final int VERSION = 4;
  private static final int TOPIC_ID_TAG = 0;
  private static final int UUID_BYTES = 2 * Long.BYTES;
  private static final int FIXED_BYTES = 42;

  public static OffsetValue parse(byte[] value) {
    BytesReader in = new BytesReader(value, "offset value");
    short version = in.readShort();
    return switch (version) {
      case 0, 1, 2 -> {
        long offset = in.readLong();
        String metadata = in.readString();
        long commitTimeMs = in.readLong();
        yield new OffsetValue(
            offset, -1, metadata, commitTimeMs, version == 1 ? in.readLong() : -1, null);
      }
      case 3 ->
          new OffsetValue(in.readLong(), in.readInt(), in.readString(), in.readLong(), -1, null);
      case VERSION ->
          new OffsetValue(
              in.readLong(), in.readInt(), in.readCompactString(), in.readLong(), -1, topicId(in));
      default -> throw in.malformed("version 0 to " + VERSION, Short.toString(version));
    };
  }

  private static @Nullable TopicId topicId(BytesReader in) {
    TopicId id = null;
    int fields = in.readUnsignedVarint();
    for (int i = 0; i < fields; i++) {
      int tag = in.readUnsignedVarint();
      int size = in.readUnsignedVarint();
      if (tag == TOPIC_ID_TAG && size == UUID_BYTES) {
        id = new TopicId(new UUID(in.readLong(), in.readLong()));
      } else {
        in.readBytes(size);
      }
    }
    return id;
  }

  /** Encodes the value as version 4, which has no expiry field. */
  public byte[] toBytes() {
    BytesWriter out =
        new BytesWriter(FIXED_BYTES + metadata.length())
            .writeShort(VERSION)
            .writeLong(nextOffset)
            .writeInt(leaderEpoch)
            .writeCompactString(metadata)
            .writeLong(commitTimeMs);
    TopicId topicId = storedTopicId;
    if (topicId == null) {
      return out.writeUnsignedVarint(0).toBytes();
    }
    return out.writeUnsignedVarint(1)
        .writeUnsignedVarint(TOPIC_ID_TAG)
        .writeUnsignedVarint(UUID_BYTES)
        .writeLong(topicId.uuid().getMostSignificantBits())
        .writeLong(topicId.uuid().getLeastSignificantBits())
        .toBytes();
  }
}
