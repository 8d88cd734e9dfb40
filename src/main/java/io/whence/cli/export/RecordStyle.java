package io.whence.cli.export;

import com.google.protobuf.ByteString;

/**
 * Chooses the format, such as text or base64, in which a key, value or header value is printed if
 * it was not decoded with a schema. Immutable.
 *
 * @param keyFormat the format that {@code --key-format} selects for keys
 * @param base64 whether to print all data as base64, even if it is valid text
 * @param allowControlCharacters whether to print valid UTF-8 as text even if it contains control
 *     characters; true for JSON Lines output without {@code --decode}
 */
record RecordStyle(ByteFormat keyFormat, boolean base64, boolean allowControlCharacters) {
  static final String BASE64_HELP = "Print all undecoded keys, values and header values as base64.";

  ByteFormat ofKey(ByteString key) {
    if (keyFormat == ByteFormat.TEXT) {
      return of(key);
    }
    return keyFormat.canFormat(key) && !base64 ? keyFormat : ByteFormat.BASE64;
  }

  ByteFormat of(ByteString bytes) {
    return !base64 && (allowControlCharacters ? bytes.isValidUtf8() : ByteFormat.isText(bytes))
        ? ByteFormat.TEXT
        : ByteFormat.BASE64;
  }
}
