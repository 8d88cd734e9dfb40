package io.whence.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Decodes size-limited text input. */
public final class TextInput {
  private TextInput() {}

  /**
   * Reads UTF-8, UTF-16 or UTF-32 text. Removes a byte order mark at the start of any line, because
   * input that was concatenated from several files can contain several marks.
   *
   * @param fallback the charset for input that is not valid UTF-8
   * @throws IOException if the input is unreadable, too large or not text
   */
  public static String read(InputStream input, int maxMebibytes, Charset fallback)
      throws IOException {
    byte[] bytes = input.readNBytes(maxMebibytes << 20);
    if (bytes.length == maxMebibytes << 20 && input.read() >= 0) {
      throw new IOException("it exceeds the limit of " + maxMebibytes + " MiB");
    }
    Charset charset = charset(bytes);
    String text = new String(bytes, charset);
    if (charset.equals(StandardCharsets.UTF_8) && text.indexOf('\uFFFD') >= 0) {
      text = new String(bytes, fallback);
    }
    if (text.indexOf(0) >= 0) {
      throw new IOException("it is binary or mixes encodings; save it as UTF-8 text");
    }
    // Remove byte order marks, including a UTF-8 mark that was decoded as ISO 8859-1, and a
    // trailing DOS end-of-file character (Ctrl-Z).
    return text.replaceAll("(?<![^\r\n])(?:\uFEFF+|ï»¿)|\\x1A\\z", "");
  }

  /**
   * Detects the encoding from a byte order mark, or from the zero byte of a leading ASCII character
   * in UTF-16.
   */
  private static Charset charset(byte[] bytes) {
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
    if (start.matches("fffe0000|0000feff")) {
      return Charset.forName("UTF-32");
    }
    if (start.matches("(fffe|..00).*")) {
      return StandardCharsets.UTF_16LE;
    }
    return start.matches("(feff|00).*") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
  }
}
