package io.whence.commit.format;

import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;

/**
 * Parses the fields of a classic group's metadata value that affect expiry. Versions 0 to 4:
 *
 * <pre>
 *   int16 version, STRING protocol type, int32 generation, nullable STRING protocol,
 *   nullable STRING leader, from version 2 on: int64 state timestamp,
 *   int32 member count, members
 * </pre>
 *
 * From version 4 on strings and arrays are compact.
 */
final class GroupMetadata {
  private static final int COMPACT_SINCE = 4;
  private static final int LATEST_VERSION = 4;

  private GroupMetadata() {}

  static GroupState parse(byte[] value) {
    BytesReader in = new BytesReader(value, "group metadata value");
    short version = in.readShort();
    if (version < 0 || version > LATEST_VERSION) {
      throw in.malformed("version 0 to " + LATEST_VERSION, Short.toString(version));
    }
    String protocolType = readString(in, version);
    in.readInt();
    readString(in, version);
    readString(in, version);
    long sinceMs = version >= 2 ? in.readLong() : -1;
    int members = version >= COMPACT_SINCE ? in.readUnsignedVarint() - 1 : in.readInt();
    // Kafka also writes this record for a group that has no members and only commits offsets, such
    // as through the admin client.
    GroupKind kind = protocolType.isEmpty() && members == 0 ? GroupKind.SIMPLE : GroupKind.CLASSIC;
    return new GroupState(kind, members, sinceMs);
  }

  private static String readString(BytesReader in, short version) {
    if (version < COMPACT_SINCE) {
      String text = in.readNullableString();
      return text == null ? "" : text;
    }
    int length = in.readUnsignedVarint() - 1;
    return length <= 0
        ? ""
        : new String(in.readBytes(length), java.nio.charset.StandardCharsets.UTF_8);
  }
}
