package io.whence.cli.export;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Stream;

/** A text representation of bytes. Integers are big-endian, as in Kafka's serializers. */
public enum ByteFormat {
  TEXT("text"),
  LONG("a 64-bit integer"),
  INT("a 32-bit integer"),
  UUID("a UUID, such as 123e4567-e89b-12d3-a456-426614174000"),
  HEX("an even number of hexadecimal digits"),
  BASE64("base64");

  private final String expectedInputDescription;

  ByteFormat(String expectedInputDescription) {
    this.expectedInputDescription = expectedInputDescription;
  }

  /** Returns whether bytes are UTF-8 without control characters other than tabs and line ends. */
  static boolean isText(ByteString bytes) {
    for (int i = 0; i < bytes.size(); i++) {
      byte b = bytes.byteAt(i);
      if (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r') {
        return false;
      }
    }
    return bytes.isValidUtf8();
  }

  /** Returns the most likely format of binary data, judging by its length. */
  static ByteFormat likelyFor(ByteString bytes) {
    return Stream.of(LONG, INT, UUID)
        .filter(format -> format.canFormat(bytes))
        .findFirst()
        .orElse(HEX);
  }

  /**
   * Converts text in this format to bytes.
   *
   * @throws IllegalArgumentException if the text is invalid, with a message such as "expected
   *     base64"
   */
  public ByteString parse(String text) {
    String token = text.strip();
    try {
      return switch (this) {
        case TEXT -> ByteString.copyFromUtf8(text);
        case LONG ->
            ByteString.copyFrom(ByteBuffer.allocate(8).putLong(Long.parseLong(token)).flip());
        case INT ->
            ByteString.copyFrom(ByteBuffer.allocate(4).putInt(Integer.parseInt(token)).flip());
        case UUID -> HEX.parse(uuidDigits(token));
        case HEX -> ByteString.copyFrom(HexFormat.of().parseHex(token.replaceFirst("^0[xX]", "")));
        case BASE64 -> ByteString.copyFrom(Base64.getDecoder().decode(token));
      };
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("expected " + expectedInputDescription, e);
    }
  }

  /**
   * Returns the hex digits of a UUID. {@code UUID.fromString} is unsuitable, because it accepts a
   * truncated UUID.
   */
  private static String uuidDigits(String text) {
    if (!text.matches("\\w{8}(-?\\w{4}){3}-?\\w{12}")) {
      throw new IllegalArgumentException();
    }
    return text.replace("-", "");
  }

  /** Returns whether {@link #format} can represent the bytes. */
  boolean canFormat(ByteString bytes) {
    return switch (this) {
      case TEXT -> bytes.isValidUtf8();
      case LONG -> bytes.size() == 8;
      case INT -> bytes.size() == 4;
      case UUID -> bytes.size() == 16;
      case HEX, BASE64 -> true;
    };
  }

  String format(ByteString bytes) {
    ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
    return switch (this) {
      case TEXT -> bytes.toStringUtf8();
      case LONG -> Long.toString(buffer.getLong());
      case INT -> Integer.toString(buffer.getInt());
      case UUID -> new java.util.UUID(buffer.getLong(), buffer.getLong()).toString();
      case HEX -> HexFormat.of().formatHex(bytes.toByteArray());
      case BASE64 -> Base64.getEncoder().encodeToString(bytes.toByteArray());
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
