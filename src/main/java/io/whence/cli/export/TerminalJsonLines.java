package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.cli.output.DisplayText;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;

/**
 * Escapes the control and bidirectional characters that JSON allows in strings, because a terminal
 * would obey them. Each line remains the same JSON value. Not thread-safe.
 */
final class TerminalJsonLines extends FilterOutputStream {
  /** The bytes of a character that is not yet complete. */
  private final ByteArrayOutputStream character = new ByteArrayOutputStream(4);

  private int characterLength;

  TerminalJsonLines(OutputStream out) {
    super(out);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int i = offset; i < offset + length; i++) {
      write(bytes[i]);
    }
  }

  @Override
  public void write(int value) throws IOException {
    int next = value & 0xFF;
    if (next < 0x7F) {
      out.write(next);
      return;
    }
    if (character.size() == 0) {
      // The leading one bits of the first byte give the length of a UTF-8 sequence.
      characterLength = Integer.numberOfLeadingZeros(~(next << 24));
    }
    character.write(next);
    if (character.size() >= characterLength) {
      writeEscaped(character.toString(UTF_8));
      character.reset();
    }
  }

  private void writeEscaped(String text) throws IOException {
    if (DisplayText.printable(text).equals(text)) {
      out.write(text.getBytes(UTF_8));
      return;
    }
    for (int i = 0; i < text.length(); i++) {
      out.write(("\\u" + HexFormat.of().toHexDigits(text.charAt(i))).getBytes(UTF_8));
    }
  }
}
