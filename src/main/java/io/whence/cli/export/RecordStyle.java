package io.whence.cli.export;

import com.google.protobuf.ByteString;

/**
 * Chooses how undecoded bytes are printed. Immutable.
 *
 * @param base64 whether even text is printed as base64
 * @param allowControlCharacters whether valid UTF-8 that contains control characters is still
 *     printed as text, which JSON Lines output without --decode requires
 */
record RecordStyle(ByteFormat keyFormat, boolean base64, boolean allowControlCharacters) {
  static final String BASE64_HELP = "Print all undecoded keys, values and header values as base64.";

  ByteFormat ofKey(ByteString key) {
    if (keyFormat == ByteFormat.TEXT) {
      return of(key);
    }
    return keyFormat.fits(key) && !base64 ? keyFormat : ByteFormat.BASE64;
  }

  ByteFormat of(ByteString bytes) {
    return !base64 && (allowControlCharacters ? bytes.isValidUtf8() : ByteFormat.isText(bytes))
        ? ByteFormat.TEXT
        : ByteFormat.BASE64;
  }
}
