package io.whence.cli;

import com.google.protobuf.ByteString;
import io.whence.cli.output.BadInputException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Splits a byte stream into lines at LF, CRLF or CR, without decoding or changing the other bytes.
 * Not thread-safe.
 */
final class InputLines {
  private final InputStream input;
  private final int maxMebibytes;
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int limit;
  private long lineNumber;
  private boolean afterCarriageReturn;

  InputLines(InputStream input, int maxMebibytes) {
    this.input = input;
    this.maxMebibytes = maxMebibytes;
  }

  /**
   * Returns the next line, or empty at the end of the stream. An oversized line is rejected before
   * it has been read completely.
   */
  Optional<ByteString> next() throws IOException {
    lineNumber++;
    if (afterCarriageReturn && fill() && buffer[position] == '\n') {
      position++;
    }
    ByteString line = ByteString.EMPTY;
    while (fill()) {
      int start = position;
      while (position < limit && buffer[position] != '\n' && buffer[position] != '\r') {
        position++;
      }
      line = line.concat(ByteString.copyFrom(buffer, start, position - start));
      if (line.size() > maxMebibytes << 20) {
        throw new BadInputException(
            "--value",
            "line "
                + lineNumber
                + " of standard input exceeds the limit of "
                + maxMebibytes
                + " MiB; split it into shorter lines");
      }
      if (position < limit) {
        afterCarriageReturn = buffer[position++] == '\r';
        return Optional.of(line);
      }
    }
    return line.isEmpty() ? Optional.empty() : Optional.of(line);
  }

  private boolean fill() throws IOException {
    if (position == limit) {
      position = 0;
      limit = input.read(buffer);
    }
    return position < limit;
  }
}
