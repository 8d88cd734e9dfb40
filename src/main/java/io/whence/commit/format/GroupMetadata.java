package io.whence.commit.format;

import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;

/**
 * Parses the value of a classic consumer group's metadata record in the offsets topic, keeping only
 * the fields that determine when the group's offsets expire. Versions 0 to 4 have this layout:
 *
 * <pre>
 *   int16 version, STRING protocol type, int32 generation, nullable STRING protocol,
 *   nullable STRING leader, int64 state timestamp (version 2 and later),
 *   int32 member count, members
 * </pre>
 *
 * Version 4 uses Kafka's compact encoding for strings and arrays.
 */
final class GroupMetadata {
  private static final int FIRST_FLEXIBLE_VERSION = 4;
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
    int members = version >= FIRST_FLEXIBLE_VERSION ? in.readUnsignedVarint() - 1 : in.readInt();
    // Kafka also writes this record for a group that has no members and is used only to store
    // offsets, for example offsets committed through the admin client.
    GroupKind kind = protocolType.isEmpty() && members == 0 ? GroupKind.SIMPLE : GroupKind.CLASSIC;
    return new GroupState(kind, members, sinceMs);
  }

  private static String readString(BytesReader in, short version) {
    if (version < FIRST_FLEXIBLE_VERSION) {
      String text = in.readNullableString();
      return text == null ? "" : text;
    }
    int length = in.readUnsignedVarint() - 1;
    return length <= 0
        ? ""
        : new String(in.readBytes(length), java.nio.charset.StandardCharsets.UTF_8);
  }
}
